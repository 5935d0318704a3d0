package cores

// This file enforces Case.MaxWork, for callers that want an explanation only if it is cheap. Work is counted in the
// units of work.go and not in time, so the same history always gets the same explanation.
//
// An explanation that reaches the limit is discarded. Its core may have been trimmed without the checks of omitted.go,
// and could then mislead. What is told in its place needs no check: where the longest legal order ends.

import (
	"context"

	"pinyon/consistency"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/engine/spec"
)

// CheckWithinLimit is consistency.CheckSubject, but stops at MaxWork with the verdict unknown. o.MaxStates must be set.
func CheckWithinLimit(
	ctx context.Context, c *scope.Case, s *spec.Subject, l consistency.Level, o consistency.Options,
) (*spec.Verdict, error) {
	if c.MaxWork == 0 {
		return consistency.CheckSubject(ctx, s, l, o)
	}
	c.Worked += CheckWork + s.View.N
	statesLeft := int64(c.MaxWork-c.Worked)/StateWork + 1
	if c.OverLimit() || statesLeft < int64(s.View.N) { // too few for even one order
		c.Worked = c.MaxWork
		return &spec.Verdict{Kind: spec.Unknown}, nil
	}
	o.MaxStates = min(o.MaxStates, statesLeft)
	verdict, err := consistency.CheckSubject(ctx, s, l, o)
	switch {
	case err != nil:
	case verdict.Kind == spec.Unknown:
		c.Worked += StateWork * int(o.MaxStates)
	default:
		for i := range verdict.Parts {
			c.Worked += StateWork * int(verdict.Parts[i].States)
		}
	}
	return verdict, err
}

// minChecks is about the least number of checks that it takes to find a small core.
const minChecks = 6

// CanAffordACore reports whether what is left of Case.MaxWork may suffice to find a small core.
func (e *Explorer) CanAffordACore() bool {
	c := e.Case
	return c.MaxWork == 0 || minChecks*StateWork*e.statesPerCheck(e.Part) < int64(c.MaxWork-c.Worked)
}

// statesPerCheck estimates the states that one check of a core of the part p takes. It repeats the search up to the
// violation. And unless the model tells which updates a result depends on, the core has all the earlier ones.
func (e *Explorer) statesPerCheck(p *spec.Part) int64 {
	hasAllUpdates := e.Registers == nil && e.Elements == nil && e.Txns == nil
	if hasAllUpdates && p.Explain != nil && e.Proof.Kind == spec.ProofExhausted {
		return max(p.States, int64(len(p.Explain.Prefix)))
	}
	return p.States
}
