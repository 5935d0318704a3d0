package oracles

// appliedIndex: writes return their log entry, and reads how far their replica had got.
func appliedIndex() builtin {
	const doc = `Replicas of a log: by a write's index and what a read had applied
Hard, across keys: writes are ordered by index and reads by applied. A write
precedes a read that had applied it. It sets no bound on lag: --max-staleness and
--staleness use it if the history has both hints and names no oracle.`
	return native("applied-index", doc, true, []string{"index", "applied"}, numberLine("index", "applied"))
}
