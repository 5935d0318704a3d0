// Package redis is Pinyon's adapter for Redis and Valkey, which share a protocol. An adapter performs operations on
// a store for the test harness, which records and checks the results; see package adapter.
//
// Pinyon either starts a primary with replicas, and perhaps sentinels for failover (store.go, sentinel.go), or
// attaches to servers that are already running (attach.go, eviction.go). Nearly every operation is a Lua script,
// which the server runs atomically. Read store.go first, and then client.go. objects.go has the workloads other than
// registers.
//
// A store from a cluster file may also be a whole Redis Cluster, or another store that speaks the protocol.
// disposable.go finds out which, redirect.go follows redirects between shards, and plain.go needs only the most
// basic commands.
//
// The hint of a write is its replication position: the primary's replication ID ("replid"), and the offset in its
// stream of commands.
//
// A running server may evict keys when its memory is full. The adapter then fails the operations that an eviction may
// have affected, and each script that writes begins with a guard for that purpose (eviction.go).
package redis
