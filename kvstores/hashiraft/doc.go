// Command hashiraft is a small replicated key-value store on the library hashicorp/raft. It is the example of
// docs/guides/testing-your-store.md: it imports nothing of Pinyon, which tests it through cluster.yaml alone.
//
// Every operation, even a read, is an entry of the Raft log, so the store is linearizable if the library is correct.
// No bug is planted here.
//
// Start with main.go, which starts a node.
package main
