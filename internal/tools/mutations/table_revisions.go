package main

// This file has the mutations for the rules of engine/solver/revisions, the solver for stores such as etcd that
// number their writes, and of its explanations. doc.go explains the columns of a row.

func init() { add(revisionRules) }

// revision makes a row whose test and file are in engine/solver/revisions.
func revision(test, name, file, from, to string) mutation {
	return by("engine/solver/revisions", test, "Revisions: "+name, "engine/solver/revisions/"+file, from, to)
}

var revisionRules = []mutation{
	revision("TestFacts", "a key's revision is not above the store's.", "facts.go", `o.limit(w, cond.lo, infinity, none)`, `_ = cond`),
	revision("TestFacts", "an operation starts from at least the revision that its predecessors left.", "facts.go", `o.limit(w, floor, infinity, by)`, `_ = w`),
	revision("TestFacts", "an operation leaves at most the revision that its successors found.", "facts.go", `o.limit(w, 0, ceiling-w.adds, by)`, `_ = by`),
	revision("TestFacts", "two writes cannot take the same revision.", "facts.go", `writeFrom[w.lo] = x`, `_ = x`),
	revision("TestFacts", "a missing revision needs a write that was open then.", "facts.go", `if reachable < lo[x] {`, `if reachable < 0 {`),
	revision("TestFacts", "a pending write that was named counts as a completed one.", "facts.go", `s.checkDistinctRevisions, s.collectObservations, // again`, `// again`),
	revision("TestFacts", "a key has been the same since its revision.", "observations.go", "obs.from = m\n", "_ = m\n"),
	revision("TestFacts", "a key was written at the revision that created it.", "observations.go", `s.addObservation(creation)`, `_ = creation`),
	revision("TestFacts", "a write with a known revision shows its key there.", "observations.go", `s.observeWrites(x, w)`, `_ = w`),
	revision("TestFacts", "a value that was seen has a write.", "observations.go", `if len(writers) == 0 {`, "if len(writers) == 0 {\nreturn nil"),
	revision("TestFacts", "a value and a revision name a pending write and its revision.", "observations.go", "first = obs.from\n\t\tfirstBy = obs.by[modified]", `_ = obs`),
	revision("TestFacts", "a value was written since another was last seen.", "observations.go", "first = prev.to + 1\n\t\tfirstBy = prev.by[value]", `_ = prev`),
	revision("TestFacts", "a value was written before it was seen.", "observations.go", `o.limit(w, 0, obs.from-w.adds, reader)`, `_ = reader`),
	revision("TestFacts", "a guarded write cannot run once its key has changed.", "observations.go", `s.limitToBeforeChange(o, w)`, `_ = w`),
	revision("TestFacts", "a write had not happened while its key was absent for good.", "observations.go", `s.limitToAfterAbsence(o, w)`, `_ = w`),
	revision("TestOtherKeysCostNothing", "pending writes of other keys are not permuted.", "search.go", `end = s.knownDeadEnd(to.deadEndKey(false))`, `_ = to`),
	revision("TestUnseenWritesAreInterchangeable", "pending writes that nobody saw are interchangeable.", "compile.go", `w.writes[i].value = unseen`, `_ = i`),
	by("engine/solver/revisions", "TestPlantedBugsAreExplained", "Revisions: a violation of revisions is explained by the operations that show it.", "consistency/anomaly/revisions.go", `SortedFunc(named,`, `SortedFunc(e.core.ops,`),
	revision("TestAgainstBruteForce", "a value with several writes names none of them.", "observations.go", `len(writers) > 1 || `, ``),
	revision("TestAgainstBruteForce", "a key that can be deleted may have been written before it was absent.", "observations.go", `k.deletable || `, ``),
	revision("TestAgainstBruteForce", "a revision says nothing about a key that changes without one.", "observations.go", `} else if !k.changesWithinRevision {`, `} else {`),
	revision("TestAgainstBruteForce", "a dead end that the model caused holds for that state only.", "search.go", `&deadEnd{modelDependent: true, `, `&deadEnd{`),
	revision("TestAgainstBruteForce", "a search that left moves out rejects nothing.", "search.go", `!end.modelDependent || !s.truncated`, `true`),
	revision("TestAgainstBruteForce", "a pending write that takes no revision is tried where it matters.", "search.go", ` || end.mentions(m.writes)`, ``),
	revision("TestCorrectStoresPass", "a version depends on the writes before it.", "deadend.go", "cond.hi--\n\t\treturn []condition{cond}", "cond.hi--\n\t\treturn nil"),
	revision("TestAgainstBruteForce", "a dead end names the pending writes that were used up.", "moves.go", `; used > 0 {`, `; used < 0 {`),
}
