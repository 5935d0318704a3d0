// Package workload makes the operations that the clients of a run perform. It sends nothing, and knows no network.
//
// Start with workload.go. New returns the Workload of a run, which has what all clients share, such as the last value
// that was written. Each client gets a Generator with a random source of its own. So one seed asks for the same
// operations whatever the timing, except where they depend on what a client has seen.
//
// An operation is made in two steps. The Mix draws its name, which the code calls f. A script (scripts.go) then adds a
// key and an input that make sense, and learns from the result. The basic script goes by the Role that the name has in
// the model. Workloads that need more, such as locks and watches, have scripts of their own. An adapter may also
// generate some operations itself.
//
// After the load, every key gets a final read. That may take several operations, as when a queue is read until it is
// empty, so the script also reports its Progress.
//
// To add a workload, add a row to the table in builtin.go, and a script unless the names of its operations say enough.
package workload
