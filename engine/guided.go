package engine

// This file makes a strategy of the guided search (package guided). That search notices where the values of updates
// reappear in outputs, such as an enqueued value in a dequeue, and guesses an order from this. It can only show a
// pass. It is tried when the general search has paused, and takes turns with it.

import (
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/plan"
	"pinyon/engine/solver/guided"
	"pinyon/engine/spec"
)

// canBeGuided reports whether the guided search applies. It needs one object under one interval order, and access to
// the inputs and outputs (spec.Contents). Plain registers, whose updates all write known values, are left out, because
// the general search has exact rules of the same kind for them.
func (j *job) canBeGuided() bool {
	if !j.Engine.Has(plan.Auto) || spec.ContentsOf(j.Machine) == nil || !j.oneKey() || j.plainRegister() {
		return false
	}
	_, _, isIntervalOrder := j.fast.Intervals()
	return isIntervalOrder
}

func (j *job) needsGuidance() bool { return j.paused != nil && j.canBeGuided() }

// guidedShare returns the states for the first turn. It is generous, because the guided search spends most of it only
// while its order keeps getting longer.
func (j *job) guidedShare() int64 { return 16_000 + 8*int64(j.Rules.View.N) }

const (
	// The guided search pauses once it has spent 1/stallDivisor of its share without getting further. There may well
	// be a violation at that point, which only another strategy can prove.
	stallDivisor = 16
	// A state of the guided search takes about as long as 15 steps of the search in call order. It may waste one for
	// every stepsPerWastedState such steps, which adds less than half to the time that a violation takes.
	stepsPerWastedState = 40
)

// runGuided runs s for one turn, and returns the results of its Run.
func (j *job) runGuided(s *guided.Search) (found bool, ranOut string) {
	if j.callOrder == nil || j.Budget.States == j.allStates {
		return s.Run(j.Budget, j.Budget.States/stallDivisor)
	}
	// The search in call order (callorder.go) waits for its turn. The limit follows the effort that it will need to
	// come as far as s, at its pace so far. So s gets little if both are stuck at one point, and more as it gets ahead.
	reached := int64(len(j.callOrder.deepestTrail)) + 1
	hasPending := slices.Contains(j.Rules.View.Info, true)
	for {
		depth := int64(s.Depth())
		waste := 1 + j.callOrder.steps*max(reached, depth)/reached/stepsPerWastedState
		if hasPending {
			// Pending operations pile up, so the search in call order gets slower as it goes on.
			waste = min(waste, j.Budget.States) * max(reached, depth) / reached
		}
		b := j.Budget.Share(depth + waste)
		if j.allStates == 0 {
			// A search that is ahead and keeps getting further may exceed its share, since the others would only waste
			// their next, longer turns.
			b.States = depth + waste
		}
		found, ranOut = s.Run(b, j.Budget.States/2)
		if ranOut != budget.States || int64(s.Depth()) <= depth {
			return found, ranOut
		}
	}
}

// byGuidedSearch starts the guided search, or continues it where it paused.
func (j *job) byGuidedSearch() (plan.Outcome, error) {
	s := j.guided
	j.guided = nil // a search that the budget interrupts must not be continued
	if s == nil {
		in, out, _ := j.fast.Intervals()
		s = j.newGuided(in, out)
		j.resembles = s.Resembles() // such as "queue"; for advice to the user if the check stays undecided
	}
	found, ranOut := j.runGuided(s)
	if found {
		return plan.Outcome{Part: spec.Part{States: s.States, Witness: s.Farthest()}}, nil
	}
	if ranOut == budget.States {
		j.guided = s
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
