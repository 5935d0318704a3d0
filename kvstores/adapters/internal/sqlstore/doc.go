// Package sqlstore runs Pinyon's workloads on one table of a SQL server. The adapters for PostgreSQL and MySQL share
// it, and each brings a Dialect with its own driver. An adapter is a program that performs operations on a store for
// Pinyon's test harness, which records and checks the results; see package adapter.
//
// The table has a key column k and a value column v, which holds JSON text. In statements, {t} stands for the
// table's name, and $1, $2, ... for parameters. Read sqlstore.go first, and then client.go, whose method run sends
// every statement. attach.go and roles.go deal with a server that was already running, and follow.go
// with its failovers.
//
// # Rules that hold everywhere
//
//  1. Keys, values and bounds are parameters. The text of a statement has only constants
//     and the name of the table, which Pinyon chose.
//  2. A statement is sent once. There is no pool and no database/sql, which repeats a
//     statement on another connection.
//  3. A transaction that has an error before COMMIT is never committed, so it failed. An
//     error at COMMIT, or of a write outside a transaction, leaves it pending, unless the
//     SQLSTATE proves that the server rolled it back.
//
// An isolation is one of SQL's four levels, which the server is asked for. A level is one of Pinyon's, which the
// history is checked against. The claim is the level that the server's manual promises for an isolation.
package sqlstore
