package catalog

import "pinyon/harness/adapter"

// Etcd is the catalog's entry for etcd 3.4 or later: what it claims, its options, and how to find and install its
// server. The command and the adapter pinyon-etcd read it. The "fenced" models also check the fencing token, a number
// that must grow with each grant of a lock or lease. Guarded writes take long to apply, which lets a kill of the
// server fall in the middle of one.
var Etcd = Register(Store{
	Claim: adapter.Claim{
		Name: "etcd", Model: "kv", Level: "linearizable", Oracles: []string{"etcd"},
		Ops: []string{"get", "put", "cas", "delete"}, Read: "get", Ports: []string{"peer"}, StartMS: 60_000,
		Workloads: []adapter.Workload{{Name: "lock", Model: "fenced-mutex"}, {Name: "lease", Model: "fenced-lease"},
			{Name: "watch"}, {Name: "subscriptions"}, {Name: "revisions"}},
		Converges:     true,
		MovingClients: adapter.OneSession,
		Durable:       true,
		Actions: []adapter.Action{
			{Name: "compact", Doc: "discard the revisions before the current one, a recent one, or a delete's"},
			{Name: "compact-idle", Doc: "hold back all writes, delete a key, and compact everything before that"},
			{Name: "defragment", Doc: "rewrite the node's database file"},
			{Name: "snapshot", Doc: "download a backup from the node"},
			{Name: "move-leader", Doc: "make the node the leader, or another if it leads already"},
			{Name: adapter.RemoveMember, Doc: "remove the node from the cluster"},
			{Name: adapter.AddMember, Doc: "add the node to the cluster as a new member"},
		},
		// etcd syncs its log before it answers, and repairs a torn end. Its database file has no checksums, so it
		// promises nothing about damage.
		Survives: []string{"power", "torn-power", "reordered-power", "slow-write", "slow-fsync", "clock"},
		Moments: []string{
			"finished scheduled compaction",
			"finished scheduled compaction", // twice as likely, since two actions lead to it
			`"defragmenting"`,
			"received and saved database snapshot",
			"saved snapshot",
		},
		Files:     []string{"*.wal", "db", "db.tmp.*", "*.snap*"},
		LogErrors: []string{`"level":"(panic|fatal)"`, "found data inconsistency"},
		Options: []adapter.Option{
			{
				Name:    "reads",
				Default: "linearizable",
				Values:  []string{"linearizable", "serializable"},
				Doc:     "serializable reads skip the quorum and can be stale",
			},
			{
				Name:    "writes",
				Server:  true,
				Default: "plain",
				Values:  []string{"plain", "guarded"},
				Doc:     "guarded writes first compare 2,000 keys, so that kills hit them midway",
				Vary:    []string{"plain", "plain", "plain", "plain", "plain", "plain", "plain", "guarded"},
			},
			{
				Name:    "value-size",
				Default: "0",
				Doc:     "pad each value to this many bytes",
				Vary:    []string{"0", "2000"},
			},
			{
				Name:    "watches",
				Default: "1",
				Doc:     "how many watches share each client's stream; the events of one are checked",
				Vary:    []string{"1", "8"},
			},
			{
				Name:    "catch-up",
				Server:  true,
				Default: "log",
				Values:  []string{"log", "snapshot"},
				Doc:     "how a member that has fallen behind catches up",
				Vary:    []string{"log", "snapshot", "snapshot", "snapshot"},
			},
			{
				Name:   "snapshot-count",
				Server: true,
				Doc:    "how many entries a member applies between its snapshots",
				Vary:   []string{"", "", "50", "500"},
			},
			{
				Name:   "compaction-batch",
				Server: true,
				Doc:    "how many revisions a compaction removes in one step; below 10, the default rate is lowered",
				Vary:   []string{"", "1", "10"},
			},
			{
				Name:   "auto-compaction",
				Server: true,
				Doc:    "compact continually, keeping the revisions of this much time, e.g. 1s",
				Vary:   []string{"", "", "", "300ms"},
			},
			{
				Name:   "commit-interval",
				Server: true,
				Doc:    "the longest time before applied writes are committed to the database file",
				Vary:   []string{"", "", "10ms", "1s"},
			},
			{
				Name:   "progress-interval",
				Server: true,
				Doc:    "the time after which an idle watch gets a bookmark",
				Vary:   []string{"", "", "", "200ms"},
			},
			{Name: "flags", Server: true, Doc: "more server flags, e.g. --unsafe-no-fsync"},
		},
	},
	Doc:     "An etcd cluster, replicated with Raft. The election timeout is shortened to 300 ms.",
	Hints:   "revision, raft_term, mod_revision",
	Schemes: []string{"etcd"},
	Servers: []string{"etcd"},
	Install: []string{"sudo apt-get install etcd-server", "conda install -c conda-forge etcd"},
})
