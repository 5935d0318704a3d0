package main

func init() { add(recordRules) }

var recordRules = []mutation{
	by("", "TestRecordErrors", "Recorder: an unmarked error may have taken effect.", "record.go", "return history.Info", "return history.Fail"),
	by("", "TestRecordErrors", "Recorder: a client continues as a new process.", "record_log.go", "delete(process, id)", ""),
	by("", "TestRecordInBubble", "Recorder: the counter orders events.", "record_log.go", "history.ByLine", "history.ByTime"),
	by("", "TestRecordInBubble", "Recorder: the budget runs in real time.", "record_bubble.go", "if !inBubble() {", "if true {"),
	by("", "TestRecordMisuse", "Recorder: overlapping calls of a client are misuse.", "record_log.go", "case c.running:", "case false:"),
	by("", "TestRecordSlicesAndMaps", "Recorder: inputs are copied.", "record_log.go", "in = govalue.Clone(in)", ""),
	by("", "TestRecordSlicesAndMaps", "Recorder: a step gets its own state.", "model.go", "return govalue.Clone(s), func() {}", "return s, func() {}"),
	by("", "TestRecordReadyMade", "Recorder: a replay checks the saved history.", "record_check.go", "case saved != nil:", "case false:"),
	by("consistency/porcupine", "TestOnlyTimeOrders", "Drop-in: intervals are closed.", "consistency/porcupine/subject.go", "a.isReturn-b.isReturn, a.op-b.op", "a.op-b.op, a.isReturn-b.isReturn"),
	by("consistency/porcupine", "TestAppendingModel", "Drop-in: states share no spare capacity.", "consistency/porcupine/subject.go", "s.value = govalue.Clip", "_ = govalue.Clip"),
	by("consistency/porcupine", "TestMalformedHistoriesPanic", "Drop-in: an id is used once.", "consistency/porcupine/partitions.go", "case e.Kind == CallEvent && called:", "case false:"),
}
