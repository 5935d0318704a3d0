package main

// This file has the mutations for the rules of engine/solver/txn/exhaustive, which decides an isolation level for
// a few transactions by trying every commit order, and of a notice about session guarantees. doc.go explains the
// columns of a row.

// searched makes a row whose test and file are in engine/solver/txn/exhaustive.
func searched(test, rule, file, fragment, replacement string) mutation {
	return by("engine/solver/txn/exhaustive", test, rule, "engine/solver/txn/exhaustive/"+file, fragment, replacement)
}

var _ = add([]mutation{
	searched("TestAgainstReference", "A transaction sees those that the level puts before it.", "model.go",
		`m.txns[b].mustSee |= only(a)`, `m.txns[b].mustSee |= 0`),
	searched("TestAgainstReference", "Where updates are kept, a transaction sees the earlier writers of its keys.", "visibility.go",
		`if s.strength.KeepsUpdates() {`, `if false {`),
	searched("TestAgainstReference", "A later step reads nothing older than the sources of earlier steps.", "visibility.go",
		`oldest := (cell.writers & p.earlierSteps).end()`, `oldest := 0`),
	searched("TestAgainstReference", "Writers of one key are tried in both orders.", "search.go",
		`s.independent[x] &^= readers[c] | writers[c]`, `s.independent[x] &^= readers[c]`),
	searched("TestExamples", "A bank that forbids negative balances does so at every level.", "steps.go",
		`if a.Cell == b.Cell && len(a.own) == len(b.own) && a.Value != b.Value {`, `if a.Cell == b.Cell && false {`),
	searched("TestUnknownStart", "All reads agree on an unknown initial value.", "search.go",
		`s.starts = choice.starts`, `s.starts = earlierStarts`),
	searched("TestSingleOperationsAgainstReference", "At read uncommitted, a read may see a failed write.", "objects_uncommitted.go",
		`for _, step := range failed {`, `for _, step := range failed[:0] {`),
	by("consistency", "TestNoticeOfMissedPost", "The notice needs a violation whichever writes the reads saw.", "consistency/internal/strategy/session_replies.go",
		`err == nil && stricter.Kind == spec.Violation`, `err == nil && stricter.Kind != spec.Unknown`),
	by("engine/solver/views", "TestMissedPostInACycleIsCertain", "A cycle is certain only if values are unique.",
		"engine/solver/views/replies.go", `!restsOnPending && r.valuesAreUnique()`, `!restsOnPending`),
})
