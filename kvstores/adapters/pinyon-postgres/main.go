// Pinyon-postgres is the adapter behind pinyon run --store postgres.
package main

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"pinyon/harness/adapter"
	"pinyon/kvstores/catalog"
)

const primary = "n1"

// guarantees maps PostgreSQL's isolation levels to what its manual promises.
var guarantees = map[string]string{
	"read-committed":  "read-committed",
	"repeatable-read": "snapshot-isolation",
	"serializable":    "serializable",
}

type store struct {
	adapter.Config
	password string // keeps other local users from becoming superuser
	sessions atomic.Int64
}

func main() {
	for _, v := range os.Environ() { // the client would obey the user's PGOPTIONS, PGSERVICE, ...
		if name, _, _ := strings.Cut(v, "="); strings.HasPrefix(name, "PG") {
			os.Unsetenv(name)
		}
	}
	s := &store{password: rand.Text()}
	adapter.Main(adapter.Store{Claim: catalog.Postgres.Claim, Configure: s.configure, Command: s.command,
		Ping: ping, Bootstrap: s.bootstrap, Connect: s.connect,
		Leader: func(context.Context, adapter.Cluster) (string, error) { return primary, nil }})
}

func (s *store) configure(c adapter.Config, claim *adapter.Claim) error {
	s.Config = c
	if workload := c.Options["workload"]; workload != "kv" {
		claim.Model, claim.Level, claim.Oracles = workload, guarantees[c.Options["isolation"]], nil
		claim.Ops, claim.Read, claim.Keys = []string{"txn", "read", "write"}, "read", 10
	}
	return nil
}

// settings suit small, short-lived servers. Only sessions that ask for it wait
// for a synchronous standby.
const settings = `--unix_socket_directories= --shared_buffers=32MB --dynamic_shared_memory_type=mmap
	--max_connections=300 --max_wal_senders=100 --wal_keep_size=1GB --wal_retrieve_retry_interval=100ms
	--wal_receiver_status_interval=1s --wal_receiver_timeout=3s --wal_sender_timeout=3s --hot_standby_feedback=on
	--synchronous_standby_names=* --synchronous_commit=local --deadlock_timeout=10ms
	--idle_in_transaction_session_timeout=3s --log_min_messages=log`

// launch starts the server so that killing it leaves nothing behind: it marks the
// System V segment on line 7 of the lock file for removal at the last detach.
const launch = `lock=$PGDATA/postmaster.pid
rm -f "$lock"
( (until set -- $(sed -n 7p "$lock"); [ "$2" ]; do sleep 0.05; done; ipcrm -m "$2") 2>/dev/null & )
exec "$@"`

func (s *store) command(n adapter.Node) (adapter.Command, error) {
	if commit := s.Options["commit"]; len(n.Nodes) == 1 && (commit == "mixed" || commit == "remote_apply" || s.Options["reads"] == "standby") {
		return adapter.Command{}, errors.New("these options need a standby; use --nodes 2 or more")
	}
	server, err := exec.LookPath(cmp.Or(s.Server, "postgres"))
	if err == nil {
		server, err = filepath.EvalSymlinks(server) // its tools are next to the real file
	}
	if err != nil {
		return adapter.Command{}, err
	}
	port := n.Ports[adapter.ClientPort]
	host, number, _ := net.SplitHostPort(port.Listen)
	c := adapter.Command{Path: "sh",
		Args: append([]string{"-c", launch, "sh", server, "-h", host, "-p", number}, strings.Fields(settings+" "+s.Options["flags"])...),
		Env:  []string{"PGDATA=" + filepath.Join(n.Dir, "postgres"), "PGPASSWORD=" + s.password, "LC_ALL=C"}}
	setup := adapter.Process{Env: c.Env}
	if n.Name == primary {
		setup.Path = "sh"
		setup.Args = []string{"-c", `umask 077 && echo "$PGPASSWORD" >"$0" && exec "$@" --pwfile="$0"`, filepath.Join(n.Dir, "password"),
			filepath.Join(filepath.Dir(server), "initdb"), "--username=pinyon", "--auth=scram-sha-256", "--no-locale", "--encoding=UTF8"}
	} else {
		c.After = []string{primary}
		setup.Path = filepath.Join(filepath.Dir(server), "pg_basebackup")
		setup.Args = []string{"--pgdata", filepath.Join(n.Dir, "postgres"), "--write-recovery-conf", "--checkpoint=fast",
			"--dbname", url(port.Peers[primary]) + "&gssencmode=disable&connect_timeout=5&hostaddr=" + host}
	}
	c.Setup = []adapter.Process{setup}
	return c, nil
}

func url(address string) string { return "postgres://pinyon@" + address + "/postgres?sslmode=disable" }

// dial connects with the given session settings.
func (s *store) dial(ctx context.Context, address string, settings map[string]string) (*pgx.Conn, error) {
	config, err := pgx.ParseConfig(url(address))
	if err != nil {
		return nil, err
	}
	config.Password, config.RuntimeParams = s.password, settings
	return pgx.ConnectConfig(ctx, config)
}

// bootstrap creates the table and waits until every node has it.
func (s *store) bootstrap(ctx context.Context, cluster adapter.Cluster) error {
	for _, node := range cluster.Nodes {
		sql := `SELECT FROM kv`
		if node == primary {
			sql = `CREATE TABLE IF NOT EXISTS kv (key text PRIMARY KEY, value text NOT NULL,
				lsn bigint NOT NULL DEFAULT pg_current_wal_insert_lsn() - '0/0')`
		}
		if err := adapter.Retry(ctx, func(ctx context.Context) error {
			conn, err := s.dial(ctx, cluster.Addr(node), nil)
			if err != nil {
				return err
			}
			defer hangUp(conn)
			_, err = conn.Exec(ctx, sql)
			return err
		}); err != nil {
			return fmt.Errorf("%s: %w", node, err)
		}
	}
	return nil
}

// ping succeeds if the server asks for a password, as pg_isready does. Logging
// in would take several round trips.
func ping(ctx context.Context, address string) error {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	server := pgproto3.NewFrontend(conn, conn)
	server.Send(&pgproto3.StartupMessage{ProtocolVersion: pgproto3.ProtocolVersion30, Parameters: map[string]string{"user": "pinyon"}})
	if err := server.Flush(); err != nil {
		return err
	}
	reply, err := server.Receive()
	if refusal, ok := reply.(*pgproto3.ErrorResponse); ok {
		return pgconn.ErrorResponseToPgError(refusal)
	}
	return err
}
