package catalog

import "pinyon/harness/adapter"

// MongoDB is the catalog's entry for a MongoDB replica set: what it claims, its options, and how to find and install
// its server. The command and the adapter pinyon-mongodb read it.
var MongoDB = Register(Store{
	Claim: adapter.Claim{
		Name: "mongodb", Model: "kv", Level: "linearizable", Oracles: []string{"mongodb:deletes=continue"},
		Ops: []string{"get", "put", "cas", "delete"}, Read: "get", StartMS: 120_000,
		Converges: true,
		// With majority concerns, MongoDB's causally consistent sessions hold at every member. But the adapter starts no
		// such session, so it cannot test that. Only reads that are not linearizable need one.
		MovingClients: adapter.SessionPerNode,
		Durable:       true,
		// A new primary's writes need the acknowledgement of a secondary, and that secondary first spends about six
		// seconds waiting for the old primary.
		FailoverMS: 7000,
		Options: []adapter.Option{
			{
				Name:    "read-concern",
				Default: "linearizable",
				Values:  []string{"linearizable", "majority", "local"},
				Doc:     "with majority or local (MongoDB's default), a deposed primary returns stale values",
			},
			{
				Name:    "write-concern",
				Default: "majority",
				Values:  []string{"majority", "1"},
				Doc:     "with 1, a failover can roll back acknowledged writes",
			},
			{
				Name:    "reads",
				Default: "primary",
				Values:  []string{"primary", "secondary"},
				Doc:     "with secondary, each client reads at its own node, with read concern majority at most",
			},
			{Name: "flags", Server: true, Doc: "more server flags, e.g. --journalCommitInterval=500"},
			writableOption,
		},
	},
	Doc: "A MongoDB replica set. The election timeout is shortened to 700 ms. " +
		"MongoDB promises causal sessions across members, but this adapter does not use them.",
	Hints:   "cluster_time",
	Schemes: []string{"mongodb"},
	Servers: []string{"mongod"},
	Install: []string{"conda install -c conda-forge mongodb"},
})
