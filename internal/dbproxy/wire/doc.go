// Package wire relays one connection between a database's client and its server, and reports the statements in it.
//
// Each direction is a stream (stream.go) with a goroutine of its own. A protocol looks at the head of each message, and
// then lets the message through unchanged, so a message of any size needs only a small buffer. The goroutine for
// requests puts an entry into a queue (queue.go) for each reply that it expects, and the goroutine for replies takes
// the entries out. That is how a reply is matched with its statement in a pipeline.
//
// If either goroutine meets something that it cannot parse, the rest of the connection is forwarded unread.
package wire
