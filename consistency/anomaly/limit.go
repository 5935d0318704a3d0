package anomaly

// This file enforces Case.MaxWork, for callers that want an explanation only if it is cheap. Work is counted in the
// units of reduce.go and not in time, so the same history always gets the same explanation.
//
// An explanation that reaches the limit is discarded. Its core may have been trimmed without the checks of omitted.go,
// and could then mislead. What is told in its place needs no check: where the longest legal order ends.

import (
	"context"
	"slices"

	"pinyon/consistency"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// overLimit reports whether the explanations of c have used up MaxWork.
func (c *Case) overLimit() bool { return c.MaxWork > 0 && c.worked >= c.MaxWork }

// checkWithinLimit is consistency.CheckSubject, but stops at MaxWork with the verdict unknown. o.MaxStates must be set.
func (c *Case) checkWithinLimit(
	ctx context.Context, s *spec.Subject, l consistency.Level, o consistency.Options,
) (*spec.Verdict, error) {
	if c.MaxWork == 0 {
		return consistency.CheckSubject(ctx, s, l, o)
	}
	c.worked += checkWork + s.View.N
	statesLeft := int64(c.MaxWork-c.worked)/stateWork + 1
	if c.overLimit() || statesLeft < int64(s.View.N) { // too few for even one order
		c.worked = c.MaxWork
		return &spec.Verdict{Kind: spec.Unknown}, nil
	}
	o.MaxStates = min(o.MaxStates, statesLeft)
	verdict, err := consistency.CheckSubject(ctx, s, l, o)
	switch {
	case err != nil:
	case verdict.Kind == spec.Unknown:
		c.worked += stateWork * int(o.MaxStates)
	default:
		for i := range verdict.Parts {
			c.worked += stateWork * int(verdict.Parts[i].States)
		}
	}
	return verdict, err
}

// minChecks is about the least number of checks that it takes to find a small core.
const minChecks = 6

// statesPerCheck estimates the states that one check of a core of the part p takes. It repeats the search up to the
// violation. And unless the model tells which updates a result depends on, the core has all the earlier ones.
func (e *explainer) statesPerCheck(p *spec.Part) int64 {
	hasAllUpdates := e.registers == nil && e.elements == nil && e.txns == nil
	if hasAllUpdates && p.Explain != nil && e.proof.Kind == spec.ProofExhausted {
		return max(p.States, int64(len(p.Explain.Prefix)))
	}
	return p.States
}

// tellWithinLimit returns the story of the part p.
func (e *explainer) tellWithinLimit(p *spec.Part) *story {
	c := e.c
	// The patterns know nothing of deadlines, and each of their checks would cost as much as the sweep did.
	if p.Explain != nil && p.Explain.Configurations != nil && e.stuck >= 0 && !p.NeedsNoExpiry {
		return e.withoutPatterns()
	}
	if s := e.alongLog(p); s != nil {
		return s
	}
	// Do not begin what cannot be finished.
	if c.MaxWork == 0 || minChecks*stateWork*e.statesPerCheck(p) < int64(c.MaxWork-c.worked) {
		s := e.tell()
		e.addSupport(s)
		if !c.overLimit() || s.facts != nil {
			return s
		}
	}
	c.worked = c.MaxWork // the search for weaker levels would be as costly
	return e.withoutPatterns()
}

// withoutPatterns returns a story that needs no search for a small core.
func (e *explainer) withoutPatterns() *story {
	if s := e.diagnose(); s != nil {
		return s
	}
	e.core = core{ops: e.pool, seeds: e.suspects(), whole: true}
	if e.stuck >= 0 && e.proof.Kind == spec.ProofExhausted {
		return e.endOfLongestOrder()
	}
	return e.unnamed()
}

// endOfLongestOrder tells only that the engine's longest order cannot be continued with e.stuck. It also draws the
// last updates of that order, since a single operation shows no contradiction.
func (e *explainer) endOfLongestOrder() *story {
	drawn := []int32{e.stuck}
	for _, at := range slices.Backward(e.part.Explain.Prefix) {
		x := position(e.v.Ops, e.c.Subject.View.Ops[at])
		if x >= 0 && x != e.stuck && e.isUpdate(x) && e.v.Key[x] == e.v.Key[e.stuck] && has(e.core.ops, x) {
			drawn = append(drawn, x)
		}
		if len(drawn) > shownChanges {
			break
		}
	}
	s := e.newStory(Impossible, e.stuck, algo.SortedFunc(drawn, e.byCall)...)
	s.conclusion = "No order explains all results. The longest legal order found cannot continue with " +
		s.ref(e.stuck) + "."
	return s
}
