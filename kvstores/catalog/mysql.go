package catalog

import (
	"slices"

	"pinyon/harness/adapter"
)

// This file has the catalog's entries for MySQL and MariaDB, which the command and their adapters read. Pinyon can
// start MariaDB itself, but only attaches to a MySQL that is already running.

// MySQL is a running server that speaks MySQL's protocol.
var MySQL = Register(Store{
	Claim:   mysqlClaim("mysql"),
	Doc:     "A running MySQL server, or any that speaks its protocol. Name it with --url mysql://USER@HOST/DATABASE.",
	Hints:   "none",
	Schemes: []string{"mysql"},
})

// MariaDB is a single MariaDB server.
var MariaDB = Register(Store{
	Claim: mysqlClaim("mariadb", adapter.Option{
		Name:   "flags",
		Server: true,
		Doc:    "more server flags, e.g. --innodb-flush-log-at-trx-commit=2",
	}),
	Doc:     "A single MariaDB server, with a table of InnoDB.",
	Hints:   "none",
	Servers: []string{"mariadbd", "/usr/sbin/mariadbd", "/usr/libexec/mariadbd"},
	Install: []string{"sudo apt-get install mariadb-server-core"},
	Schemes: []string{"mariadb"},
})

// mysqlClaim returns the claim that both stores share, with any more options. The default workload is transactions
// that append to lists. The operations (sqlTransactions), workloads, isolation levels and number of keys are shared
// with PostgreSQL, in postgres.go.
func mysqlClaim(name string, more ...adapter.Option) adapter.Claim {
	return adapter.Claim{
		Name: name, Model: "list-append", Level: "serializable", Ops: sqlTransactions, Read: "read", Keys: sqlKeys,
		Nodes: 1, Unprivileged: true, StartMS: 120_000,
		Converges:     true,
		MovingClients: adapter.SessionPerNode,
		Durable:       true,
		Workloads: slices.Concat(sqlWorkloads, []adapter.Workload{{
			Name:  "register",
			Level: "linearizable",
			Ops:   []string{"get", "put", "cas", "delete"},
		}}),
		Options: append([]adapter.Option{
			{Name: "isolation", Default: "serializable", Values: sqlIsolations, Doc: "the server's isolation level"},
			{
				Name:    "innodb_snapshot_isolation",
				Default: "default",
				Values:  []string{"default", "on", "off"},
				Doc:     "MariaDB's variable, off by default before 11.6.2; without it, repeatable-read loses updates",
			},
			writableOption,
		}, more...),
	}
}
