//go:build unix

// Command etcd checks reports of etcd's robustness tests with Pinyon and with
// etcd's own model, and prints the processor time of each, reading included.
//
//	go run . [-timeout 20s] [-runs 5] REPORT...
//
// etcd's check runs as it does without the servers' logs: Porcupine on its
// nondeterministic model. This is a separate module because that imports much of etcd.
//
// A report is a directory in which those tests saved the operations of each client. Porcupine is the
// linearizability checker that etcd uses. The command fails if both checkers reach a verdict, and the two differ.
package main
