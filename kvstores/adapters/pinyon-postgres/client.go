package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"pinyon/kvstores/adapters/internal/sqlstore"
)

// This file implements sqlstore.Conn with the driver pgx, and parses the URL of a server that is already running.

// conn is a sqlstore.Conn on one connection of pgx, which never sends a statement twice.
type conn struct {
	pg *pgx.Conn
	// stalls is set under the option commit=stalled, for a session whose commits wait for a standby that does not
	// exist. Run ends that wait by cancelling the statement.
	stalls bool
}

// open opens a session. stalls is as in conn.
//
// When a statement times out, pgx asks the server to cancel it. If the statement is a commit that waits for a
// synchronous standby, PostgreSQL then stops waiting and shows the commit to other sessions, although a failover can
// still undo it. So that request is sent only under the option cancel=on. pgx has no setting for this, but it needs a
// second connection for the request, which we deny it.
func (s *store) open(ctx context.Context, config *pgx.ConnConfig, stalls bool) (sqlstore.Conn, error) {
	var denyDials atomic.Bool
	dial := config.DialFunc
	config.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
		if denyDials.Load() {
			return nil, errors.New("this session sends no requests to cancel")
		}
		return dial(ctx, network, address)
	}
	pg, err := pgx.ConnectConfig(ctx, config)
	if err != nil {
		return nil, refusal(err)
	}
	denyDials.Store(!stalls && s.config.Options["cancel"] != "on")
	return &conn{pg: pg, stalls: stalls}, nil
}

func (c *conn) Close() {
	ctx, cancel := context.WithTimeout(context.Background(), 100*time.Millisecond)
	defer cancel()
	c.pg.Close(ctx)
}

// refusal converts an error that the server sent into a *sqlstore.Refusal. It returns other errors unchanged.
func refusal(err error) error {
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		return &sqlstore.Refusal{State: e.Code, Message: e.Message}
	}
	return err
}

// Run sends a statement, and returns its rows and the number of rows that it matched.
func (c *conn) Run(ctx context.Context, sql string, args ...any) ([]sqlstore.Row, int64, error) {
	isQuery := strings.HasPrefix(sql, "SELECT")
	if c.stalls && !isQuery {
		defer c.interrupt(ctx)()
	}
	if !isQuery && len(args) == 0 {
		tag, err := c.pg.Exec(ctx, sql)
		if sql == "COMMIT" && tag.String() == "ROLLBACK" { // the server's answer in a transaction that has failed
			err = pgx.ErrTxCommitRollback
		}
		return nil, tag.RowsAffected(), refusal(err)
	}
	cursor, _ := c.pg.Query(ctx, sql, args...) // CollectRows reports the error too
	rows, err := pgx.CollectRows(cursor, func(r pgx.CollectableRow) (sqlstore.Row, error) {
		row, err := pgx.RowToMap(r)
		for column, value := range row {
			if key, ok := value.([]byte); ok {
				row[column] = string(key)
			}
		}
		return row, err
	})
	return rows, cursor.CommandTag().RowsAffected(), refusal(err)
}

// interrupt cancels the connection's statement every 50 ms until stop is called.
// A commit that was waiting for a standby then becomes visible and succeeds.
func (c *conn) interrupt(ctx context.Context) (stop func()) {
	done := make(chan struct{})
	go func() {
		for {
			select {
			case <-done:
				return
			case <-time.After(50 * time.Millisecond):
				_ = c.pg.PgConn().CancelRequest(ctx)
			}
		}
	}()
	return func() { done <- struct{}{} }
}

// dialURL connects to a server that was already running.
func (s *store) dialURL(ctx context.Context, address string) (sqlstore.Conn, error) {
	config, err := parse(address, s.config.Disposable)
	if err != nil {
		return nil, err
	}
	c, err := s.open(ctx, config, false)
	if e, ok := errors.AsType[*pgconn.ConnectError](err); ok {
		err = e.Unwrap()
	}
	switch {
	case err == nil:
		return c, nil
	case strings.Contains(err.Error(), "received unexpected message"):
		return nil, errors.New("the server does not speak PostgreSQL's protocol")
	}
	// If TLS failed, advise the URL parameter that trusts an issuer, or the one that turns TLS off.
	return nil, sqlstore.AdviseTLS(err, strings.Contains(err.Error(), "server refused TLS"), "sslrootcert",
		"sslmode=disable")
}

// maxStuckSessions is how many of Pinyon's sessions may be stuck at a user's server before clients open no more.
const maxStuckSessions = 20

// dialSparingly is dialURL for the clients of a user's server. A statement that has timed out is not cancelled, so it
// keeps its session for as long as it waits. While commits are stalled, the clients would thus use up the connections
// that the user's application needs.
func (s *store) dialSparingly(ctx context.Context, address string) (sqlstore.Conn, error) {
	conn, err := s.dialURL(ctx, address)
	if err != nil {
		return nil, err
	}
	rows, _, err := conn.Run(ctx, `SELECT FROM pg_stat_activity WHERE state = 'active'
		AND query_start < now() - interval '1 second' AND application_name = current_setting('application_name')`)
	if err == nil && len(rows) >= maxStuckSessions {
		err = fmt.Errorf("%d of Pinyon's sessions are stuck at the server, so it opens no more", len(rows))
	}
	if err != nil && !sqlstore.Refused(err) { // if the user may not look, that is no reason to refuse the run
		conn.Close()
		return nil, err
	}
	return conn, nil
}

// parse parses a URL as libpq does, with two exceptions. It allows only one host. And it never uses TLS without
// verification: a mode that leaves TLS optional becomes "disable" for this machine, and otherwise "verify-full".
// A disposable server counts as being on this machine.
func parse(address string, disposable bool) (*pgx.ConnConfig, error) {
	u, err := url.Parse(address)
	if err != nil {
		return nil, errors.New("invalid URL") // err would quote it
	}
	query := u.Query()
	mode := query.Get("sslmode")
	hasRootCert := query.Has("sslrootcert")
	local := disposable || sqlstore.Local(cmp.Or(query.Get("host"), u.Hostname()))
	switch optional := mode == "" || mode == "allow" || mode == "prefer"; {
	case optional && !hasRootCert && !query.Has("ssl") && local:
		mode = "disable"
	case optional, mode == "require", mode == "verify-ca" && !hasRootCert:
		mode = "verify-full"
	}
	others := slices.DeleteFunc(strings.Split(u.RawQuery, "&"), func(p string) bool {
		return p == "" || strings.HasPrefix(p, "sslmode=") || strings.HasPrefix(p, "ssl=")
	})
	u.Scheme = "postgres"
	u.RawQuery = strings.Join(append(others, "sslmode="+url.QueryEscape(mode)), "&")
	config, err := pgx.ParseConfig(u.String())
	if err != nil {
		text := err.Error()
		return nil, fmt.Errorf("invalid URL%s", text[strings.LastIndex(text, "`")+1:]) // omit the quoted URL
	}
	if len(config.Fallbacks) > 0 {
		return nil, errors.New("the URL has several hosts; give each its own")
	}
	// Named statements would not survive a pooler such as PgBouncer.
	config.DefaultQueryExecMode = pgx.QueryExecModeCacheDescribe
	config.RuntimeParams["application_name"] = cmp.Or(config.RuntimeParams["application_name"], "pinyon")
	return config, nil
}
