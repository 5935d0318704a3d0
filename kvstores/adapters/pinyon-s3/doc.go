// Pinyon-s3 is the adapter behind pinyon probe s3://BUCKET/PREFIX, and pinyon run with that URL. An adapter is a
// program that performs operations on a store for Pinyon, which records and checks the results; see package adapter.
// This one starts no server. It attaches to a bucket, writes only under a new prefix, and removes that at the end.
//
// It signs requests with Amazon's SDK, and sends them itself. The SDK's client would retry, follow redirects, and
// add checksums that many other servers refuse.
//
// # How it works
//
// Pinyon sees the bucket as a key-value store, whose values are small pieces of JSON; null means that a key is
// absent. Each value is written as a larger body that can be verified (body.go). A compare-and-set (cas) is a
// conditional request. That needs the ETag of the old value, so the ledger, which all clients share, remembers the
// ETag of each write (ledger.go).
//
// Read main.go first, then client.go.
package main
