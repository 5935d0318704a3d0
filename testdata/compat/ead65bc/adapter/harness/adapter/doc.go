// Package adapter turns a few functions into an adapter: a program that connects Pinyon's test harness to one kind
// of store, for "pinyon run --target". It imports only the standard library.
//
// Fill in a Store and pass it to Main. Read adapter.go first; the directory example has a complete adapter, and
// docs/reference/adapter-protocol.md describes the protocol.
//
// # How it works
//
// Pinyon starts the adapter, and sends it one JSON Request per line on standard input. Serve calls the Store's
// functions, concurrently, and writes one reply per line to standard output. Pinyon first asks for the claim. If it
// is to start the store, it then asks for each node's command, pings the nodes and bootstraps them. If the store is
// already running, it sends "attach" and "create" instead, and "detach" at the end. In between, it connects clients
// and has them perform operations, which it records and checks. A store may also be started from a cluster file, a
// YAML description of its nodes; the adapter then attaches to it.
//
// The type server (serve.go) embeds the Store, and holds the state of Serve: the open clients, the claim as
// Store.Configure left it (configured), and the attachment (attached). The mutex attaching guards the last two.
//
// # Terms
//
//	node        one server of the store, named n1, n2, ...
//	claim       what the store promises, and which operations it has
//	model       the specification of the object, such as "kv" (registers by key)
//	level       the consistency level, such as "linearizable"
//	hint        an extra field of a result, such as a revision, that says where the store ordered it
//	oracle      a named rule that turns hints into an order of operations
//	workload    the kind of operations in a run; its mix gives their weights, as in "get=50,put=50"
//	final read  the read of each key at the end of a run, after all faults have healed
//	link        the connections from one node or client to one node. Faults cut or delay its
//	            traffic. Unless the run has a private network, each link leads through a proxy of Pinyon's.
//	action      something that an operator does to a running store, such as compacting it (actions.go)
//	profile     a named way to plan the faults of a run from a seed, chosen with --faults, such as "kill"
//	swarm       the profile in which each seed draws a few kinds of fault, a workload and the store's options
//	attachment  the part of a running store, such as one table, that a run may write and then removes
//	cas         compare-and-set
//	outcome     "ok", "fail" (certainly no effect) or "info" (unknown, as after a timeout)
package adapter
