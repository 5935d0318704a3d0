package main

// This file has the mutations for the rules of the guided search, which guesses an order for a custom model from
// the values in its outputs, and of recognizing that a custom model behaves like a queue, counter, log or set.
// doc.go explains the columns of a row.

func init() {
	const choices, collections = "engine/solver/guided/choices.go", "models/internal/yamlmodel/collections.go"
	add([]mutation{
		by("engine", "TestGuidedAgainstReference", "A guess places only what was called before the first return.", choices, ` && s.In[x] <= s.Out[due]`, ``),
		by("engine", "TestGuidedGoesNearlyStraight", "A queue's elements are added in the order of their removal.", choices, `return s.In[reader]`, `return s.Out[x]`),
		by("engine", "TestGuidedFollowsStoredValues", "A value may be stored in another form than the input has.", "engine/solver/guided/stored.go", `if scores[i] > toBeat {`, `if false {`),
		by("engine/solver/guided", "TestDroppedStatesComeBack", "A dropped state is computed again by the steps that led to it.",
			"engine/solver/guided/states.go", `number = next`, `_ = next`),
		by("engine", "TestCallOrderMemo", "Call order: the first key of a state is compared in full.", "engine/callorder_memo.go", `if m.hasAt(uint32(m.firstKeys[state]), key) {`, `if true {`),
		by("engine", "TestWrongLike", "A claim is tested before a violation is reported.", "engine/like.go", `reliesOnClaim := o.Kind == spec.Violation &&`, `reliesOnClaim := false &&`),
		by("engine", "TestLikeAgainstReference", "A pending removal may have taken an element.", "engine/spec/like.go", `Access{Kind: AccessUnknown}`, `Access{Kind: AccessEmpty}`),
		by("models/internal/yamlmodel", "TestCountersFromFiles", "An operation with a condition does not count.", "models/internal/yamlmodel/counter.go", `c.when == nil && (c.next == nil || c.next.isStatePlusOffset())`, `c.next == nil || c.next.isStatePlusOffset()`),
		by("models/internal/yamlmodel", "TestCountersFromFiles", "An output tells the state less its own amount.", "models/internal/yamlmodel/counter.go", `decode.Difference(out.v, offset)`, `decode.Difference(out.v, decode.Difference(offset, offset))`),
		by("models/internal/yamlmodel", "TestLogsFromFiles", "An append that depends on the state is not that of a log.", collections, `return c.when == nil && c.next != nil && c.next.op == opAppend && c.next.l.op == opState &&`, `return c.when == nil && c.next != nil && c.next.op == opAppend &&`),
		by("models/internal/yamlmodel", "TestSetsFromFiles", "An operation on two members is not about one.", collections, `err == nil && v == member`, `err == nil`),
		by("models/internal/yamlmodel", "TestSetsHaveNoOrder", "A set may be listed in any order.", "models/internal/yamlmodel/model.go", `sortedList(r.Out)`, `r.Out`),
	})
}
