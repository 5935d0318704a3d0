package catalog

import "pinyon/harness/adapter"

// Consul is the catalog's entry for Consul's key-value store. The command and the adapter pinyon-consul read it. It
// lists no server to start, since Consul does not work behind proxies; clusters/consul.yaml starts it instead.
var Consul = Register(Store{
	Claim: adapter.Claim{
		Name: "consul", Model: "kv", Level: "linearizable",
		Oracles: []string{"key-version:idle-writes=new,deletes=continue"},
		Ops:     []string{"get", "put", "cas", "delete"}, Read: "get", FailoverMS: 10_000,
		Converges:     true,
		MovingClients: adapter.OneSession,
		Durable:       true,
		Options: []adapter.Option{
			{
				Name:    "reads",
				Default: "consistent",
				Values:  []string{"consistent", "default", "stale"},
				Doc: "the consistency mode of reads; the mode default can be stale after a change of leader, " +
					"and the mode stale at any time",
			},
		},
	},
	Doc:     "Consul's key-value store. Start it with --cluster consul, or name it with --url consul://HOST:8500.",
	Hints:   "version, which is the key's ModifyIndex",
	Schemes: []string{"consul"},
})
