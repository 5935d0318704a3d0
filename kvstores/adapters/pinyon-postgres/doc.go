// Pinyon-postgres is the adapter behind pinyon run --store postgres, and behind postgres:// URLs.
//
// Package adapter says what an adapter does. This one starts a primary with standbys, or attaches to servers that are
// running.
//
// Package sqlstore does the work that all SQL servers share, on one table of keys k and values v. This package
// supplies PostgreSQL's statements (a sqlstore.Dialect, in which {t} is the table), the connection (a
// sqlstore.Conn), and a description of each server (a sqlstore.Server). An error that the server itself sent is a
// sqlstore.Refusal.
//
// The servers that it starts have the user pinyon, whose password is in data-n1/password. Their hints are positions
// in the write-ahead log (WAL), called LSNs. The hint write_lsn is the position at a transaction's last write; no
// oracle uses it.
//
// Read main.go first, and then dialect.go, which has the statements.
package main
