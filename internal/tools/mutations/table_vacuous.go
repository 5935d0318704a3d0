package main

// This file has the mutations for the rules of how a model interprets a history, and of when a pass is vacuous,
// which means that the history tested nothing. doc.go explains the columns of a row.

var _ = add([]mutation{
	by("consistency", "TestVacuousAtEveryLevel", "Vacuous: writes alone test nothing.", "consistency/internal/question/vacuous.go", `!g.tested(keep)`, `!g.tested(keep) && false`),
	by("consistency", "TestVacuousOracles", "Vacuous: an oracle without hints tests nothing.", "consistency/internal/question/vacuous.go", `unusedOracle = notice`, `unusedOracle = ""`),
	by("consistency", "TestVacuousOracles", "Vacuous: writes whose hints were compared are a test.", "consistency/internal/question/oracle_use.go", `seenKeys[key] = true`, `seenKeys[key] = false`),
	by("consistency", "TestUnusableHints", "Hints: a value that an oracle cannot use is reported.",
		"engine/history/columns.go", `c.kind[i] = kindUnusable`, `c.kind[i] = KindAbsent`),
	by("consistency", "TestUndefinedOracles", "Vacuous: an oracle that is undefined on every pair tests nothing.", "oracles/defined.go", `decided != nil || !lackedHint`, `decided != nil || !lackedHint || true`),
	by("consistency", "TestUndefinedOracles", "Vacuous: a rule that hints make false is defined.", "oracles/defined.go", `onStripped.Eval(a, b) == rule.Unknown`, `onStripped == nil`),
	by("consistency", "TestOracleOnFewOfMany", "Vacuous: a few operations with hints are not lost in a sample.", "oracles/defined.go", `pairsOf(hinted) < pairsOf(all)`, `false`),
	by("consistency", "TestRealTimeLevelsNeedTimes", "Vacuous: a real-time level needs times.", "consistency/internal/question/vacuous.go", `} else if noTimes {`, `} else if noTimes && false {`),
	by("internal/pipeline/internal/effects", "TestCheckSaysThatNoWriteTookEffect", "Vacuous: a pending write that was seen took effect.", "internal/pipeline/internal/effects/effects.go", `!legal || changes && v.Read == nil`, `legal && changes && v.Read == nil`),
	by("consistency", "TestSessionsEqualReference", "Sessions: a pending write that nobody saw is not ordered.", guaranteesGo, `if !happened[x] {`, `if w := r.saw[x]; w == absent {`),
	by("consistency", "TestSessionsEqualReference", "Sessions: the order of the writes obeys the hints.", "consistency/internal/question/views.go", `Hints: q.Rules.Hard, `, ``),
	by("consistency", "TestSessionsEqualReference", "Sessions: the verifier holds the order of the writes to the hints.", "engine/verify/session.go", `if len(removed) < len(all) {`, `if false {`),
	by("consistency", "TestSessionsEqualReference", "Sessions: swapped writes are named only if they are needed.", "consistency/internal/strategy/session_swaps.go", `stricter.Kind != spec.Violation`, `stricter.Kind == spec.Unknown`),
	by("cmd", "TestScripts", "Sessions: a read without a result saw the writes of its process.", guaranteesGo, `s.unrecorded(x)`, `_ = x`),
	by("engine/history/importers", "TestHintsInTextLogs", "Reading: without an answer, :hint 0 is no hint.",
		"engine/history/importers/loghint.go", `ev.kind != evOK &&`, `ev.kind == evInvoke &&`),
	by("models", "TestVacuousModels", "Vacuous: a granted lock is a test.", "models/refusable.go", `out != nil || !strings`, `out != nil && !strings`),
	by("models", "TestCompletions", "Reading: a completion replaces the input of a write.", "models/internal/decode/completion.go", `return completed, history.Absent`, `return called, history.Absent`),
	by("models", "TestCompletions", "Reading: an output may equal the input.", "models/internal/decode/completion.go", `completed = cmp.Or(called, history.Null)`, `completed = history.Null`),
	by("models", "TestLockValues", "Reading: a lock belongs to the client, also after a timeout.", bindGo, `b.History.ClientOf(b.History.Process(i))`, `history.Int(int64(b.History.Process(i)))`),
	by("models", "TestLockValues", "Reading: what may be an owner is not taken for a lock's name.", "models/lock_values.go", `case u.sharedByClients && !u.someLackOne`, `case !u.someLackOne`),
	by("consistency", "TestNoStepAfterTheEnd", "Steps: the result of a cancelled step is not used.", machineGo, `if t.model.slow {`, `if false {`),
	by("consistency", "TestDebugLooksBehindPointers", "Steps: Debug follows pointers.", "engine/spec/debug.go", `return top + w.referenced`, `return top`),
})
