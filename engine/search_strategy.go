package engine

// This file makes a strategy of the general search (search.go), and turns its Result into an outcome that can explain
// a violation.

import (
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
)

// problem returns the subhistory as the general search takes it.
func (j *job) problem() Problem {
	return Problem{View: j.Rules.View, Graph: j.graph(), Soft: j.Rules.Soft, Machine: j.Machine, Eager: j.Eager}
}

// bySearch is the strategy "search".
func (j *job) bySearch() (plan.Outcome, error) {
	if j.can.Recent != nil && j.Rules.View.N > mostStale {
		j.Budget.EndTurn() // states that list old versions seldom merge, so it is slow even where it gets ahead
	}
	return j.search(j.problem()), nil
}

// search runs the general search on p, which has the operations of the subhistory.
func (j *job) search(p Problem) plan.Outcome {
	s := newSearch(p, j.Budget)
	s.longestOrder = &j.learned.longestOrder
	res := s.run()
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
	place := order.Places(r.Deepest, v.N)
	stuck := int32(-1)
	for x := range int32(v.N) {
		if place[x] < 0 && !v.Info[x] && (stuck < 0 || v.Ret[x] < v.Ret[stuck]) {
			stuck = x
		}
	}
	return stuck
}
