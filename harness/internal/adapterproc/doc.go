// Package adapterproc runs an adapter, which is a separate program that knows how to use one store.
//
// The harness writes one adapter.Request per line to the program's standard input, and reads the replies from its
// standard output, in any order. Start returns the Process, whose method Call makes a request. A Client turns replies
// into results, and treats whatever is unclear as pending. The protocol is described in
// docs/reference/adapter-protocol.md.
package adapterproc
