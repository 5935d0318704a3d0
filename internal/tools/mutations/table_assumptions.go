package main

// This file has the mutations for the designs of stores. Another design must keep an oracle from blaming the store, and
// must excuse nothing that it does not explain. doc.go explains the columns of a row.

const (
	numberingGo       = "consistency/internal/question/numbering.go"
	designOrderGo     = "oracles/design_order.go"
	designsGo         = "internal/pipeline/oracle_designs.go"
	restartsTest      = "TestOnlyADeleteInBetweenExplainsARestart"
	wholeHistoryTest  = "TestWholeHistoryMustFitTheDesignOfDeletes"
	sharedNumbersTest = "TestOnlyAnIdleWriteExplainsASharedNumber"
	repeatsTest       = "TestOnlyAStoreThatNeverShowsRepeatsExplainsAnOldVersion"
	assumptionsTest   = "TestBrokenAssumptionsAreNotBlamedOnTheStore"
	chosenVersionTest = "TestHintChoosesTheVersionThatAReadSaw"
)

var assumptionRules = []mutation{
	by("internal/pipeline", assumptionsTest, "A violation is checked again under the other designs.", designsGo,
		`return algo.Map(d.likely, `, `return algo.Map(d.likely[:0], `),
	by("internal/pipeline", "TestOracleIsNotUsedWhereItsOwnTestFindsABreach",
		"A named oracle is not used on keys that break its assumptions.",
		"internal/pipeline/oracle_assumptions.go", `exempt[key] = true`, `_ = key`),
	by("internal/pipeline", restartsTest, "A version that restarts is excused only after a delete.", numberingGo,
		`case !isAbsent && m.mayStartAgain(key, op):`, `case !isAbsent:`),
	by("internal/pipeline", wholeHistoryTest, "A stated restart may begin at any number.", designOrderGo,
		`numbering.Restarts && n.design.hasOneStart`, `numbering.Restarts`),
	by("internal/pipeline", "TestKeysOfALeaseExpireInOneRevision", "Pending deletes need a free position.",
		"engine/order/log.go", `l.needs[op] = NeedsShared`, `l.needs[op] = NeedsNothing`),
	by("internal/pipeline", wholeHistoryTest, "A new start has the lowest number.", numberingGo,
		`(m.CannotStart == nil || !m.CannotStart[op])`, `true`),
	by("internal/pipeline", wholeHistoryTest, "A delete after which the numbers go on rules out restarts.",
		"oracles/design_deletes.go", `if !takeCreator(deleteCall, lastPeriodEnd) {`,
		`if !takeCreator(deleteCall, lastPeriodEnd) && false {`),
	by("internal/pipeline", wholeHistoryTest, "A position in the log of a store never restarts.", "oracles/design.go",
		`idleNew, neverRestarts: true}`, `idleNew}`),
	by("internal/pipeline", restartsTest, "A delete lets the versions of its key start again.", numberingGo,
		`case outcome.removes && m.Restarts:`, `case outcome.removes && !m.Restarts:`),
	by("internal/pipeline", "TestCustomModelIsExcusedOnlyForWritesThatChangeNothing",
		"A write that changes something may not share a number.", numberingGo,
		`(!outcome.changes || f.CountsAsIdle != nil && f.CountsAsIdle(op))`, `true`),
	by("internal/pipeline", sharedNumbersTest, "A write that may be idle may follow the reads of its number.",
		designOrderGo, `c.Out[op] = place | 1`, `c.Out[op] = place - 1`),
	by("internal/pipeline", repeatsTest, "A read of an idle write's number shows that such writes are seen.",
		numberingGo, `case isRead && key.unseen >= 0 &&`, `case false && key.unseen >= 0 &&`),
	by("internal/pipeline", assumptionsTest, "A Skyros leader that reuses a position is not excused.",
		"oracles/skyros.go", `return !leaderReusesPosition(v)`, `return true`),
	by("internal/pipeline", "TestViolationStandsIfAnotherDesignIsUndecided",
		"A violation that another design may explain has a warning.", "internal/pipeline/alternatives.go",
		`, ifUnknown: warnOfUndecidedDesign`, ``),
	by("internal/pipeline", "TestReadComesBeforeTheWriteAfterTheOneThatItNames",
		"A read comes before the write after the one that it names.", "oracles/reads_from.go",
		`w.edges = append(w.edges, [2]int32{read, next})`, `_ = next`),
	by("internal/pipeline", "TestScanDoesNotJoinTheKeysOfAnOracle", "An oracle goes by the recorded keys.",
		"engine/order/recorded_keys.go", `if !isJoined {`, `if !isJoined || true {`),
	by("internal/pipeline", "TestStatedOwnPositionsAreEnforced", "Two writes may not share a stated own position.",
		"oracles/positions.go", `byPosition.findDuplicates(&v, r, n.scope)`, ``),
	by("internal/pipeline", "TestOrderThroughOtherKeysHoldsOnEachKey", "The order of a key needs no other key.",
		"engine/order/comparison.go", `d.addEdgesWithinKeys()`, ``),
	by("internal/pipeline", "TestTransactionThatRewritesItsValuesMayBeIdle", "A repeated value is no certain change.",
		"engine/spec/operation_effect.go", `writer[w] = several`, `writer[w] = i`),
	by("consistency", "TestBothFormsOfAWindowAgree", "A hinted read must see one of the last k versions.",
		"consistency/internal/question/hinted_reads.go", `read.writes+added >= limit &&`, `read.writes+added > limit &&`),
	by("internal/pipeline", chosenVersionTest, "A hinted read need not follow what precedes it in real time.",
		"consistency/internal/question/hinted_reads.go", `weaker.In[x] = order.InNever`, `_ = x`),
	by("internal/pipeline", "TestEPaxosMayDependOnAnUnrecordedFirstInstance", "A missing first instance is a gap.",
		"engine/order/dependencies.go", `inst > lastBeforeGap[q]+1`, `inst > insts[0] && inst > lastBeforeGap[q]+1`),
}

func init() { add(assumptionRules) }
