package main

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"pinyon/harness/adapter"
	"pinyon/kvstores/adapters/internal/route"
)

// The default of the column lsn is the current WAL position. An update computes it
// after the previous version has committed, so it grows with each version of a row.
const (
	getSQL = `SELECT value, lsn FROM kv WHERE key = $1`
	// A standby also says how far it has replayed the WAL, which it does after taking the
	// snapshot. So it lacked every write whose lsn is that or greater.
	standbySQL = `SELECT coalesce(value, ''), coalesce(lsn, 0), pg_last_wal_replay_lsn() - '0/0'
		FROM (SELECT) AS one LEFT JOIN kv ON key = $1`
	insertSQL = `INSERT INTO kv VALUES ($1, $2) ON CONFLICT (key) `
	putSQL    = insertSQL + `DO UPDATE SET value = $2, lsn = DEFAULT RETURNING lsn`
	appendSQL = insertSQL + `DO UPDATE SET value = kv.value || ',' || $2, lsn = DEFAULT RETURNING lsn`
	createSQL = insertSQL + `DO NOTHING RETURNING lsn`
	swapSQL   = `UPDATE kv SET value = $2, lsn = DEFAULT WHERE key = $1 AND value = $3 RETURNING lsn`
)

type client struct {
	route.Conns[*pgx.Conn]
	reader string // the node that serves its reads
	lists  bool
	stalls bool // its commits wait for a standby that does not exist
}

func (s *store) connect(_ context.Context, session adapter.Session) (adapter.Client, error) {
	commit := s.Options["commit"]
	if commit == "stalled" {
		commit = []string{"local", "on", "local"}[s.sessions.Add(1)%3]
	}
	c := &client{reader: primary, lists: s.Options["workload"] == "list-append", stalls: commit == "on"}
	if s.Options["reads"] == "standby" {
		c.reader = session.Node
	}
	c.Session, c.HangUp = session, hangUp
	c.Dial = func(ctx context.Context, node, address string) (*pgx.Conn, error) {
		isolation := strings.ReplaceAll(s.Options["isolation"], "-", " ")
		if node != primary && isolation == "serializable" {
			isolation = "repeatable read" // a standby rejects serializable transactions
		}
		return s.dial(ctx, address, map[string]string{"default_transaction_isolation": isolation, "synchronous_commit": commit})
	}
	return c, nil
}

func hangUp(conn *pgx.Conn) {
	ctx, cancel := context.WithTimeout(context.Background(), 100*time.Millisecond)
	defer cancel()
	conn.Close(ctx)
}

func (c *client) Do(ctx context.Context, op adapter.Op) (r adapter.Result) {
	node, readOnly := primary, op.F == "get" || op.F == "read"
	if readOnly {
		node = c.reader
	}
	conn, err := c.To(ctx, node)
	if err != nil {
		return adapter.Fail(err)
	}
	if c.stalls && !readOnly {
		defer interrupt(ctx, conn)()
	}
	switch op.F {
	case "get":
		r = get(ctx, conn, op.Key, node != primary)
	case "put":
		r = put(ctx, conn, op)
	case "cas":
		r = cas(ctx, conn, op)
	default:
		r = c.transact(ctx, conn, op.In)
	}
	// A transaction left open would be committed with the next one.
	if conn.IsClosed() || conn.PgConn().TxStatus() != 'I' {
		c.Drop(node)
	}
	return c.Served(r)
}

// interrupt cancels the connection's statement every 50 ms until stop is called.
// A commit that was waiting for a standby then becomes visible and succeeds.
func interrupt(ctx context.Context, conn *pgx.Conn) (stop func()) {
	done := make(chan struct{})
	go func() {
		for {
			select {
			case <-done:
				return
			case <-time.After(50 * time.Millisecond):
				_ = conn.PgConn().CancelRequest(ctx)
			}
		}
	}()
	return func() { done <- struct{}{} }
}

// read returns "" and 0 if the key is absent.
func read(ctx context.Context, conn *pgx.Conn, key string) (value string, lsn int64, err error) {
	if err = conn.QueryRow(ctx, getSQL, key).Scan(&value, &lsn); errors.Is(err, pgx.ErrNoRows) {
		err = nil
	}
	return value, lsn, err
}

func get(ctx context.Context, conn *pgx.Conn, key string, standby bool) adapter.Result {
	var value string
	var lsn, replayed int64
	var err error
	hints := adapter.Hints{}
	if standby {
		err = conn.QueryRow(ctx, standbySQL, key).Scan(&value, &lsn, &replayed)
		hints["replay_lsn"] = replayed
	} else {
		value, lsn, err = read(ctx, conn, key)
	}
	if err != nil {
		return adapter.Fail(err)
	}
	hints["lsn"] = lsn
	return adapter.OK(adapter.Value(value), hints)
}

func put(ctx context.Context, conn *pgx.Conn, op adapter.Op) adapter.Result {
	var lsn int64
	if err := conn.QueryRow(ctx, putSQL, op.Key, string(op.In)).Scan(&lsn); err != nil {
		return commitError(err)
	}
	return adapter.OK(nil, adapter.Hints{"lsn": lsn})
}

func cas(ctx context.Context, conn *pgx.Conn, op adapter.Op) adapter.Result {
	from, to := op.Pair()
	sql, args := swapSQL, []any{op.Key, to, from}
	if from == "null" {
		sql, args = createSQL, args[:2]
	}
	var lsn int64
	switch err := conn.QueryRow(ctx, sql, args...).Scan(&lsn); {
	case errors.Is(err, pgx.ErrNoRows):
		return adapter.OK(false, nil)
	case err != nil:
		return commitError(err)
	}
	return adapter.OK(true, adapter.Hints{"lsn": lsn})
}

// commitError classifies the error of a statement that may have committed. Only a
// serialization failure or a deadlock proves that it did not.
func commitError(err error) adapter.Result {
	if e, ok := errors.AsType[*pgconn.PgError](err); ok && (e.Code == "40001" || e.Code == "40P01") {
		return adapter.Fail(err)
	}
	return adapter.Info(err)
}
