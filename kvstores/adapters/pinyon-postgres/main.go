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
	"slices"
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
	password string   // keeps other local users from becoming superuser
	unset    []string // arguments of env(1)
	sessions atomic.Int64
}

func main() {
	s := &store{password: rand.Text()}
	for _, v := range os.Environ() { // clients and servers would obey the user's PGOPTIONS, PGSERVICE, ...
		if name, _, _ := strings.Cut(v, "="); strings.HasPrefix(name, "PG") && name != "PGPASSWORD" {
			os.Unsetenv(name)
			s.unset = append(s.unset, "-u", name)
		}
	}
	adapter.Main(adapter.Store{Claim: catalog.Postgres.Claim, Configure: s.configure, Command: s.command,
		Ping: ping, Bootstrap: s.bootstrap, Connect: s.connect,
		Leader: func(context.Context, adapter.Cluster) (string, error) { return primary, nil }})
}

func (s *store) configure(c adapter.Config, claim *adapter.Claim) error {
	s.Config = c
	if workload := c.Options["workload"]; workload != "kv" {
		claim.Model, claim.Level, claim.Oracles = workload, guarantees[c.Options["isolation"]], nil
		claim.Ops, claim.Read, claim.Keys = []string{"txn", "read", "write"}, "read", 10
	} else if c.Options["reads"] == "standby" {
		claim.Mix = "get=50,put=50" // the causal levels cannot check a failed cas
	}
	return nil
}

// settings suit small, short-lived servers. Only sessions that ask for it wait
// for a synchronous standby.
const settings = `--unix_socket_directories= --shared_buffers=32MB --dynamic_shared_memory_type=mmap
	--max_connections=300 --max_wal_senders=100 --wal_keep_size=1GB --wal_retrieve_retry_interval=100ms
	--wal_receiver_status_interval=1s --wal_receiver_timeout=3s --hot_standby_feedback=on
	--synchronous_standby_names=* --synchronous_commit=local --deadlock_timeout=10ms
	--idle_in_transaction_session_timeout=3s --log_min_messages=log`

// create makes the primary's database. Dropping the templates removes two thirds
// of the files, all of which the server syncs after each crash.
const create = `[ -x "$1/initdb" ] || { echo "user $(id -un) cannot run $1/initdb; install PostgreSQL where all users can read it"; exit 1; }
umask 077
echo "$PGPASSWORD" >"$2"
"$1/initdb" --username=pinyon --auth=scram-sha-256 --pwfile="$2" --no-locale --encoding=UTF8 --no-sync
"$1/postgres" --single -F -c exit_on_error=on postgres >/dev/null <<END
CREATE TABLE kv (key text PRIMARY KEY, value text, lsn bigint DEFAULT pg_current_wal_insert_lsn() - '0/0')
UPDATE pg_database SET datistemplate = false
DROP DATABASE template0
DROP DATABASE template1
END
"$1/initdb" --sync-only`

// launch starts the server so that killing it leaves nothing behind: it marks the
// System V segment on line 7 of the lock file for removal at the last detach.
const launch = `lock=$PGDATA/postmaster.pid
rm -f "$lock"
( (until set -- $(sed -n 7p "$lock"); [ "$2" ]; do sleep 0.05; done; ipcrm -m "$2") 2>/dev/null & )
exec "$@"`

func (s *store) command(n adapter.Node) (adapter.Command, error) {
	if len(n.Nodes) == 1 && (s.Options["commit"] == "remote_apply" || s.Options["reads"] == "standby") {
		return adapter.Command{}, errors.New("these options need a standby; use --nodes 2 or more")
	}
	bin, err := s.tools()
	if err != nil {
		return adapter.Command{}, err
	}
	port, data := n.Ports[adapter.ClientPort], filepath.Join(n.Dir, "postgres")
	host, number, _ := net.SplitHostPort(port.Listen)
	env := slices.Concat(s.unset, []string{"PGDATA=" + data, "LC_ALL=C"})
	server := append([]string{"sh", "-c", launch, "sh", filepath.Join(bin, "postgres"), "-h", host, "-p", number}, strings.Fields(settings)...)
	if s.Options["commit"] == "stalled" {
		server = append(server, "--synchronous_standby_names=missing")
	}
	c := adapter.Command{Path: "env", Args: slices.Concat(env, server, strings.Fields(s.Options["flags"]))}
	setup := []string{"sh", "-ec", create, "sh", bin, filepath.Join(n.Dir, "password")}
	if n.Name != primary {
		c.After = []string{primary}
		setup = []string{filepath.Join(bin, "pg_basebackup"), "--pgdata", data, "--write-recovery-conf", "--checkpoint=fast",
			"--dbname", url(port.Peers[primary]) + "&gssencmode=disable"}
	}
	c.Setup = []adapter.Process{{Path: "env", Args: slices.Concat(env, setup), Env: []string{"PGPASSWORD=" + s.password}}}
	return c, nil
}

// tools returns the directory of the server and its tools.
func (s *store) tools() (string, error) {
	server, err := exec.LookPath(cmp.Or(s.Server, "postgres"))
	if err == nil {
		server, err = filepath.EvalSymlinks(server)
	}
	if err != nil {
		return "", err
	}
	if _, err := os.Stat(filepath.Join(filepath.Dir(server), "initdb")); err != nil || filepath.Base(server) != "postgres" {
		return "", fmt.Errorf("invalid server %s: expected the program postgres, with initdb next to it", server)
	}
	return filepath.Dir(server), nil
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

// bootstrap waits until every standby is streaming.
func (s *store) bootstrap(ctx context.Context, cluster adapter.Cluster) error {
	return adapter.Retry(ctx, func(ctx context.Context) error {
		conn, err := s.dial(ctx, cluster.Addr(primary), nil)
		if err != nil {
			return err
		}
		defer hangUp(conn)
		var n int
		err = conn.QueryRow(ctx, `SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming'`).Scan(&n)
		if want := len(cluster.Nodes) - 1; err == nil && n < want {
			err = fmt.Errorf("only %d of %d standbys are streaming", n, want)
		}
		return err
	})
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
