package allowance

import (
	"context"

	"pinyon/engine/budget"
	"pinyon/engine/spec"
)

// Effort says how much of an Allowance one check is worth.
type Effort uint8

const (
	// Brief is enough for a search that seldom backtracks. It suits advice.
	Brief Effort = iota
	// Glance is less, for a check that is one of a dozen.
	Glance
	// Peek is less again, for such a check of which only a pass is of use. That needs far less than a refutation.
	Peek
	// Guided is like Brief, for a check that passes by following the hints, or is not worth finishing.
	Guided
	// Fair is for a check on which a warning depends. It gets as much as leaves something for the next.
	Fair
	// Decisive is for the first turn of a check that can change the exit status. Its states are limited, so that the
	// next such check gets a turn too. None is begun once such checks have taken many times the Allowance.
	Decisive
	// Whole is for a check without which there is no verdict. Only the user's budget limits it.
	Whole
)

// IsMetered reports whether a check of this effort ends when its share of the allowance is spent. Such a check must have
// only one worker, or it would not always end at the same point.
func (e Effort) IsMetered() bool { return e != Decisive && e != Whole }

const (
	leastWork      = 6_000_000 // under a second, with room for work that is counted too low
	timesOfVerdict = 3
	overdraft      = 30 // in whole allowances
	// setupWork is what any check does for each operation, apart from the steps.
	setupWork = 20
	// readingWork is what only the first check does for each operation.
	readingWork = 50
)

// Allowance is the work that is left for further checks of a history. The zero value has about a second. A copy goes on
// by itself.
type Allowance struct {
	spent int64
	// overdrawn is the work of the Decisive checks.
	overdrawn int64
	// The work of the verdict, and the states of the attempts that reached it.
	verdictWork, verdictStates int64
}

// After returns the allowance that follows the verdict v on s.
func After(s *spec.Subject, v *spec.Verdict) Allowance {
	a := Allowance{verdictWork: workOf(s, v)}
	for i := range v.Parts {
		a.verdictStates += v.Parts[i].States
	}
	return a
}

// Settle counts the Decisive checks so far as a part of the verdict, which could not be given without them.
func (a *Allowance) Settle() {
	a.verdictWork += a.overdrawn
	a.overdrawn = 0
}

// Check makes one check with the context and the limit that it is given. maxStates is 0 if there is no limit.
type Check func(ctx context.Context, maxStates int64) (*spec.Verdict, error)

// Run makes a check of s, or of a history like it, and charges its work. If too little is left, the verdict is unknown,
// and has no parts.
func (a *Allowance) Run(ctx context.Context, s *spec.Subject, effort Effort, check Check) (*spec.Verdict, error) {
	setup := setupWork * int64(s.View.N)
	verdictWork := readingWork*int64(s.View.N) + max(a.verdictWork, workOf(s, nil))
	total := max(leastWork, timesOfVerdict*verdictWork)
	left := total - a.spent - setup
	switch {
	case effort == Decisive && a.overdrawn > overdraft*total, effort.IsMetered() && left <= 0:
		return &spec.Verdict{Kind: spec.Unknown}, nil
	case !effort.IsMetered():
		v, err := check(ctx, a.maxStates(s, effort))
		a.overdrawn += workOf(s, v)
		return v, err
	}
	meter := &budget.Meter{Limit: left / 2, StepWork: s.StepWork()}
	switch effort {
	case Fair:
		meter.Limit = left * 3 / 4
	case Glance:
		meter.Limit = left / 3
	case Peek:
		meter.Limit = min(left/3, leastWork/16+workOf(s, nil))
	case Guided:
		meter.Limit = min(meter.Limit, max(leastWork/4, workOf(s, nil)*3/2))
	}
	v, err := check(budget.WithMeter(ctx, meter), a.maxStates(s, effort))
	a.spent += setup + meter.Used()
	// A check that is cut short may fail in its decoding, or pass without having tested everything.
	if meter.Used() > meter.Limit && (err != nil || v.Kind == spec.Consistent) {
		return &spec.Verdict{Kind: spec.Unknown}, nil
	}
	return v, err
}

// maxStates returns the states after which a check is not worth going on with, or 0 if there is no such limit.
func (a *Allowance) maxStates(s *spec.Subject, effort Effort) int64 {
	ops := int64(s.View.N)
	switch effort {
	case Glance, Peek:
		return 2000 + 2*ops
	case Brief, Guided:
		return 20_000 + 4*ops + a.verdictStates
	case Whole:
		return 0
	}
	return 200_000 + 100*ops + 4*a.verdictStates
}

// workOf returns the work of a check of s whose verdict is v, or if v is nil, of one that needs no search. The Meter
// does not count the setup, nor the fast paths that take no steps of the model.
func workOf(s *spec.Subject, v *spec.Verdict) int64 {
	ops := int64(s.View.N)
	work := 2 * ops * s.StepWork() // to find an order, and to test it
	if v != nil {
		work = max(work, v.Work)
	}
	return setupWork*ops + work
}
