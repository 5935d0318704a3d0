package mysql

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"os"
	"regexp"
	"strings"

	"github.com/go-sql-driver/mysql"

	"pinyon/harness/adapter"
	"pinyon/kvstores/adapters/internal/endpoint"
	"pinyon/kvstores/adapters/internal/sqlstore"
	"pinyon/kvstores/catalog"
)

// This file is the adapter's entry point. It has MySQL's statements, connects to a server by its address or URL, and
// identifies which product a running server is, since that decides which isolation it promises.

const (
	// upsertPrefix begins a statement that inserts a row, or else sets its value to what follows.
	upsertPrefix = `INSERT INTO {t} (k, v) VALUES ($1, $2) ON DUPLICATE KEY UPDATE v = `
	// snapshotIsolation is MariaDB's variable, and the option that sets it.
	snapshotIsolation = "innodb_snapshot_isolation"
	// multiPrimaryChecks is the variable that MySQL's manual advises for a group with several primaries.
	multiPrimaryChecks = "group_replication_enforce_update_everywhere_checks"
	// flushAtCommit is the variable that says whether InnoDB syncs its log before it acknowledges a commit.
	flushAtCommit = "innodb_flush_log_at_trx_commit"
)

var dialect = sqlstore.Dialect{
	Table:  `CREATE TABLE {t} (k VARBINARY(255) PRIMARY KEY, v TEXT) ENGINE = InnoDB`,
	Get:    `SELECT v FROM {t} WHERE k = $1`,
	Put:    upsertPrefix + `$2`,
	Append: upsertPrefix + `CONCAT(v, ',', $2)`,
	Create: `INSERT IGNORE INTO {t} (k, v) VALUES ($1, $2)`,
	Swap:   `UPDATE {t} SET v = $2 WHERE k = $1 AND v = $3`,
	Begin: func(level string) []string {
		return []string{"SET TRANSACTION ISOLATION LEVEL " + level, "START TRANSACTION"}
	},
	Identify: identify,
}

// store is the state of the adapter.
type store struct {
	sqlstore.Store
	config   adapter.Config
	password string // of a server that Pinyon starts; it keeps other local users out
}

// Main serves the adapter protocol for catalog.MySQL or catalog.MariaDB. Only an entry that lists Servers can be
// started by Pinyon.
func Main(entry catalog.Store) {
	// For a server that Pinyon starts, repeatable-read is checked as snapshot isolation whether or not
	// innodb_snapshot_isolation is set, so that a run can show what is lost without it.
	s := &store{
		password: rand.Text(),
		Store: sqlstore.Store{
			Dialect:  dialect,
			Name:     "kv",
			Writable: []string{"n1"},
			Server:   sqlstore.Server{Product: sqlstore.MariaDBSnapshot},
		},
	}
	served := adapter.Store{
		Claim: entry.Claim,
		Configure: func(c adapter.Config, claim *adapter.Claim) error {
			s.config = c
			// Server flags may turn syncing off, so with any of them nothing is claimed.
			claim.Durable = c.Options["flags"] == ""
			return s.Configure(c, claim)
		},
		Attach: func(ctx context.Context, site adapter.Site, claim *adapter.Claim) (adapter.Attachment, error) {
			return s.Attach(ctx, site, claim, s.dial)
		},
		Connect: func(_ context.Context, session adapter.Session) (adapter.Client, error) {
			return s.Client(session, s.dial), nil
		},
	}
	if entry.Servers != nil {
		served.Command = s.command
		served.Ping = ping
		served.Bootstrap = s.bootstrap
		served.Leader = func(context.Context, adapter.Cluster) (string, error) { return s.Writable[0], nil }
	}
	adapter.Main(served)
}

// dial opens a session at an address: a URL, or the HOST:PORT of the server that Pinyon started.
func (s *store) dial(ctx context.Context, address string) (sqlstore.Conn, error) {
	e := endpoint.Endpoint{Host: address, User: "pinyon", Password: s.password, Path: "pinyon"}
	if strings.Contains(address, "://") {
		var err error
		if e, err = parse(address, s.config.Disposable); err != nil {
			return nil, err
		}
	}
	config := mysql.NewConfig()
	config.Addr = e.Host
	config.User = e.User
	config.Passwd = e.Password
	config.DBName = e.Path
	config.TLS = e.TLS
	config.Params = map[string]string{"autocommit": "1"} // or single writes would wait for a COMMIT
	if value, ok := map[string]string{"on": "ON", "off": "OFF"}[s.config.Options[snapshotIsolation]]; ok {
		config.Params[snapshotIsolation] = value
	}
	conn, err := connect(ctx, config)
	if err == nil {
		if err := stopChaining(ctx, conn); err != nil {
			conn.Close()
			return nil, err
		}
	}
	// If TLS failed, advise the URL parameter that trusts an issuer, or the one that turns TLS off.
	return conn, sqlstore.AdviseTLS(err, errors.Is(err, mysql.ErrNoTLS), "cacert", "tls=false")
}

// stopChaining undoes completion_type=CHAIN, with which each commit would begin a transaction. A server may lack the
// variable, so a refusal is no error.
func stopChaining(ctx context.Context, conn sqlstore.Conn) error {
	_, _, err := conn.Run(ctx, "SET completion_type = 0")
	if sqlstore.Refused(err) {
		return nil
	}
	return err
}

// parse parses a URL, whose default port is 3306. TLS is on unless the URL turns it off, or says nothing certain
// about it and names this machine. Besides the usual parameters, the URL may have ssl-mode, since hosting services
// write ssl-mode=REQUIRED for tls=true. A disposable server counts as being on this machine.
func parse(address string, disposable bool) (endpoint.Endpoint, error) {
	e, err := endpoint.Parse(address, "3306", "ssl-mode")
	host, _, _ := net.SplitHostPort(e.Host)
	mode := strings.ToUpper(e.Query.Get("ssl-mode"))
	optional := mode == "" || mode == "PREFERRED"
	local := disposable || sqlstore.Local(host)
	if err == nil && e.TLS == nil && !e.Query.Has("tls") && mode != "DISABLED" && !(optional && local) {
		e.TLS = &tls.Config{ServerName: host}
	}
	e.Password = cmp.Or(e.Password, os.Getenv("MYSQL_PWD"))
	if err == nil && e.User == "" {
		err = errors.New("the URL names no user; expected mysql://USER@HOST/DATABASE")
	}
	return e, err
}

// mysqlBuild matches the version_comment of MySQL's own code, whoever built it.
var mysqlBuild = regexp.MustCompile(`^(MySQL (Community|Enterprise) Server|Source distribution|Percona Server|` +
	`Homebrew|conda-forge|\((Ubuntu|Debian|Google)\))`)

// identify asks a server for its product, its replication role and the current database.
func identify(ctx context.Context, conn sqlstore.Conn) (sqlstore.Server, error) {
	names := []string{"version", "version_comment", "transaction_isolation", "tx_isolation", snapshotIsolation,
		"read_only", "innodb_read_only", "wsrep_on", "group_replication_group_name", multiPrimaryChecks,
		flushAtCommit, "log_bin", "sync_binlog"}
	// identityVariables, such as server_uuid and port, together tell one running server from another.
	variables, err := namedValues(ctx, conn, "SHOW VARIABLES", append(names, identityVariables...)...)
	if err != nil {
		return sqlstore.Server{}, fmt.Errorf("reading the server's variables: %w", err)
	}
	server := serverOf(variables)
	// ClusterKind names a cluster with several writable nodes, such as Galera, or is "".
	server.Role, server.ClusterKind, err = readRole(ctx, conn, variables)
	if err != nil {
		return sqlstore.Server{}, fmt.Errorf("reading the server's replication state: %w", err)
	}
	switch server.ClusterKind {
	case "": // in a cluster, a commit outlasts a crash at the other nodes
		noteCrashRisk(variables, &server)
	case galera:
		server.CommitsInOneOrder = true
	case groupReplication:
		if isSet(variables[multiPrimaryChecks]) {
			server.RefusesSerializable = "its replication group has " + multiPrimaryChecks
		}
	}
	rows, _, err := conn.Run(ctx, `SELECT DATABASE() AS name`)
	if len(rows) > 0 {
		server.Database = rows[0].Text("name")
	}
	return server, err
}

// noteCrashRisk notes in server what a crash can undo under its variables. The claimed level stays, since the server
// promises it for as long as it runs, and no weaker level allows a commit that is read and then vanishes.
func noteCrashRisk(variables map[string]string, server *sqlstore.Server) {
	const consequence = "so a restart during the run may explain a violation"
	switch flush := variables[flushAtCommit]; {
	case server.Product == sqlstore.Unknown: // it may have these variables only for compatibility
	case flush == "0" || flush == "2":
		server.LosesWrites = true
		server.CrashRisk = "with " + flushAtCommit + "=" + flush + ", a crash can undo acknowledged writes, " +
			consequence
	case server.Product != sqlstore.MySQL && !(isSet(variables["log_bin"]) && variables["sync_binlog"] == "1"):
		server.CrashRisk = "without log_bin and sync_binlog=1, MariaDB shows a commit before it is on disk, " +
			consequence
	}
}

// serverOf recognizes a server's product from its variables. Only of a recognized product is more claimed than the
// SQL standard.
func serverOf(variables map[string]string) sqlstore.Server {
	version := variables["version"]
	comment := variables["version_comment"]
	s := sqlstore.Server{
		Product: sqlstore.Unknown,
		Version: version + " " + comment,
		Default: cmp.Or(variables["transaction_isolation"], variables["tx_isolation"]),
	}
	number, _, isMariaDB := strings.Cut(version, "-MariaDB")
	switch {
	case variables["wsrep_on"] == "ON": // InnoDB's locks hold at one node only, so its claims do not apply
		s.Version += " with Galera"
	case isMariaDB && variables[snapshotIsolation] == "ON":
		s.Product = sqlstore.MariaDBSnapshot
		s.Version = "MariaDB " + number + " with " + snapshotIsolation
	case isMariaDB:
		s.Product = sqlstore.MariaDB
		s.Version = "MariaDB " + number
	case mysqlBuild.MatchString(comment) && !strings.Contains(version, "Vitess"):
		s.Product = sqlstore.MySQL
		s.Version = "MySQL " + version
	}
	return s
}
