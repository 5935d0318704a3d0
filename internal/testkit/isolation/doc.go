// Package isolation is the reference implementation of the isolation levels, with generators of tiny random
// histories. Tests compare its verdicts with those of the real checker, engine/solver/txn, with which it
// shares no code. They pass a history to that checker as text in Jepsen's EDN format.
//
// # The definition that it implements
//
// A history is a list of transactions (Txn), each a list of steps that read or update keys. A level allows a
// history if the committed transactions have a commit order in which every read returns a permitted version.
// A version of a key is its state after some prefix of the commit order that ends before the reader. Levels
// differ in which transactions that prefix must include (the type visibility), and in whether the commit order
// must obey the order of each session, or real time. A session is the transactions of one process.
//
// The source of a read is the transaction that wrote the version which it returned. The past of a transaction
// is all that it depends on: its sources, and the transactions that the level orders before it.
//
// Because a history has at most MaxTxns transactions, a transaction is identified by its index, a set of them
// is one byte (txnSet), and the type search can try every commit order and every version of every read.
//
// The generators (random*.go) simulate a store of a random level, and may then corrupt a read. Read history.go first,
// for the types, and then allows.go, for the search.
package isolation
