package anomaly

// This file lets the tests of hypotheses (diagnose.go) choose the story of a built-in model whose results are computed,
// such as a counter. A core ends at the first wrong result, and so cannot show whether an update was lost or only
// missed. The rest of the history can.

import (
	"slices"

	"pinyon/consistency/anomaly/internal/repair"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// tested returns the story of the cause that the whole history suggests, with the short drawing of the core. If no cause
// leads, the story says what is wrong with the result, and leaves the anomaly unnamed. It may be nil.
func (r *replay) tested() *story {
	e := r.e
	fits := e.fittingCauses()
	areAll := func(kinds ...repair.Kind) bool {
		return len(fits) > 0 && algo.All(fits, func(f repair.Fit) bool { return slices.Contains(kinds, f.Kind) })
	}
	isLost := areAll(repair.Lost, repair.Race, repair.Rollback)
	for _, fit := range fits {
		blamed := algo.Map(opsOf(fit, fit.Cases[fit.Example]), func(x int32) int32 { return e.pool[x] })
		for _, u := range last(blamed, MaxOps) {
			at := slices.Index(r.order, u)
			switch {
			case at < 0:
			case areAll(repair.Twice) && r.fits(r.states[at+1], r.order[at:]...):
				return r.appliedTwice(u)
			case isLost && r.mustShow(u) && r.passesWithout(u):
				return r.missing(LostUpdate, []int32{u}, u, "missed that update")
			}
		}
	}
	for _, pattern := range []func() *story{r.oldState, r.failed} {
		if s := pattern(); s != nil {
			return s
		}
	}
	if u := r.missedUpdate(); u >= 0 && !areAll(repair.Twice) {
		s := r.missing(Impossible, []int32{u}, u, "missed that update")
		switch {
		case isLost:
			s.name = LostUpdate
		case areAll(repair.Stale, repair.WrongResult):
			s.name = StaleRead
			s.nameOldRead([]link{e.hardLink(u, r.x)})
			s.advice = append(s.advice, "Later results are right again, so this does not show that an update was lost.")
		case (len(fits) == 0 || areAll(repair.Lost, repair.Race, repair.Rollback, repair.Stale)) && r.staysMissing(u):
			s.name = LostUpdate
		}
		return s
	}
	s := r.repeated()
	if s != nil && !areAll(repair.Twice) {
		s.name = Impossible
	}
	return s
}

// fittingCauses returns the hypotheses that lead after a short search.
func (e *explainer) fittingCauses() (fits []repair.Fit) {
	const workPerOp, mostWork = 500, 100_000
	e.withDiagnosis(min(e.diagnosisWork(), workPerOp*len(e.pool), mostWork), func(d *diagnosis) {
		fits = d.Causes(func(int32, repair.Step) bool { return false }).Fits
	})
	// Any last result may simply be wrong. That is no rival to a cause which says how it came about.
	return slices.DeleteFunc(fits, isUnconfirmed)
}

// staysMissing reports whether the next few reads beside the culprit, if there are any, lack the update u too. Even
// without the culprit, the history up to them is then a violation with u, and none without it.
func (r *replay) staysMissing(u int32) bool {
	const enough = 8
	e := r.e
	reads := e.returns(filter(e.pool, func(y int32) bool {
		return y != r.x && e.v.Key[y] == e.v.Key[r.x] && !e.isUpdate(y) && e.completed(y)
	}))
	later := filter(reads, func(y int32) bool { return !e.precedes(y, r.x) })
	if len(later) == 0 {
		return true
	}
	overlapping := algo.Count(later, func(y int32) bool { return !e.precedes(r.x, y) })
	final := later[min(len(later), overlapping+enough)-1]
	c := e.cut(e.closure(reads[:slices.Index(reads, final)+1]))
	return !has(c.ops, r.x) && e.check(c).Kind == spec.Violation &&
		allowed(e.check(core{ops: without(c.ops, []int32{u}), inFlight: c.inFlight}))
}

// mustShow reports whether u is an update whose effect the culprit had to see.
func (r *replay) mustShow(u int32) bool {
	return r.e.isUpdate(u) && r.e.certain(u) && r.e.precedes(u, r.x)
}

// passesWithout reports whether the core is no violation without one of its operations.
func (r *replay) passesWithout(lost int32) bool {
	e := r.e
	return allowed(e.check(core{ops: without(e.core.ops, []int32{lost}), inFlight: e.core.inFlight}))
}
