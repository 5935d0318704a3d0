// Package target turns the flags that choose a store (--store, --target, --url and others) into a
// harness.Target, the store under test. The commands run, sweep, probe and stores use it. Package harness is
// the test harness, which starts the nodes of a target, and applies load and faults.
//
// There are five kinds of target:
//
//   - An example store (--store kvraft) is one of the small stores that are built into Pinyon (package
//     kvstores), with bugs that --bug turns on. Messages and package harness call it a fixture.
//   - A real store (--store etcd) is listed in package catalog. It needs two programs: its own server, and
//     Pinyon's adapter for it.
//   - A custom store (--target PROGRAM) is reached through an adapter that the user wrote.
//   - A cluster (--cluster FILE) is started by the commands of a cluster file, on a private network. Its adapter
//     attaches to the nodes as it would to a running store.
//   - A running store (--url URL) was started by somebody else. Pinyon attaches to it, that is, connects to it
//     through an adapter, and controls none of its processes. Its endpoints are the servers that clients
//     connect to.
//
// For a store that speaks HTTP, or a file system, the adapter of the last two kinds can be the pinyon command itself
// (builtin_adapters.go).
//
// An adapter is a program that connects the test harness to one kind of store. The adapters of real stores are in a Go
// module of their own, so that Pinyon does not depend on their client libraries.
//
// Start with [Resolve], in target.go.
package target
