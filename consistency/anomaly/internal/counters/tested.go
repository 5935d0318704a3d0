package counters

// This file lets the tests of hypotheses (package causes) choose the story of a built-in model whose results are
// computed, such as a counter. A core ends at the first wrong result, and so cannot show whether an update was lost or
// only missed. The rest of the history can.

import (
	"slices"

	"pinyon/consistency/anomaly/internal/causes"
	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/repair"
	"pinyon/consistency/anomaly/internal/replayed"
	"pinyon/consistency/anomaly/internal/staleness"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/taxonomy"
)

// Tested returns the story of the cause that the whole history suggests, with the short drawing of the core. If no
// cause leads, the story says what is wrong with the result, and leaves the anomaly unnamed. It may be nil.
func Tested(r *replayed.Replay) *story.Story {
	e := r.Explorer
	fits := causes.FittingCauses(e)
	areAll := func(kinds ...repair.Kind) bool {
		return len(fits) > 0 && algo.All(fits, func(f repair.Fit) bool { return slices.Contains(kinds, f.Kind) })
	}
	isLost := areAll(repair.Lost, repair.Race, repair.Rollback)
	for _, fit := range fits {
		blamed := algo.Map(causes.OpsOf(fit, fit.Cases[fit.Example]), func(x int32) int32 { return e.Pool[x] })
		for _, u := range opset.Last(blamed, cores.MaxOps) {
			at := slices.Index(r.Order, u)
			switch {
			case at < 0:
			case areAll(repair.Twice) && r.Fits(r.States[at+1], r.Order[at:]...):
				return r.AppliedTwice(u)
			case isLost && r.MustShow(u) && e.AllowsWithout(e.Core, u):
				return r.Missing(taxonomy.LostUpdate, []int32{u}, u, "missed that update")
			}
		}
	}
	for _, pattern := range []func() *story.Story{r.OldState, r.Failed} {
		if s := pattern(); s != nil {
			return s
		}
	}
	if !isLost {
		if s := oldStateInOtherOrder(r); s != nil {
			return s
		}
	}
	if u := r.MissedUpdate(); u >= 0 && !areAll(repair.Twice) {
		s := r.Missing(taxonomy.Impossible, []int32{u}, u, "missed that update")
		switch {
		case isLost:
			s.Name = taxonomy.LostUpdate
		case areAll(repair.Stale, repair.WrongResult):
			s.Name = taxonomy.StaleRead
			staleness.NameOldRead(s, []story.Link{story.HardLink(e.Scope, u, r.Culprit)})
			s.Advice = append(s.Advice, "Later results are right again, so this does not show that an update was lost.")
		case (len(fits) == 0 || areAll(repair.Lost, repair.Race, repair.Rollback, repair.Stale)) && staysMissing(r, u):
			s.Name = taxonomy.LostUpdate
		}
		return s
	}
	s := r.Repeated()
	if s != nil && !areAll(repair.Twice) {
		s.Name = taxonomy.Impossible
	}
	return s
}

// oldStateInOtherOrder is Replay.OldState for a read that saw concurrent updates in another order than r has them.
func oldStateInOtherOrder(r *replayed.Replay) *story.Story {
	// Sums comes later in the table of patterns. If it can name the anomaly, leave that to it: with dozens of clients, it
	// is ten times as fast as measuring a lag.
	if s := Sums(r.Explorer.Fork()); s != nil && s.Name != taxonomy.Impossible {
		return nil
	}
	other := r.ThroughStateSeen()
	// Among the states of all orders, one may well fit by chance. So other results must show that nothing was lost.
	if other == nil || !endsRight(r) {
		return nil
	}
	return other.OldState()
}

// endsRight reports whether some reads of the culprit's key began after it, and the last few of them fit all updates.
func endsRight(r *replayed.Replay) bool {
	const enough = 32
	e := r.Explorer
	v := e.View
	later := e.Returns(algo.Filter(e.Pool, func(y int32) bool {
		return v.Key[y] == v.Key[r.Culprit] && !e.IsUpdate(y) && e.Completed(y) && v.Call[y] > v.Ret[r.Culprit]
	}))
	return len(later) > 0 && e.CheckBrieflyAt(e.Case.Level, e.Closure(opset.Last(later, enough))).Kind == spec.Consistent
}

// staysMissing reports whether the next few reads beside the culprit, if there are any, lack the update u too. Even
// without the culprit, the history up to them is then a violation with u, and none without it.
func staysMissing(r *replayed.Replay, u int32) bool {
	const enough = 8
	e := r.Explorer
	reads := e.Returns(algo.Filter(e.Pool, func(y int32) bool {
		return y != r.Culprit && e.View.Key[y] == e.View.Key[r.Culprit] && !e.IsUpdate(y) && e.Completed(y)
	}))
	later := algo.Filter(reads, func(y int32) bool { return !e.Precedes(y, r.Culprit) })
	if len(later) == 0 {
		return true
	}
	overlapping := algo.Count(later, func(y int32) bool { return !e.Precedes(r.Culprit, y) })
	final := later[min(len(later), overlapping+enough)-1]
	c := e.Cut(e.Closure(reads[:slices.Index(reads, final)+1]))
	return !opset.Has(c.Ops, r.Culprit) && e.Check(c).Kind == spec.Violation && e.AllowsWithout(c, u)
}
