package strategy

// This file has what the isolation checker adds for start timestamps (question/starts.go).

import (
	"slices"

	"pinyon/engine/plan"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/taxonomy"
)

// withStarts decides p again if the commit order of its pass o does not fit the start timestamps.
func (c *checker) withStarts(p txn.Problem, o plan.Outcome) plan.Outcome {
	if !c.question.CanDecideStarts(p) {
		return o
	}
	starts := c.rules.Starts()
	isTwin := func(x int32) bool { return int(x) >= c.view.N }
	// A violation with a twin for each transaction names fewer of them, so that is tried first.
	for _, shareTwins := range []bool{false, true} {
		if o.Kind != spec.Consistent || p.ConfirmStarts(o.Witness, starts) {
			break
		}
		withTwins, twinOf := p.WithStarts(starts, shareTwins)
		states := o.States
		o = c.outcomeOfIsolationChecker(withTwins.Decide(!c.opts.Mute))
		o.States += states
		o.Witness = slices.DeleteFunc(o.Witness, isTwin)
		if o.Kind == spec.Violation {
			o.Proof = proofOfWrongSnapshots(o.Proof.Ops, twinOf, c.view.N)
		}
	}
	return o
}

// proofOfWrongSnapshots returns the proof of a violation among ops, in which those from n on are twins.
func proofOfWrongSnapshots(ops []int32, twinOf [][]int32, n int) *spec.Proof {
	finding := &spec.Finding{Name: taxonomy.HintsAgainstValue, Text: "what was read does not fit the start timestamps"}
	proof := &spec.Proof{Kind: spec.ProofExhausted, Finding: finding}
	for _, x := range ops {
		if int(x) < n {
			proof.Ops = append(proof.Ops, x)
		} else {
			proof.Starters = append(proof.Starters, twinOf[int(x)-n]...)
		}
	}
	proof.Ops = algo.SortedSet(slices.Concat(proof.Ops, proof.Starters))
	return proof
}
