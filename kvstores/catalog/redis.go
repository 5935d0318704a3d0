package catalog

import "pinyon/harness/adapter"

// This file has the catalog's entries for Redis and Valkey, which the command and their adapters read.

// Redis is Redis 7 or later.
var Redis = redisLike("redis", "Redis", "sudo apt-get install redis-server",
	"conda install -c conda-forge redis-server")

// Valkey is a fork of Redis, with the same options.
var Valkey = redisLike("valkey", "Valkey", "conda install -c conda-forge valkey-server")

// redisLike registers a store that speaks Redis's protocol. title is its name in prose, and install lists commands
// that install its server. The claim of linearizability is about the primary, and Redis does not promise it across a
// failover; the options let a run show that. The hints are the ID of a replication stream, and an offset in it.
func redisLike(name, title string, install ...string) Store {
	return Register(Store{
		Claim: adapter.Claim{
			Name: name, Model: "kv", Level: "linearizable", Oracles: []string{"redis"},
			Ops: []string{"get", "put", "cas", "append", "delete"}, Read: "get", StartMS: 60_000,
			Converges:     true,
			LosesWrites:   true, // replication is asynchronous
			MovingClients: adapter.SessionPerNode,
			Workloads: []adapter.Workload{{Name: "counter"}, {Name: "set"}, {Name: "queue"}, {Name: "lock"},
				{Name: "lease"}, {Name: "stream"}},
			Options: []adapter.Option{
				{
					Name:    "reads",
					Default: "primary",
					Values:  []string{"primary", "replica"},
					Doc:     "with replica, each client reads at its own node, which can be stale",
				},
				{
					Name:    "failover",
					Server:  true,
					Default: "none",
					Values:  []string{"none", "sentinel"},
					Doc:     "a sentinel on each node replaces an unreachable primary, which can lose writes",
				},
				{
					Name:    "wait",
					Default: "none",
					Values:  []string{"none", "majority"},
					Doc:     "WAIT after each write until a majority of the nodes has it",
				},
				{
					Name:    "fsync",
					Server:  true,
					Default: "always",
					Values:  []string{"always", "everysec", "no"},
					Doc:     "appendfsync; only always survives a power failure",
				},
				{Name: "flags", Server: true, Doc: "more server flags, e.g. --appendonly no"},
			},
		},
		Doc:     "A " + title + " primary with asynchronous replicas. The first primary is n1.",
		Hints:   "replid, offset; replica_replid, replica_offset with reads=replica",
		Schemes: []string{"redis", "rediss"},
		Servers: []string{name + "-server"},
		Install: install,
	})
}
