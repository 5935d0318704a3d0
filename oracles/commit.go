package oracles

// This file is the built-in oracle commit-order, for transactional stores that report when each transaction committed.
// With it, the check tests that very order instead of searching for one.

// commitOrder returns the oracle. In the hint "commit_ts", a transaction that writes reports its commit timestamp, and
// a read-only one the timestamp of its snapshot. An LSN, which doc mentions, is a position in a database's write-ahead
// log.
func commitOrder() builtin {
	const doc = `Orders transactions by their commit timestamp.
Record it as the hint commit_ts. A read-only transaction reports the timestamp of its
snapshot, and comes after the commits with that timestamp. Any number that orders
commits will do, such as a time, an LSN or a revision, as the store prints it.
If the store also tells when a transaction took its snapshot, record that as start_ts.
The transaction must then have read exactly the commits up to that timestamp.
At snapshot-isolation, no other writer of its keys may commit between the two timestamps.
PostgreSQL has no timestamp of a snapshot. Let a read-only transaction select
clock_timestamp() after its last read, and state reads=at-most.`
	return numberedBy("commit-order", doc, []string{"commit_ts", startHint}, document{
		allKeys: true,
		orderBy: tupleLine(WriteBeforeRead, "commit_ts"),

		ordersCommits: true,
	})
}
