// Package invariant lets a solver assert the facts on which its verdict rests. The gate tests the evidence of every
// pass, but nothing tests a violation while a check runs, so most assertions guard violations.
//
// Assertions are checked only if an environment variable asks for them. Go's test cache does not notice that variable,
// so add -count=1:
//
//	PINYON_INVARIANTS=1 go test -count=1 ./models/internal/laws
//
// Put a condition that is more than a comparison into a function that returns at once unless assertions are [Enabled],
// so that it costs a normal run nothing but that call. Each solver keeps those in its file invariants.go. A condition
// must have no effect: it must not count work, ask the budget or step the model, because a run with assertions must
// reach the same verdicts by the same way.
package invariant
