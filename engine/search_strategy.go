package engine

// This file makes a strategy of the general search (search.go). It decides when the search pauses so that other
// strategies get a turn, resumes it, and turns its Result into an outcome that can explain a violation.

import (
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/plan"
	"pinyon/engine/solver/paths"
	"pinyon/engine/spec"
)

// statesBeforeStalePath is the number of states after which the search pauses for the fast path stale-register
// (paths.Stale), which is for a register whose reads may return any of its last k values. That path decides more
// histories than the search does, but the search explains a violation better.
const statesBeforeStalePath = 2000

// searchShare returns the number of states after which the search first pauses, or 0 if no later strategy can help.
func (j *job) searchShare() int64 {
	if stale, _ := paths.Stale.Applies(&j.fast); stale && j.Engine.Has(plan.Auto) {
		return statesBeforeStalePath
	}
	// The strategies that may help are: the other searches, with which this one takes turns on a custom model
	// (turns.go); windows, which check only the operations near the point where it is stuck (window.go); and the
	// guided search, which guesses an order from the outputs (guided.go).
	v := j.Rules.View
	switch {
	case j.takesTurns() && !j.hasWindows() && slices.Contains(v.Info, true):
		// With pending operations, the rules of this search often beat the search in call order (callorder.go). So
		// it gets half of that search's share, which is more than the next case gives.
		return j.callOrderShare() / 2
	case j.takesTurns() || j.hasWindows() || j.canBeGuided() || j.mayAssumeLimits(),
		j.Engine.Has(plan.Auto) && j.mayCountMissedWrites():
		return j.firstShare() // a few states for each operation
	}
	return 0
}

// problem returns the subhistory as the general search takes it.
func (j *job) problem() Problem {
	return Problem{View: j.Rules.View, Graph: j.graph(), Soft: j.Rules.Soft, Machine: j.Machine, Eager: j.Eager}
}

// bySearch starts the general search, or continues it where it paused.
func (j *job) bySearch() (plan.Outcome, error) {
	// A Watcher remembers the placed operations, and other strategies may have used it during the pause. Such a search
	// must start again. Its states (memo.seen) still count.
	if s := j.paused; s != nil && s.watcher != nil {
		j.discardedStates += s.memo.seen
		j.paused = nil
	}
	// Where the searches of a custom model take turns, the share of states is also the number of steps of the
	// model after which the search pauses.
	var maxSteps int64
	if j.takesTurns() && !j.hasWindows() {
		maxSteps = j.maxSteps()
		if j.paused != nil && j.callOrder != nil && len(j.paused.result.Deepest) <= len(j.callOrder.deepestTrail) {
			// Its rules have not taken it farther than the search in call order, whose steps cost less.
			maxSteps /= 2
		}
	}
	o := j.startOrResume(&j.paused, j.problem, maxSteps)
	o.States += j.discardedStates
	return o, nil
}

// startOrResume continues the search *paused, or starts a search of problem() if that is nil. If the search runs out of
// states, or exceeds maxSteps steps of the model (0: no limit), it is stored in *paused.
func (j *job) startOrResume(paused **search, problem func() Problem, maxSteps int64) plan.Outcome {
	s := *paused
	*paused = nil
	var res Result
	if s != nil {
		s.maxSteps = maxSteps
		res = s.resume(j.Budget)
	} else {
		s = newSearch(problem(), j.Budget)
		s.maxSteps = maxSteps
		res = s.run()
	}
	if res.Budget == budget.States {
		*paused = s
	}
	p := s.Problem // a copy, so that the closure does not keep the search's memory alive
	return j.outcome(res, func() *spec.Explanation { return explainFromLongestOrder(p, res, j.Task) })
}

// outcome turns the result of a search into an outcome. The caller may later call explain, if it is a violation.
func (j *job) outcome(res Result, explain func() *spec.Explanation) plan.Outcome {
	o := plan.Outcome{Part: spec.Part{
		Kind:    res.Kind,
		States:  res.States,
		Budget:  res.Budget,
		Witness: res.Witness,
		Placed:  len(res.Deepest), // Deepest is the longest legal order that was found
	}}
	if res.Kind == spec.Violation {
		o.Proof = &spec.Proof{Kind: spec.ProofExhausted} // all orders were tried
		// Later lets the caller explain the violation. Searched says that the explanation shows the longest legal
		// order, and Stuck names the operation that could not follow it.
		o.Later = plan.Later{Explain: explain, Searched: true}
	}
	if res.Kind != spec.Consistent {
		if x := res.stuckOperation(j.Rules.View); x >= 0 {
			o.Later.Stuck = []int32{x}
		}
	}
	return o
}

// maxStatesToExplain is the number of states up to which a violation is searched again for a better explanation.
const maxStatesToExplain = 200_000

// explainFromLongestOrder explains a violation by a long legal order, and why no operation can follow it.
//
// On a register, rule 5 (pins) stops the search as soon as a later read can no longer get its value, which may be far
// from that read. A search without the rule gets as far as the read, and so explains better. It may take as many
// states as the search that decided, and a few for each operation. If it does not finish, its order is used only if it
// is longer.
func explainFromLongestOrder(p Problem, res Result, t Task) *spec.Explanation {
	// The focus is the operation that the reader is told to look at; -1 lets Explain choose. After an unfinished
	// search, Explain might choose one long before a read that no write explains (Hopeless).
	focus := t.Focus
	if focus < 0 {
		focus = res.Hopeless
	}
	unpruned := p
	unpruned.NoPins = true // turns rule 5 off
	b := t.Budget
	b.States = res.States + 1_000 + min(2*int64(p.View.N), maxStatesToExplain)
	if spec.CapabilitiesOf(p.Machine).Tokens != nil && res.States <= maxStatesToExplain {
		again := Search(unpruned, b)
		if again.Kind == spec.Violation {
			return Explain(unpruned, again, t.Focus)
		}
		if again.Kind == spec.Unknown && len(again.Deepest) > len(res.Deepest) {
			return Explain(unpruned, again, focus)
		}
	}
	return Explain(p, res, focus)
}

// stuckOperation returns the operation at which a search without a linearization stopped, or -1. That is a read which
// no write explains, or else the first to return of the completed operations that its longest order lacks.
func (r *Result) stuckOperation(v *history.View) int32 {
	if r.Hopeless >= 0 {
		return r.Hopeless
	}
	placed := make([]bool, v.N)
	for _, x := range r.Deepest {
		placed[x] = true
	}
	stuck := int32(-1)
	for x := range int32(v.N) {
		if !placed[x] && !v.Info[x] && (stuck < 0 || v.Ret[x] < v.Ret[stuck]) {
			stuck = x
		}
	}
	return stuck
}
