package main

// This file has the mutations for the rules of the analyses of streams, watches, queues and ids. An analysis
// reaches its verdict by scanning the history, without a search for an order. doc.go explains the columns of a
// row.
//
// A stream is a log as in Kafka: a send adds a record at an offset, and a poll receives records. The consumers of a
// group share one position, and a jump is an operation that may move it past records, such as a seek. A watch
// delivers the changes of keys as events, and a bookmark promises that all changes up to a revision have been sent.
//
// An operation explains a record, or a gap in what was received, if it may have caused it. The analysis then reports
// no anomaly for that record or gap.
//
// The rules that begin with "Require:" are about --require, with which a user demands, for example, that some
// operations succeed during the faults. An unmet requirement makes a history that would have passed vacuous.

// scanned makes a row whose test and file are in the package of the analyses. file lacks the suffix .go.
func scanned(test, name, file, from, to string) mutation {
	return by("models/internal/analysis", test, name, "models/internal/analysis/"+file+".go", from, to)
}

var _ = add([]mutation{
	scanned("TestStreamReference", "Scan: a failed send explains no record.", "ledger", `l.h.Outcome(m.op) != history.Fail`, `true`),
	scanned("TestStreamReference", "Scan: a pending send explains one record.", "ledger", `c.used++`, `c.used += 0`),
	scanned("TestPlantedScans", "Scan: offsets follow real time.", "when", `return last.tag, true`, `return last.tag, false`),
	scanned("TestStreamReference", "Scan: a poll from an offset skips nothing before its first record.", "stream", `(k > 0 || run.from != noOffset)`, `k > 0`),
	scanned("TestStreamReference", "Scan: a log is drained only after the last send.", "stream_unseen", `everything.precede(s.when, poll)`, `true`),
	scanned("TestStreamReference", "Scan: a pending poll may move its group.", "stream_groups", ` || !b.toUnknown.precede(w, send)`, ``),
	scanned("TestStreamReference", "Scan: a jump explains skipped records only below the offset to which it moves.", "stream_groups", `offset < b.to ||`, `0 < b.to ||`),
	scanned("TestStreamReference", "Scan: a jump explains skipped records only in later polls.", "stream_groups", `return w.ByCall(op, j[k].op) < 0`, `return false`),
	scanned("TestPlantedScans", "Scan: the offsets of a pending transaction count once it has committed.", "stream_txn", `s.commitProofs[send.op] != nil`, `false`),
	scanned("TestStreamReference", "Scan: the offsets of a pending transaction count only if it has committed.", "stream_txn", `s.commitProofs[send.op] != nil`, `true`),
	scanned("TestStreamReference", "Scan: a send without an offset may lie in any gap that nobody read.", "stream_unseen", `from <= p.gapStart(g) && `, ``),
	scanned("TestStreamCycleReference", "Scan: a transaction commits after those whose records it received.", "stream_txn", `if visitedIn[op] == walk {`, `if false {`),
	scanned("TestPlantedScans", "Scan: a sent value that is itself a pair is not read as [offset, value].", "stream_sends", `if s.remove(partition, result) {`, `if false {`),
	by("models", "TestAnswersAndOldEvents", "Scan: an output that leaves out a send of its call is rejected as malformed.", "models/internal/analysis/stream_decode.go", `len(called.left) > 0`, `false`),
	scanned("TestStreamReference", "Scan: a subscriber may be rebalanced between polls.", "stream_decode", `case c.subscribed:`, `case false:`),
	scanned("TestWatchReference", "Scan: a watch resumes at the requested revision.", "watch", `if n == 0 && sub.from != 0 {`, `if false {`),
	scanned("TestWatchReference", "Scan: a bookmark covers its own revision.", "watch", `all[k].offset <= span.to`, `all[k].offset < span.to`),
	scanned("TestWatchReference", "Scan: a watch must deliver a write even if the write's revision is not known.", "watch", `w.checkUnseen(span)`, `true`),
	scanned("TestWatchWithDeletes", "Scan: a watch need not deliver the deletion of a key that was already absent.", "watch_changes", `last.value == tombstone && last.offset < del.offset`, `false && last.offset < del.offset`),
	scanned("TestPlantedScans", "Scan: a lease may delete a watched key.", "ledger", ` || value == tombstone && l.mayExpire(l.evidence(at).op)`, ``),
	scanned("TestPlantedScans", "Scan: a watch from a resourceVersion starts after it.", "watch_decode", `after + 1`, `after`),
	scanned("TestMonotonicReference", "Scan: snowflake ids grow only per client.", "monotonic", `if perClient {`, `if false {`),
	scanned("TestMonotonicReference", "Scan: a read may return a number again; only generated ids must be unique.", "monotonic", `if op.In {`, `if true {`),
	scanned("TestRedeliveryReference", "Scan: an unacknowledged element must be redelivered.", "redelivery", `len(deliveries) > len(nacks) && !holdsExpired`, `len(deliveries) > len(nacks)`),
	scanned("TestRedeliveryReference", "Scan: a pending dequeue may have taken one missing element, which is then not lost.", "queue_loss", `missing > explained {`, `missing > 0 {`),
	scanned("TestTotalQueueReference", "Scan: a dequeue that is called after the drain took nothing before it.", "queue_loss", `t.calledBy(t.pendingSingles, e.end)`, `len(t.pendingSingles)`),
	scanned("TestTotalQueueReference", "Scan: if dequeues return batches, a pending one may have taken all missing elements.", "queue_loss", `(isDrain || hasBatches)`, `(isDrain || hasBatches && false)`),
	by("models/internal/analysis", "TestMisnumberedLog", "Scan: a log whose positions contradict each other is a violation, even if their gaps suggest the model stream.", "models/log_positions.go", ` || !l.isStream()`, ``),
	by("internal/pipeline/internal/require", "TestRequire", "Require: an operation counts as a success during a fault only if it returned by the fault's end.", "internal/pipeline/internal/require/require.go", `calls.Return(i) <= p.To`, `true`),
	by("internal/pipeline/internal/require", "TestRequire", "Require: an unmet requirement does not replace a violation.", "internal/pipeline/internal/require/require.go", `v.Kind == spec.Violation || v.Kind == spec.Unknown`, `v.Kind == spec.Unknown`),
})
