package main

// This file has the mutations for the rules of the support for Go tests: the recorder of calls, the stress tester
// (called Driver here), and the drop-in for the API of the checker Porcupine. doc.go explains the columns of a
// row.

var _ = add([]mutation{
	by("internal/recorder", "TestRecordErrors", "Recorder: an unmarked error may have taken effect.", "internal/recorder/log.go", "return history.Info", "return history.Fail"),
	by("internal/recorder", "TestRecordErrors", "Recorder: a client continues as a new process.", "internal/recorder/log.go", "delete(process, id)", ""),
	by("internal/recorder", "TestRecordInBubble", "Recorder: the counter orders events.", "internal/recorder/log.go", "history.ByLine", "history.ByTime"),
	by("internal/recorder", "TestRecordInBubble", "Recorder: the budget runs in real time.", "internal/recorder/bubble.go", "if !inBubble() {", "if true {"),
	by("internal/recorder", "TestRecordMisuse", "Recorder: overlapping calls of a client are misuse.", "internal/recorder/log.go", "case c.running:", "case false:"),
	by("internal/recorder", "TestRecordSlicesAndMaps", "Recorder: inputs are copied.", "internal/recorder/log.go", "in = govalue.Clone(in)", ""),
	by("internal/recorder", "TestRecordSlicesAndMaps", "Recorder: a step gets its own state.", "internal/gomodel/content.go", "return govalue.Clone(s), func() {}", "return s, func() {}"),
	by("internal/recorder", "TestRecordReadyMade", "Recorder: a replay checks the saved history.", "internal/recorder/check.go", "case saved != nil:", "case false:"),
	by("internal/recorder", "TestMemoAgreesWithChecks", "Driver: a linearization is reused only if it obeys real time.", "internal/recorder/verdict_cache.go", "if r[i].retSeq < lastCall {", "if r[i].retSeq < -1 {"),
	by("internal/recorder", "TestMemoAgreesWithChecks", "Driver: a verdict is reused only for the same overlaps.", "internal/recorder/verdict_cache.go", "uint64(returned), calledBefore(ops, op.retSeq)}", "uint64(returned) & 0, 0}"),
	by("internal/recorder", "TestStressWithoutOverlap", "Driver: a test without overlap does not pass.", "internal/recorder/trial.go", "p.overlapped > before.overlapped", "p.overlapped >= before.overlapped"),
	by("internal/recorder", "TestEveryPartGetsTheNumber", "Driver: every field of a value is checked.", "internal/recorder/values.go", "return !holdsNumber(part, int(n))", "return !holdsNumber(part, int(n)) && false"),
	by("internal/recorder", "TestModelSeesTimes", "Times: a pending operation may take effect at any later time.", "engine/spec/erase_times.go", "times.Return = pendingReturn", "times.Return = times.Call"),
	by("consistency/porcupine", "TestOnlyTimeOrders", "Drop-in: intervals are closed.", "consistency/porcupine/history.go", "a.isReturn-b.isReturn, a.op-b.op", "a.op-b.op, a.isReturn-b.isReturn"),
	by("consistency/porcupine", "TestAppendingModel", "Drop-in: states share no spare capacity.", "consistency/porcupine/states.go", "s.value = govalue.Clip", "_ = govalue.Clip"),
	by("consistency/porcupine", "TestMalformedHistoriesPanic", "Drop-in: an id is used once.", "consistency/porcupine/partitions.go", "case e.Kind == CallEvent && called:", "case false:"),
})
