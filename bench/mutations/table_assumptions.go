package main

// This file has the mutations for the assumptions of oracles. A broken assumption must keep an oracle from blaming the
// store, and its test must be narrow enough not to hide a bug. doc.go explains the columns of a row.

const (
	breachesGo        = "oracles/breaches.go"
	deletesGo         = "oracles/breaches_deletes.go"
	restartsTest      = "TestOnlyADeleteInBetweenExplainsARestart"
	sharedNumbersTest = "TestOnlyAnIdleWriteExplainsASharedNumber"
	frozenTest        = "TestFrozenReplicaIsNotTakenForIgnoredRepeats"
	assumptionsTest   = "TestBrokenAssumptionsAreNotBlamedOnTheStore"
)

var assumptionRules = []mutation{
	by("internal/pipeline", assumptionsTest, "A named oracle is not used on keys that break its assumptions.",
		"internal/pipeline/oracle_assumptions.go", `exempt[key] = true`, `_ = key`),
	by("internal/pipeline", restartsTest, "A version that restarts is excused only after a delete.", deletesGo,
		`return k.deleteBetween(k.previous(op), op)`, `return true`),
	by("internal/pipeline", restartsTest, "The delete must follow the last higher version.", deletesGo,
		`return k.deleteBetween(k.previous(op), op)`, `return k.deleteBetween(k.first, op)`),
	by("internal/pipeline", restartsTest, "A key keeps its hints if some restart has no delete.", deletesGo,
		`affected[v.Key[r.op]] = false`, `continue`),
	by("internal/pipeline", restartsTest, "A restart must be certain in spite of the clock error.", deletesGo,
		`key == nil || !key.confirm(&r)`, `key == nil`),
	by("internal/pipeline", assumptionsTest, "A store that keeps the versions of deleted keys is not excused.",
		deletesGo, `version > 0 && plainRead(v, op)`, `version < 0 && plainRead(v, op)`),
	by("internal/pipeline", assumptionsTest, "Two writes that change something may not share a number.", breachesGo,
		"redundant, group) {\n\t\t\t\treturn nil", "redundant, group) {\n\t\t\t\tcontinue"),
	by("internal/pipeline", sharedNumbersTest, "Two values of a key may not share a number.", breachesGo,
		`seen && other != value`, `seen && other != value && false`),
	by("internal/pipeline", sharedNumbersTest, "An idle write repeats a number only after its change.", breachesGo,
		`return times.before(op, effective[0])`, `return false`),
	by("internal/pipeline", assumptionsTest, "Numbers that go back are not excused as writes that changed nothing.",
		breachesGo, `realTime.Out[op] < scope.lastLowerCall`, `false`),
	by("internal/pipeline", assumptionsTest, "A Skyros leader that reuses a position is not excused.", breachesGo,
		`taken[position] = true`, `taken[position] = false`),
	by("internal/pipeline", "TestSkyrosLosesOnlyTheRuleThatComparesItsLogs", "A breach of one rule leaves the others.",
		"internal/pipeline/definitions/scope.go",
		`slices.Contains(scope.ExceptRules, RuleName(oracle.Name, rule.Name))`, `true`),
	by("internal/pipeline", frozenTest, "A frozen replica does not ignore repeats.", "oracles/breaches_repeats.go",
		`laterVersion <= repeatVersion ||`, `laterVersion < repeatVersion-1 ||`),
	by("internal/pipeline", "TestEPaxosMayDependOnAnUnrecordedFirstInstance", "A missing first instance is a gap.",
		"engine/order/dependencies.go", `inst > lastBeforeGap[q]+1`, `inst > insts[0] && inst > lastBeforeGap[q]+1`),
}

func init() { add(assumptionRules) }
