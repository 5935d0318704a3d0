// Package exhaustive decides an isolation level for a small history by trying every commit order.
// Package txn is far faster, but it needs values that show which version each read saw. This search
// needs no such thing, so it also decides counters, banks, repeated elements, and models that have
// no transactions. Package consistency runs it if nothing else has decided a history of at most
// eight transactions.
//
// # How it works
//
// A check has two stages. The first translates the history into transactions that read and write
// cells. The second commits the transactions one by one, and asks the definition of the level which
// versions each may have read. For example, T1 adds 1 to a counter, T2 adds 2, and T3 reads 2. That
// is serializable in the order T2 T3 T1. With n transactions there are n! orders, and in each a
// transaction may have up to 2^n sets of transactions that it sees.
//
// Start reading at exhaustive.go, and then model.go, which defines the translation. search.go is the
// search, and visibility.go has the definitions of the levels.
package exhaustive
