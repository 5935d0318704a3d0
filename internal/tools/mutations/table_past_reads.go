package main

// This file has the mutations for reads at a revision in the analysis watch, and for the scripts that use a store's
// past. doc.go explains the columns of a row.

var _ = add([]mutation{
	scanned("TestReadAtReference", "Scan: a read at a revision shows no later change.", "watch_reads",
		`seen.offset > read.revision`, `false`),
	scanned("TestReadAtReference", "Scan: a read at a revision shows the last change up to it.", "watch_reads",
		`found && seen.offset < last.offset`, `false`),
	scanned("TestReadAtReference", "Scan: a read at a revision includes that revision.", "watch_reads",
		`l.offsets[k] > read.revision`, `l.offsets[k] >= read.revision`),
	scanned("TestReadAtReference", "Scan: a key may be missing from a read if a pending delete can have removed it.", "watch_reads",
		` && !l.mayBeDeleted(read.op)`, ``),
	by("harness/internal/workload", "TestScripts", "Run: a watch that falls behind a compaction resumes at the compacted revision.",
		"harness/internal/workload/scripts_streams.go", `s.from = oldest`, `s.from = oldest + 1`),
})
