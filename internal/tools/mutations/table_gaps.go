package main

// This file has the mutations for the rule that a pending write needs a free position in the store's log, for the walk
// along that log, and for the verifier's own walk. doc.go explains the columns of a row.

const verifyLogGo = "engine/verify/log.go"

var gapRules = []mutation{
	by("internal/pipeline", "TestGapsBindTransactionsUnderEveryEngine", "A serial commit order must fit the log too.",
		"consistency/internal/strategy/conditions.go", `if !c.question.NeedsLegalOrder() {`, `if c.checksIsolation() {`),
	walked("TestWalkEqualsTryingEveryOrder", "A pending write fills a free position.",
		"engine/solver/walk/moves.go", `		cursor++
`, ``),
	walked("TestRelaxedSearchRefutesMostViolationsAndNothingElse",
		"The relaxed search keeps only the pending writes that both configurations have used.",
		"engine/solver/walk/search.go", `n.used = common`, `_ = common`),
	walked("TestRelaxedSearchCanStartInTheMiddle", "A write that is not ordered against a read may come after it.",
		"engine/solver/walk/middle.go", `uncertain = append(uncertain, op)`, `_ = op`),
	walked("TestCheckEqualsTryingEveryOrder", "The pending writes of a gap may fill it, but not exceed it.",
		"consistency/internal/question/gaps.go", `int64(cursor.filled) > m.room(`, `int64(cursor.filled)-1 > m.room(`),
	walked("TestCheckEqualsTryingEveryOrder", "A write that may be idle occupies its position if it changes the state.",
		"consistency/internal/question/gaps.go", `		room--
`, ``),
	walked("TestCheckEqualsTryingEveryOrder", "Only a known delete is exempt from the positions of its key.",
		"oracles/positions.go", `isDelete(n.View, op, effect.Removal)`, `effect.Removal != history.Keeps`),
	by("internal/pipeline", "TestSharedPositionsAllowABatch", "Writes of different terms are no batch.",
		"oracles/facts.go", `placeOfA == placeOfB ||`, `placeOfA+placeOfB != "" ||`),
	by("internal/pipeline", "TestSharedPositionsAllowABatch", "A check never assumes batches by itself.",
		"internal/pipeline/oracle_designs.go", `if alternative.OnlyIfStated {`, `if false {`),
	by("internal/pipeline", "TestAYAMLModelStatesEffects", "A write that may be refused needs a number if it changes.",
		"oracles/unnumbered.go", `n.dependsOnChanges = true
		incidental =`, `incidental =`),
	by("internal/pipeline", "TestSerialOrderMayDifferFromCommitOrder", "A snapshot precedes the next version.",
		"oracles/serial_order.go", `slices.Concat(v.writers, v.readers)`, `v.writers`),
	by("internal/pipeline", "TestEtcdRangesAtPastRevisions", "A range returns what its revision held.",
		"models/etcd_past.go", `s.corrections = p.correctionsAfter(s)`, `_ = s`),
	by("oracles", "TestABatchShowsThatPositionsAreShared", "Two writes with one position turn the gaps off.",
		"engine/order/log.go", `l.OwnPositions = false`, `_ = op`),

	verifiedLog("TestProofsOfSmallLogs", "The verifier lets a write without a position take effect.",
		`key.loose = append(key.loose, op)`, `_ = op`),
	verifiedLog("TestProofsOfSmallLogs", "The verifier fills every free position of a gap.",
		`min(room, key.pending)`, `min(room, key.pending, 1)`),
	verifiedLog("TestWalkAlongTheLogGivesUp", "A walk that has reached its limit proves nothing.",
		`if w.stepsLeft < 0 { // the sets may lack some states`, `if false {`),
}

// walked makes a row for a test of package walk.
func walked(test, name, file, from, to string) mutation {
	return by("engine/solver/walk", test, name, file, from, to)
}

// verifiedLog makes a row for the verifier's walk.
func verifiedLog(test, name, from, to string) mutation {
	return by("internal/pipeline/proof", test, name, verifyLogGo, from, to)
}

func init() { add(gapRules) }
