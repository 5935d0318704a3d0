package catalog

import "pinyon/harness/adapter"

// natsMessages is the pattern of the files that hold a stream's messages.
const natsMessages = "jetstream/$G/streams/*/msgs/*.blk"

// NATS is the catalog's entry for the key-value store of NATS JetStream: what it claims, its options, and how to
// find and install its server. The command and the adapter pinyon-nats read it.
var NATS = Register(Store{
	Claim: adapter.Claim{
		Name: "nats", Model: "kv", Level: "linearizable", Oracles: []string{"nats:deletes=continue"},
		Ops: []string{"get", "put", "delete"}, Read: "get", Ports: []string{"route"}, StartMS: 60_000, FailoverMS: 9000,
		Workloads: []adapter.Workload{{Name: "stream", Keys: 3},
			{
				Name:  "queue",
				Model: "at-least-once-queue",
				Ops:   []string{"enqueue", "dequeue", "ack", "nack", "drain"},
				Read:  "drain",
			}},
		Converges:     true,
		MovingClients: adapter.SessionPerNode,
		Actions: []adapter.Action{
			{Name: "snapshot", Doc: "make the stream's replicas take a Raft snapshot and trim their logs"},
			{Name: "move-leader", Doc: "make the node the leader of the stream"},
			{Name: "move-meta-leader", Doc: "make the node the leader of the cluster's metadata"},
		},
		Survives: []string{"slow-write", "slow-fsync"}, // and power, with sync=always
		Moments:  []string{"new (stream|metadata) leader|Self is new", "Catchup for stream"},
		// The messages of the stream matter most, so they are listed more often than the snapshots of the metadata.
		Files:     []string{natsMessages, natsMessages, natsMessages, "jetstream/$SYS/_js_/_meta_/snapshots/snap.*"},
		LogErrors: []string{`\[FTL\]`, "Detected orphaned stream"},
		Options: []adapter.Option{
			{
				Name:    "reads",
				Default: "leader",
				Values:  []string{"leader", "direct"},
				Doc:     "direct gets, the default in NATS, go to any replica and can be stale",
			},
			{
				Name:    "claim",
				Default: "linearizable",
				Values:  []string{"linearizable", "manual"},
				Doc:     "the manual allows stale reads, so manual checks the level timeline; swarm always uses it",
				Vary:    []string{"manual"},
			},
			{
				Name:    "sync",
				Server:  true,
				Default: "default",
				Values:  []string{"default", "always"},
				Doc:     "the server's sync_interval, by default two minutes; always needs NATS 2.10.23",
				Vary:    []string{"default", "always"},
			},
			writableOption,
		},
	},
	Doc:     "A NATS JetStream key-value bucket. It has a replica on each node, up to five.",
	Hints:   "sequence",
	Schemes: []string{"nats"},
	Servers: []string{"nats-server", "/usr/sbin/nats-server"},
	Install: []string{"go install github.com/nats-io/nats-server/v2@v2.15.2", "sudo apt-get install nats-server"},
})
