// Package dbproxy stands between an application and its databases, so that a search for races can see each statement,
// and hold one back.
//
// A [Proxy] runs in the process of "pinyon proxy", and outlives the searches. Package wire relays its connections, and
// package statement describes each statement without its values. All connections report to one gate (gate.go), which
// keeps the log and makes the pause.
//
// A search holds a [Control], which sends orders through a Unix socket (orders.go) in a directory that only its user
// can enter (socket.go). The gate logs and pauses only while that socket is open. The system closes it however the
// search ends, so a dead search cannot leave the application waiting.
package dbproxy

import "pinyon/internal/dbproxy/statement"

// A Statement describes an SQL statement or a Redis command, and holds none of its values.
type Statement = statement.Statement

// A Point is a place for a pause: before a statement, or before its reply.
type Point struct {
	Shape      string `json:"shape"`
	Nth        int    `json:"nth"` // among the statements of that shape on all connections since Begin, from 0
	HoldsReply bool   `json:"holds_reply"`
}
