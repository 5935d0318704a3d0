package oracles

// This file is the built-in oracle applied-index, for stores whose replicas apply one log, as with Raft. It lets Pinyon
// tell how far behind a replica was when it served a read.

// appliedIndex returns the oracle. A write reports the index of its log entry in the hint "index". A read reports, in
// the hint "applied", the last entry that its replica had applied. For example, a read with applied 7 follows the write
// with index 7, and precedes the one with index 8.
func appliedIndex() builtin {
	const doc = `Orders writes by log index, and reads by the last index applied.
Record the hint index on each write: its position in the log. Record the hint applied
on each read: the last position that its replica had applied. A read comes after the
writes up to that position, and before all later ones. A refused write, such as a
compare-and-set that returned false, may have either hint.
This oracle does not limit how far a read may lag; --max-staleness does. If you name
no oracle, --max-staleness and --staleness choose this one when they find its hints.`
	return numberedBy("applied-index", doc, []string{"index", "applied"}, document{
		allKeys: true,
		orderBy: numberLine("index", "applied"),
		design:  design{}.withOwnPositions(),

		servesAnyLog: true,
	})
}
