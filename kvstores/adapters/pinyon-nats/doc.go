// Pinyon-nats is the adapter behind pinyon run --store nats, and behind nats:// URLs. It tests JetStream, the
// persistence layer of NATS.
//
// Package adapter says what an adapter does. This one starts a cluster, or attaches to servers that are running. Gets
// and puts go to a key-value bucket. A bucket is a stream of messages with a subject for each key, and the hint is a
// message's sequence number in that stream.
//
// The claimed failover time is nine seconds: an election takes four to nine, and no setting shortens it.
//
// Read main.go first, and then client.go.
package main
