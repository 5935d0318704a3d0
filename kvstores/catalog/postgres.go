package catalog

import "pinyon/harness/adapter"

// This file has the catalog's entry for PostgreSQL, which the command and the adapter pinyon-postgres read, and the
// workloads that all SQL servers share.

// Postgres is a PostgreSQL primary with standbys. Its hints are log sequence numbers (lsn), which are positions in
// the write-ahead log.
var Postgres = Register(Store{
	Claim: adapter.Claim{
		Name: "postgres", Model: "kv", Level: "linearizable", Oracles: []string{"postgres:deletes=continue"},
		Ops: []string{"get", "put", "cas"}, Read: "get", Nodes: 2, Unprivileged: true, StartMS: 120_000,
		Converges:     true,
		MovingClients: adapter.SessionPerNode,
		Durable:       true,
		Workloads:     sqlWorkloads,
		Options: []adapter.Option{
			{
				Name:    "workload",
				Default: "kv",
				Values:  []string{"kv", "list-append", "rw-register"},
				Doc:     "the same as --workload, where kv is register",
			},
			{
				Name:    "isolation",
				Default: "read-committed",
				Values:  sqlIsolations,
				Doc:     "PostgreSQL's isolation level; standbys go no higher than repeatable-read",
			},
			{
				Name:    "reads",
				Default: "primary",
				Values:  []string{"primary", "standby"},
				Doc:     "with standby, each client reads at its own node, which can be stale",
			},
			{
				Name:    "commit",
				Server:  true,
				Default: "local",
				Values:  []string{"local", "off", "remote_apply", "stalled"},
				Doc: "synchronous_commit; off can lose commits; with stalled, " +
					"every third client waits 50 ms for a missing standby",
			},
			{
				Name:    "cancel",
				Default: "off",
				Values:  []string{"off", "on"},
				Doc:     "with on, a statement that times out is cancelled, which can expose a commit that no standby has",
			},
			{Name: "flags", Server: true, Doc: "more server flags, e.g. --fsync=off"},
			writableOption,
		},
	},
	Doc:     "A PostgreSQL primary with streaming standbys. The primary is n1, and there is no failover.",
	Hints:   "lsn; replay_lsn from standbys; write_lsn for transactions",
	Servers: []string{"postgres", "/usr/lib/postgresql/*/bin/postgres", "/usr/pgsql-*/bin/postgres"},
	Install: []string{"sudo apt-get install postgresql", "conda install -c conda-forge postgresql"},
	Schemes: []string{"postgres", "postgresql"},
})

// These are the isolation levels and workloads that all SQL servers offer. Their adapters derive the level at which a
// workload is checked from the option isolation.
var (
	sqlIsolations   = []string{"read-uncommitted", "read-committed", "repeatable-read", "serializable"}
	sqlTransactions = []string{"txn", "read", "write"} // the operations: mixed, read-only, and a single write
	sqlWorkloads    = []adapter.Workload{
		{Name: "list-append", Ops: sqlTransactions, Read: "read", Keys: sqlKeys},
		{Name: "rw-register", Ops: sqlTransactions, Read: "read", Keys: sqlKeys},
		{Name: "scans"}, {Name: "bank"}, {Name: "set", Level: "linearizable"},
	}
)

// sqlKeys is the default number of keys that transactions use at a time.
const sqlKeys = 10
