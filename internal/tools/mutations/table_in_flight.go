package main

// These rules say which operations the limit of --pending-expires applies to.
var _ = add([]mutation{
	by("internal/pipeline/follow", "TestCallInFlightDoesNotExpire", "A call in flight does not expire in a window.",
		"internal/pipeline/follow/check.go", `if s.isOverdue(w, i) {`, `if true {`),
	by("internal/pipeline/follow", "TestCallInFlightDoesNotExpire", "A call in flight does not expire in a file.",
		"internal/pipeline/follow/whole.go", `o.Unfinished = !f.isComplete`, `o.Unfinished = false`),
	by("consistency/porcupine", "TestLimitAgainstItsDefinition", "A guessed timeout does not expire.",
		"consistency/porcupine/expiry.go", `op.Error = history.StillInFlight`, `op.Error = ""`),
	by("consistency/porcupine", "TestLimitAgainstItsDefinition", "The first try cannot pass what the limit forbids.",
		"consistency/porcupine/check.go", `if m.limits(*p) {`, `if false {`),
})
