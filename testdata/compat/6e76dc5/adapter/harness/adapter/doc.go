// Package adapter turns a few functions into an adapter: a program that connects Pinyon's test harness to one kind
// of store, for "pinyon run --target". It imports only the standard library.
//
// Fill in a [Store] and pass it to [Main]. The directory example has a complete adapter, and
// docs/reference/adapter-protocol.md describes the protocol.
//
// # How it works
//
// Pinyon starts the adapter, and sends it one JSON [Request] per line on standard input. [Serve] calls the Store's
// functions, concurrently, and writes one reply per line to standard output. Pinyon first asks for the claim. If it
// is to start the store, it then asks for each node's command, pings the nodes and bootstraps them. If the store is
// already running, it sends "attach" and "create" instead, and "detach" at the end. In between, it connects clients
// and has them perform operations, which it records and checks. A store may also be started from a cluster file, a
// YAML description of its nodes; the adapter then attaches to it.
//
// The nodes, which are the servers of the store, are named n1, n2, ... A link is the connections from one node or
// client to one node, whose traffic faults cut or delay. Unless the run has a private network, each link leads through
// a proxy of Pinyon's. docs/reference/glossary.md defines the other terms.
package adapter

// Read adapter.go first, and then serve.go.
