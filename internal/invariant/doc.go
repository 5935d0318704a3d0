// Package invariant lets a solver assert the facts on which its verdict rests. The gate tests the evidence of every
// pass, but nothing tests a violation while a check runs, so most assertions guard violations.
//
// Assertions are checked only in a build with the tag "invariants":
//
//	go test -tags invariants ./models/internal/laws
//
// Put a condition that is more than a comparison into a function that returns at once unless assertions are [Enabled],
// so that the compiler leaves it out of a normal build. Each solver keeps those in its file invariants.go. A condition
// must have no effect: it must not count work, ask the budget or step the model, because the build with the tag must
// reach the same verdicts by the same way.
package invariant
