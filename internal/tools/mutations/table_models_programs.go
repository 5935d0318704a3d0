package main

const (
	programPackage  = "internal/modelprogram"
	programSettleGo = programPackage + "/settle.go"
	programBatchGo  = programPackage + "/batch.go"
)

// The rules of models that are programs.
var _ = add([]mutation{
	by(programPackage, "TestBrokenProgramsGetNoVerdict", "A reply that is left over voids the verdict.", programSettleGo,
		`if len(p.unsettled) == 0 {`, `if true {`),
	by(programPackage, "TestBrokenProgramsGetNoVerdict", "A read must not change the state.", programBatchGo,
		`if !sameValue(next, q.readState) {`, `if false {`),
	by(programPackage, "TestBatchesMustBeOffered", "Only a program that offers to take batches gets them.",
		programPackage+"/entry.go", `if p.takesBatches {`, `if true {`),
	by(programPackage, "TestMalformedBatchFailsTheProgram", "Each step of a batch has one reply.",
		programPackage+"/replies.go", `len(replies) != len(batch)`, `len(replies) < len(batch)`),
	by(programPackage, "TestInterruptionHidesNoExtraReply", "A new process repeats the unsettled requests.",
		programSettleGo, `range p.unsettled {`, `range p.unsettled[:0] {`),
	by(programPackage, "TestSharedKeysAreOneObject", "With shared keys, all keys are one object.",
		programPackage+"/entry.go",
		`v.Key = make([]int32, v.N)
		v.KeyName = make([]string, min(1, len(v.KeyName)))`, ``),
	by(programPackage, "TestRequests", "A pending operation has no time of return.", programPackage+"/call.go",
		`if d.needsTimes && completed {`, `if d.needsTimes {`),
	by(programPackage, "TestTimesAllowForTheClockError", "A node's clock error applies in full to its operations.",
		clockGo, `before = c.nodeError[c.Group(i)]`, `before = c.nodeError[c.Group(i)] / 2`),
	by(programPackage, "TestNoStateIsMadeUp", "A program gets no guessed initial value.",
		"internal/pipeline/explain_violation.go", `if a.Definitions.Model.Traits.IsProgram() {`, `if false {`),
})
