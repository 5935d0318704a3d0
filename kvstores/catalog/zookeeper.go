package catalog

import "pinyon/harness/adapter"

// ZooKeeper is the catalog's entry for Apache ZooKeeper, whose server is a jar file. The command and the adapter
// pinyon-zookeeper read it. The level ordered-sequential says that writes are linearizable, while reads may be stale
// but respect each client's own order. The hints are ZooKeeper's transaction IDs: zxid is the last that the server
// has applied, and mzxid the last that modified the key.
var ZooKeeper = Register(Store{
	Claim: adapter.Claim{
		Name: "zookeeper", Model: "kv", Level: "ordered-sequential", Oracles: []string{"zookeeper"},
		Ops: []string{"get", "put", "delete"}, Read: "get", Ports: []string{"quorum", "election"}, StartMS: 90_000,
		Converges: true,
		// ZooKeeper keeps its guarantees for a session that fails over to another server. But the adapter opens a new
		// session at each server, so it cannot test that.
		MovingClients: adapter.SessionPerNode,
		Durable:       true,
		Options: []adapter.Option{
			{
				Name:    "reads",
				Default: "local",
				Values:  []string{"local", "sync"},
				Doc:     "with sync, the server catches up with the leader before each read",
			},
			{
				Name:    "sync",
				Server:  true,
				Default: "always",
				Values:  []string{"always", "never"},
				Doc: "with never, ZooKeeper runs with forceSync=no, " +
					"and acknowledges writes before they are on disk",
			},
			writableOption,
		},
	},
	Doc: "A ZooKeeper ensemble, whose servers read locally. --server names its jar file. " +
		"ZooKeeper promises a session across servers, but this adapter cannot move one.",
	Hints:   "zxid, mzxid",
	Schemes: []string{"zookeeper"},
	Servers: []string{"/usr/share/java/zookeeper.jar"},
	Install: []string{"sudo apt-get install libzookeeper-java default-jre-headless"},
})
