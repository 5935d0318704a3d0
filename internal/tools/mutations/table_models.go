package main

const (
	machineGo  = "engine/spec/machine.go"
	validityGo = "engine/spec/validity.go"
	bindGo     = "models/internal/decode/bind.go"
)

// These rules are what a legal sequence is: validity, erasure, the models.
var _ = add([]mutation{
	twin("A read sees the last k versions and no older one.", validityGo, `if len(list) == s.k {`, `if len(list) == s.k+1 {`),
	twin("A read sees every one of the last k versions.", validityGo, `for i := len(list) - 1; i >= 0; i-- {`, `for i := len(list) - 1; i >= len(list)-1; i-- {`),
	twin("A write of the value that is there makes a version.", validityGo, `	return s.push(list, next), true`, `	if next == list[len(list)-1] {
		return state, true
	}
	return s.push(list, next), true`),
	twin("The initial state is a version.", validityGo, `if len(list) == s.k {`, `if len(list) == s.k || len(list) == 1 {`),
	twin("A write works on the newest version.", validityGo, `s.base.Step(list[len(list)-1], op)`, `s.base.Step(list[0], op)`),
	twin("Lists of versions share no array.", validityGo, `	fresh := make([]int32, 0, len(list)+1)
	return s.number(append(append(fresh, list...), next))`, `	return s.number(append(list, next))`),
	by("consistency", "TestNondeterministicEqualsTwin", "A step over a set of states follows every one.", validityGo,
		`	for _, n := range s.lists[state] {
		all`, `	for _, n := range s.lists[state][:1] {
		all`),
	by("consistency", "TestNondeterministicEqualsTwin", "Every past of a nondeterministic model has its own versions.", validityGo,
		`		for _, n := range list {
			if len(s.nd`, `		for _, n := range list[len(list)-1:] {
			if len(s.nd`),
	by("engine/spec", "TestEraseUnanswered", "What an unanswered operation holds as output is ignored.", "engine/spec/erase.go",
		`op.Outcome == history.OK && !op.NoOut`, `!op.NoOut`),
	by("models", "TestNilReads", "An answer that was not recorded constrains nothing.", bindGo,
		`	if o.nilRead && null && b.nilUnknown {
		return false, nil`, `	if o.nilRead && null && b.nilUnknown {
		return true, nil`),
	by("engine/spec", "TestEraseUnanswered", "An operation without an answer is never a read.", "engine/spec/operations.go",
		`readOnly && !v.Info[i], readOnly && v.Info[i]`, `readOnly, readOnly && v.Info[i]`),
	by("engine/spec", "TestCutForgetsAnswers", "A cut forgets answers that came after it.", machineGo,
		`c.out = nil`, `_ = c.out`),
	by("engine/spec", "TestCutForgetsAnswers", "An operation whose answer is cut off steps like no other.", machineGo,
		`if t.view.Info[op] && !t.whole.Info[i] {`, `if false {`),
	by("models", "TestNilReads", "A read of nil is unknown where the rule says so.", bindGo, `if o.nilRead && null && b.nilUnknown {`, `if false {`),
	by("models", "TestNilReads", "A read of nil means that nothing is there where the rule says so.", bindGo, `if o.nilRead && null && b.nilUnknown {`, `if o.nilRead && null {`),
	by("models", "TestNilReads", "The rule about nil is about reads.", bindGo, `if o.nilRead && null && b.nilUnknown {`, `if null && b.nilUnknown {`),
	by("models", "TestFailedOperations", "What came back with a failed operation is ignored.", bindGo, `if b.History.Outcome(i) != history.OK {`, `if b.History.Outcome(i) == history.Info {`),
	by("models", "TestStories", "A cas that failed changes nothing.", "models/register.go", `return s, history.False, true`, `return in.To, history.False, true`),
	by("models", "TestReadOnlyIsExact", "A cas that failed is a read.", "models/cas_register.go",
		`in.Value == in.To || out != nil && *out == history.False`, `in.Value == in.To`),
	by("models", "TestStories", "A cas compares.", "models/register.go", `if s == in.Value {`, `if true {`),
	by("models", "TestStories", "A cas without a recorded answer succeeded.", "models/internal/decode/answers.go",
		`return history.True, r.Out == history.Absent || r.Out == r.In`,
		`return history.Absent, r.Out == history.Absent || r.Out == r.In`),
	by("models", "TestReadOnlyIsExact", "A successful cas is a write.", "models/cas_register.go",
		`in.Value == in.To || out != nil && *out == history.False`, `in.Value == in.To || out != nil`),
	by("models", "TestRepeatedInputIsNoAnswerInForeignFormats", "Only foreign formats repeat the input for an answer.", bindGo,
		`b.mayRepeatInput = !exact`, `b.mayRepeatInput = !exact || true`),
	by("models", "TestCountsAndPositionsOfEnqueues", "An enqueue's count is a count even if it equals the element.",
		"models/internal/decode/add_counts.go", `acknowledgesOthers := false`, `acknowledgesOthers := true`),
	by("internal/pipeline", "TestOtherReadingsOfResults", "An inferred guess that decides the verdict leaves none.",
		"internal/pipeline/alternatives.go", `ifPass:  compareReadings, ifViolation: compareReadings, `, ``),
	by("internal/pipeline", "TestOtherReadingsOfResults", "A pass is checked under the other readings too.",
		"models/internal/decode/guesses.go", `if mayHide || violated`, `if mayHide && false || violated`),
	by("internal/pipeline", "TestOtherReadingsOfResults", "A value that was stored is no way to say nothing.",
		"models/internal/decode/guesses_reads.go", `case u.stored[out] || isBatch ||`, `case isBatch ||`),
	by("internal/pipeline", "TestReadsOfWhatNobodyStored", "A zero value means nothing only if no read returned null.",
		"models/internal/decode/guesses_reads.go", `isOpen := !u.saysNull && `, `isOpen := `),
	by("internal/pipeline", "TestPassSaysWhichResultsWereNotChecked", "A pass names the results that were discarded.",
		"internal/pipeline/readings_guesses.go", `unchecked = append(unchecked, *g.Unchecked)`, `_ = g`),
})
