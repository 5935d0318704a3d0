// Package mysql is Pinyon's adapter for servers that speak MySQL's protocol; the programs pinyon-mysql and
// pinyon-mariadb call its Main. An adapter performs operations on a store for the test harness, which records and
// checks the results; see package adapter.
//
// Package sqlstore does the work that all SQL servers share, on one table of keys k and values v. This package
// supplies MySQL's statements (a sqlstore.Dialect, in which {t} is the table and $1, $2, ... are parameters), the
// connection (a sqlstore.Conn), and a description of each server (a sqlstore.Server). An error that the server
// itself sent is a sqlstore.Refusal. Pinyon can start a single MariaDB, the node n1, or attach to servers that are
// already running. It then reads each one's endpoint.Role, so that it never writes to a replica.
//
// Read store.go first.
package mysql
