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
	"pinyon/kvstores/adapters/internal/sqlstore"
	"pinyon/kvstores/catalog"
)

// This file is the adapter's entry point. It reads the user's options, and starts a primary with streaming standbys
// for a run.

// primary is the node that takes writes, of the servers that this adapter starts. Those have no failover.
const primary = "n1"

// store is the state of the adapter.
type store struct {
	sqlstore.Store
	config    adapter.Config
	password  string       // of the servers that Pinyon starts; it keeps other local users out
	unsetArgs []string     // arguments for env(1) that remove the user's PG* variables
	sessions  atomic.Int64 // counts the clients that have connected
}

func main() {
	s := &store{
		password: rand.Text(),
		Store: sqlstore.Store{
			Dialect:  dialect(true), // with hints
			Name:     "kv",
			Writable: []string{primary},
			Server:   sqlstore.Server{Product: sqlstore.PostgreSQL},
		},
	}
	// Clients and servers would obey the user's PGOPTIONS, PGSERVICE and the like, so remove those.
	for _, v := range os.Environ() {
		if name, _, _ := strings.Cut(v, "="); strings.HasPrefix(name, "PG") && name != "PGPASSWORD" {
			os.Unsetenv(name)
			s.unsetArgs = append(s.unsetArgs, "-u", name)
		}
	}
	adapter.Main(adapter.Store{
		Claim:     catalog.Postgres.Claim,
		Configure: s.configure,
		Command:   s.command,
		Ping:      ping,
		Bootstrap: s.bootstrap,
		Attach:    s.attach,
		Connect:   s.connect,
		Leader:    func(context.Context, adapter.Cluster) (string, error) { return primary, nil },
	})
}

// configure takes the user's options, and adjusts the claim to them. The option workload does what --workload does,
// by making that workload the claim's default.
func (s *store) configure(c adapter.Config, claim *adapter.Claim) error {
	s.config = c
	if c.Disposable {
		os.Setenv("PGPASSFILE", os.DevNull) // or the driver would send a password from the user's ~/.pgpass
	}
	s.ReadReplicas = c.Options["reads"] == "standby"
	// Server flags may turn syncing off, so with any of them nothing is claimed.
	claim.Durable = c.Options["flags"] == ""
	claim.LosesWrites = c.Options["commit"] == "off"
	if w := claim.Offered(c.Options["workload"]); w != nil {
		claim.Model = w.Name
		claim.Oracles = nil
		claim.Ops = w.Ops
		claim.Read = w.Read
		claim.Keys = w.Keys
	} else if s.ReadReplicas {
		claim.Mix = withoutCAS
	}
	return s.Configure(c, claim)
}

// withoutCAS is the mix for reads at standbys. Those meet only levels such as causal consistency, which cannot
// check a cas that did not match.
const withoutCAS = "get=50,put=50"

// attach attaches to servers that are already running. It uses no hints, which other servers of this protocol cannot
// give.
func (s *store) attach(ctx context.Context, site adapter.Site, claim *adapter.Claim) (adapter.Attachment, error) {
	s.Dialect = dialect(false)
	claim.Oracles = nil
	a, err := s.Attach(ctx, site, claim, s.dialURL)
	// A deleted row has no LSN, so deletes are offered only here, where no hints are used. They are not if several
	// nodes of a cluster take writes, since a node that lags may find no row to delete.
	if claim.Model == "kv" && !s.WritesAcrossCluster() {
		claim.Ops = append(slices.Clone(claim.Ops), "delete")
		if len(a.Replicas) > 0 {
			claim.Mix = withoutCAS
		}
	}
	return a, err
}

// connect opens a client, whose sessions have the isolation level and the kind of commit that the user chose.
func (s *store) connect(_ context.Context, session adapter.Session) (adapter.Client, error) {
	if s.config.Attach && !s.config.Disposable && s.Server.Product == sqlstore.PostgreSQL {
		return s.Client(session, s.dialSparingly), nil
	}
	if s.config.Attach {
		return s.Client(session, s.dialURL), nil
	}
	commit := s.config.Options["commit"]
	// With commit=stalled, the servers name a synchronous standby that does not exist. Every third client gets
	// synchronous_commit=on, and so waits for it.
	if commit == "stalled" {
		commit = []string{"local", "on", "local"}[s.sessions.Add(1)%3]
	}
	return s.Client(session, func(ctx context.Context, address string) (sqlstore.Conn, error) {
		isolation := strings.ReplaceAll(s.config.Options["isolation"], "-", " ")
		if address != session.Addr(primary) && isolation == "serializable" {
			isolation = "repeatable read" // a standby rejects serializable transactions
		}
		return s.dial(ctx, address, map[string]string{
			"default_transaction_isolation": isolation,
			"synchronous_commit":            commit,
		})
	}), nil
}

// serverFlags suit small, short-lived servers. Only sessions that ask for it wait for a synchronous standby.
const serverFlags = `--unix_socket_directories= --shared_buffers=32MB --dynamic_shared_memory_type=mmap
	--max_connections=300 --max_wal_senders=100 --wal_keep_size=1GB --wal_retrieve_retry_interval=100ms
	--wal_receiver_status_interval=1s --wal_receiver_timeout=3s --hot_standby_feedback=on
	--synchronous_standby_names=* --synchronous_commit=local --deadlock_timeout=10ms
	--idle_in_transaction_session_timeout=3s --log_min_messages=log`

// createScript is a shell script that makes the primary's database. $1 is the directory of PostgreSQL's programs, $2
// the file for the password, and $3 the statement that creates the table. Dropping the templates removes two thirds
// of the files, all of which the server syncs after each crash.
const createScript = `[ -x "$1/initdb" ] || {
	echo "user $(id -un) cannot run $1/initdb; install PostgreSQL where all users can read it"
	exit 1
}
umask 077
echo "$PGPASSWORD" >"$2"
"$1/initdb" --username=pinyon --auth=scram-sha-256 --pwfile="$2" --no-locale --encoding=UTF8 --no-sync
echo "host all,replication pinyon 10.0.0.0/8 scram-sha-256" >>"$PGDATA/pg_hba.conf" # for a private network
"$1/postgres" --single -F -c exit_on_error=on postgres >/dev/null <<END
$3
UPDATE pg_database SET datistemplate = false
DROP DATABASE template0
DROP DATABASE template1
END
"$1/initdb" --sync-only`

// launchScript is a shell script that runs the server so that killing it leaves no shared memory behind. In the
// background, it waits for line 7 of the lock file, which names the server's System V segment, and marks the segment
// for removal once its last user has exited.
const launchScript = `lock=$PGDATA/postmaster.pid
rm -f "$lock"
( (until set -- $(sed -n 7p "$lock"); [ "$2" ]; do sleep 0.05; done; ipcrm -m "$2") 2>/dev/null & )
exec "$@"`

// command returns the command that starts a node. Before its first start, the primary creates its database, and a
// standby copies the primary's.
func (s *store) command(n adapter.Node) (adapter.Command, error) {
	if len(n.Nodes) == 1 && (s.config.Options["commit"] == "remote_apply" || s.config.Options["reads"] == "standby") {
		return adapter.Command{}, errors.New("these options need a standby; use --nodes 2 or more")
	}
	bin, err := s.tools()
	if err != nil {
		return adapter.Command{}, err
	}
	port := n.Ports[adapter.ClientPort]
	data := filepath.Join(n.Dir, "postgres")
	host, number, _ := net.SplitHostPort(port.Listen)
	env := slices.Concat(s.unsetArgs, []string{"PGDATA=" + data, "LC_ALL=C"})
	server := append([]string{"sh", "-c", launchScript, "sh", filepath.Join(bin, "postgres"), "-h", host, "-p",
		number}, strings.Fields(serverFlags)...)
	if s.config.Options["commit"] == "stalled" {
		server = append(server, "--synchronous_standby_names=missing")
	}
	c := adapter.Command{Path: "env", Args: slices.Concat(env, server, strings.Fields(s.config.Options["flags"]))}
	setup := []string{"sh", "-ec", createScript, "sh", bin, filepath.Join(n.Dir, "password"), s.SQL(s.Table)}
	if n.Name != primary {
		c.After = []string{primary}
		setup = []string{filepath.Join(bin, "pg_basebackup"), "--pgdata", data, "--write-recovery-conf",
			"--checkpoint=fast",
			"--dbname", ownURL(port.Peers[primary]) + "&gssencmode=disable"}
	}
	c.Setup = []adapter.Process{{
		Path: "env",
		Args: slices.Concat(env, setup),
		Env:  []string{"PGPASSWORD=" + s.password},
	}}
	return c, nil
}

// tools returns the directory of the server and its tools.
func (s *store) tools() (string, error) {
	server, err := exec.LookPath(cmp.Or(s.config.Server, "postgres"))
	if err == nil {
		server, err = filepath.EvalSymlinks(server)
	}
	if err != nil {
		return "", err
	}
	if _, err := os.Stat(filepath.Join(filepath.Dir(server), "initdb")); err != nil ||
		filepath.Base(server) != "postgres" {
		return "", fmt.Errorf("invalid server %s: expected the program postgres, with initdb next to it", server)
	}
	return filepath.Dir(server), nil
}

// ownURL returns the URL of a server that Pinyon started, without its password.
func ownURL(address string) string {
	return "postgres://pinyon@" + address + "/postgres?sslmode=disable"
}

// dial connects to a server that Pinyon started, with the given session settings.
func (s *store) dial(ctx context.Context, address string, settings map[string]string) (sqlstore.Conn, error) {
	config, err := pgx.ParseConfig(ownURL(address))
	if err != nil {
		return nil, err
	}
	config.Password = s.password
	config.RuntimeParams = settings
	return s.open(ctx, config, settings["synchronous_commit"] == "on")
}

// bootstrap waits until every standby is streaming, and fills the table.
func (s *store) bootstrap(ctx context.Context, cluster adapter.Cluster) error {
	dial := func(ctx context.Context, address string) (sqlstore.Conn, error) { return s.dial(ctx, address, nil) }
	err := adapter.Retry(ctx, func(ctx context.Context) error {
		conn, err := dial(ctx, cluster.Addr(primary))
		if err != nil {
			return err
		}
		defer conn.Close()
		rows, _, err := conn.Run(ctx, `SELECT FROM pg_stat_replication WHERE state = 'streaming'`)
		if want := len(cluster.Nodes) - 1; err == nil && len(rows) < want {
			err = fmt.Errorf("only %d of %d standbys are streaming", len(rows), want)
		}
		return err
	})
	if err != nil {
		return err
	}
	return s.Fill(ctx, cluster, dial)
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
	server.Send(&pgproto3.StartupMessage{
		ProtocolVersion: pgproto3.ProtocolVersion30,
		Parameters:      map[string]string{"user": "pinyon"},
	})
	if err := server.Flush(); err != nil {
		return err
	}
	reply, err := server.Receive()
	if refusal, ok := reply.(*pgproto3.ErrorResponse); ok {
		return pgconn.ErrorResponseToPgError(refusal)
	}
	return err
}
