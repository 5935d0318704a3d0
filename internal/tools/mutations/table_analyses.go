package main

// This file has the mutations for paths in the model namespace, for repeated elements of queues, and for the offsets of
// streams. doc.go explains the columns of a row.

func init() {
	const analysis = "models/internal/analysis"
	add([]mutation{
		by("models", "TestPathRules", "A new directory is empty.", "models/namespace.go",
			`origin: in.origin, entries: noEntries`, `origin: in.origin`),
		by("models", "TestPathRules", "A path shows that its directories exist.", "models/namespace_state.go",
			`after.origin = originDirectory`, `_ = after`),
		by("models", "TestPathRules", "A key follows the rename of its directory.", "models/namespace_paths.go",
			`if shared {`, `if shared && false {`),
		by(analysis, "TestRepeatedElements", "A dequeue does not explain a later copy.", analysis+"/queue_copies.go",
			`n >= missing`, `false`),
		by(analysis, "TestRepeatedElements", "Copies come out in order.", analysis+"/once_queue.go",
			`(once || len(ins) == 1)`, `len(ins) == 1`),
		by(analysis, "TestCommittedOffsets", "A group reads back no offset that it has not reached.",
			analysis+"/stream_commits.go", `query.offset > s.furthestPosition(p, g, query.op)`, `false`),
		by(analysis, "TestValuesInTheColumnOfOffsets", "A repeated value is no offset.", analysis+"/stream_rows.go",
			`found.inSendOutputs = sendsReturnPairs || found.inPollInputs`, ``),
	})
}
