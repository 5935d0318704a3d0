// Pinyon-consul is the adapter for Consul's key-value store, behind consul:// URLs and pinyon run --cluster consul.
//
// Package adapter says what an adapter does. This one starts no servers. It attaches to agents that are running, and
// performs operations through their HTTP API. A result may carry the hint "version": the key's ModifyIndex, which is
// the position in Consul's Raft log of the write that set the value.
//
// Read main.go first; it checks the endpoints, and confines a run to its own keys.
package main
