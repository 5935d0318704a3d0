// Pinyon-mongodb is the adapter behind pinyon run --store mongodb, and behind mongodb:// URLs.
//
// Package adapter says what an adapter does. This one starts a replica set, or attaches to servers that are running.
// Each key is one document, and the hint is the cluster time of its write.
//
// The claimed failover time is seven seconds: a secondary waits about six for a silent primary before it follows a
// new one, however short the election timeout is.
//
// Read main.go first, and then client.go.
package main
