package oracles

// commitOrder: a transaction returns its commit timestamp, or if it is read-only that
// of its snapshot.
func commitOrder() builtin {
	const doc = `Transactions: by commit timestamp
Hard, across keys: a.commit_ts < b.commit_ts orders a before b. A read-only
transaction reports the timestamp of its snapshot, and follows the commits that
have it. Any number that orders commits will do, such as an LSN or a revision.`
	return native("commit-order", doc, true, []string{"commit_ts"}, numberLine("commit_ts", "commit_ts"))
}
