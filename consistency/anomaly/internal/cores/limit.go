package cores

// This file enforces Case.MaxWork, for callers that want an explanation only if it is cheap. Work is counted and not
// timed, so the same history always gets the same explanation.
//
// An explanation that reaches the limit is discarded. Its core may have been trimmed without the checks of omitted.go,
// and could then mislead. What is told in its place needs no check: where the longest legal order ends.

import (
	"context"

	"pinyon/consistency"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/engine/budget"
	"pinyon/engine/spec"
)

// CheckWithinLimit is consistency.CheckSubject with a limit on work, and charges that work to c. The verdict is unknown
// if the limit or MaxWork is passed, and also after an error. It always has its Work.
func CheckWithinLimit(
	ctx context.Context, c *scope.Case, s *spec.Subject, l consistency.Level, o consistency.Options, limit int64,
) (*spec.Verdict, error) {
	if c.WorkLeft() < spec.StepWork*int64(s.View.N) { // too little for even one order
		c.Worked = c.MaxWork
		return &spec.Verdict{Kind: spec.Unknown}, nil
	}
	// These checks mostly repeat steps of the verdict and of each other, for which a model program is not asked again.
	// So its steps count like those of any model.
	meter := &budget.Meter{Limit: min(limit, c.WorkLeft()), StepWork: spec.StepWork}
	verdict, err := consistency.CheckSubject(budget.WithMeter(ctx, meter), s, l, o)
	c.Charge(meter.Used())
	// A check that is cut short may fail in its decoding, or pass without having tested everything.
	if meter.Used() > meter.Limit {
		return &spec.Verdict{Kind: spec.Unknown, Work: meter.Used()}, nil
	}
	if err != nil {
		return &spec.Verdict{Kind: spec.Unknown, Work: meter.Used()}, err
	}
	return verdict, nil
}

// minChecks is about the least number of checks that it takes to find a small core.
const minChecks = 6

// CanAffordACore reports whether what is left of Case.MaxWork may suffice to find a small core.
func (e *Explorer) CanAffordACore() bool { return minChecks*e.workPerCheck() < e.Case.WorkLeft() }

// workPerCheck estimates the work of one check of a core. It repeats the search up to the violation. And unless the
// model tells which updates a result depends on, the core has all the earlier ones, so the passes are repeated too.
func (e *Explorer) workPerCheck() int64 {
	hasAllUpdates := e.Registers == nil && e.Elements == nil && e.Txns == nil
	if hasAllUpdates && e.Proof.Kind == spec.ProofExhausted {
		return e.VerdictWork()
	}
	return e.VerdictWork() - easyWork(len(e.Pool))
}
