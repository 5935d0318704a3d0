package engine

// This file makes a strategy of the guided search (package guided). That search notices where the values of updates
// reappear in outputs, such as an enqueued value in a dequeue, and guesses an order from this. It can only show a
// pass.

import (
	"pinyon/engine/plan"
	"pinyon/engine/solver/guided"
	"pinyon/engine/spec"
)

// canBeGuided reports whether the guided search applies. It needs one object under one interval order, and access to
// the inputs and outputs (spec.Contents). Plain registers, whose updates all write known values, are left out, because
// the general search has exact rules of the same kind for them.
func (j *job) canBeGuided() bool {
	return spec.ContentsOf(j.Machine) != nil && j.oneKey() && !j.plainRegister() && j.isIntervalOrder()
}

// byGuidedSearch is the strategy "guided".
func (j *job) byGuidedSearch() (plan.Outcome, error) {
	const noStallLimit = 0
	in, out, _ := j.fast.Intervals()
	s := j.newGuided(in, out)
	j.learned.resembles = s.Resembles() // for advice to the user if the check stays undecided
	found, ranOut := s.Run(j.Budget, noStallLimit)
	if found {
		return plan.Outcome{Part: spec.Part{States: s.States, Witness: s.Farthest()}}, nil
	}
	return plan.Outcome{Part: spec.Part{Kind: spec.Unknown, States: s.States, Budget: ranOut}}, nil
}

// newGuided returns a guided search of the subhistory under the interval order in, out.
func (j *job) newGuided(in, out []int64) *guided.Search {
	return guided.New(guided.Problem{
		View:     j.Rules.View,
		In:       in,
		Out:      out,
		Machine:  j.Machine,
		Contents: spec.ContentsOf(j.Machine),
		Budget:   j.Budget,
	})
}
