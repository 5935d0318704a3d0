// Example is an adapter to start your own from (docs/guides/writing-an-adapter.md). An adapter tells Pinyon how to
// start a store's nodes, and performs operations on them; see package adapter. This one tests etcd, whose members have
// a client port and a peer port, through its JSON API. The first of these runs passes, and the second finds stale
// reads:
//
//	go build -o my-etcd ./harness/adapter/example
//	pinyon run --target ./my-etcd --faults halves
//	pinyon run --target ./my-etcd --faults halves --option reads=local
//
// To use --faults isolate-leader, also set Store.Leader.
package main
