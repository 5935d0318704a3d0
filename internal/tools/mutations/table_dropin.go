package main

// This file has the mutations for the rules of the drop-in, which is Pinyon behind the API of the checker
// Porcupine, and of speculative steps: those that try a model in states which the history may never reach. doc.go
// explains the columns of a row.

func init() {
	const dropIn, check = "consistency/porcupine", "consistency/porcupine/check.go"
	add([]mutation{
		by(dropIn, "TestSpeculativePanicEndsOnlyItsAttempt", "A panic in a speculative step only ends that attempt.",
			"engine/spec/speculate.go", `if !fromModel {`, `if fromModel {`),
		by("consistency", "TestPanicOutsideHardOrderEndsOnlyItsStrategy", "A panic in a guessed order only ends the guess.",
			"engine/plan/strategy.go", `return s.Guesses || s.Proves == Violation`, `return s.Proves == Violation`),
		by(dropIn, "TestPanicDoesNotProveAGuess", "A proof that a panic cut short proves nothing.",
			"engine/infer.go", `proved = f.stepsAsGuessed(b)`, `proved = true; proved = f.stepsAsGuessed(b)`),
		by(dropIn, "TestPanicThatPorcupineNeverMeets", "Drop-in: after a panic, Porcupine's search has the last word.",
			check, `return p.decideInCallOrder(b, m, err)`, `return err`),
		by(dropIn, "TestLongestOrderGoesPastTheViolation", "Drop-in: the search for the longest order outlasts the verdict.",
			check, `ctx, timeout, maxStepsForLongestOrder)`, `ctx, timeout, 1)`),
	})
}
