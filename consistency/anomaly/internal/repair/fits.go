package repair

// This file decides which repairs fit. Counts and balances repeat, so many repairs get past the first refused result by
// chance. Those soon meet another, which is why a repair must go on much further.

import (
	"cmp"
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/internal/algo"
	"pinyon/internal/statetext"
	"pinyon/internal/witness"
)

// Fit is a repair that was tested, and fits.
type Fit struct {
	Repair
	// Gain is how many more results it explains than the longest order does.
	Gain int
	// Next is the first result that the test did not explain, or -1 if it explained all.
	Next int32
	// Before is, for a kind that adds a step, the operation that followed the step.
	Before int32
	// Undone has the changes that a Rollback takes back. MayBeChance says that any small damage might look like
	// it, because states repeat, or because those changes amount to one, or to one part of the state.
	Undone      []int32
	MayBeChance bool
	// Seeing and Missing have, for Partly, the calls that saw the write, and those that did not.
	Seeing, Missing []string
	// ConfirmedBy is, for WrongResult, a later operation whose result suggests that the state was intact, or -1.
	// Without one, the state may have been damaged, and overwritten before anybody else looked.
	ConfirmedBy int32
}

const (
	// minGain is how many results must lie between two failures, for the second to count as much later.
	minGain = 40
	// sameFailure is by how many results two orders may differ that end at the same failure.
	sameFailure = 8
)

// bestFits returns the repairs that come farthest, if they fit.
func (d *Diagnosis) bestFits(searches []*search) (fits []Fit) {
	farthest := d.end().results
	for _, s := range searches {
		// If an order gets further without its repair, the failure is not where the longest order ends.
		if s.gain() > 0 && !d.nodes[s.best].isRepaired {
			return nil
		}
		if s.Kind != Partly || s.reach() == d.completed {
			farthest = max(farthest, s.reach())
		}
	}
	algo.SortStableFunc(searches, func(a, b *search) int { return cmp.Compare(a.Kind, b.Kind) })
	for _, s := range searches {
		isAhead := s.reach() == d.completed || farthest < d.completed && s.reach()+sameFailure >= farthest
		// The work may have run out while this search was still making progress.
		isUnrefuted := s.gain() >= enoughForNow && s.mayGoOn() && s.stalled < patienceBefore
		if !isAhead && !isUnrefuted || s.reach() < d.completed && s.gain() < minGain {
			continue
		}
		if fit, ok := s.fit(); ok && !slices.ContainsFunc(fits, fit.addsNothingTo) {
			fits = append(fits, fit)
		}
	}
	return fits
}

// addsNothingTo reports whether f only tells the plainer repair in other words.
func (f Fit) addsNothingTo(plainer Fit) bool {
	if f.Gain > plainer.Gain+sameFailure {
		return false
	}
	switch f.Kind {
	case Retried:
		return plainer.Kind == Twice && plainer.Op == f.Op
	case Rollback:
		return plainer.Kind == Rollback || plainer.Kind == Lost && slices.Contains(f.Undone, plainer.Op)
	case WrongResult:
		return plainer.Kind == Lost && plainer.Op == f.Op
	case Partly:
		return plainer.Kind != Partly
	}
	return false
}

// fit examines the best order of s, and reports whether it shows that the repair fits.
func (s *search) fit() (fit Fit, ok bool) {
	d := s.d
	steps := d.stepsOf(d.pathTo(s.best))
	at := slices.IndexFunc(steps, func(step Step) bool { return s.repairs(step.Op) })
	fit = Fit{Repair: s.Repair, Gain: s.gain(), Next: -1, Before: -1, ConfirmedBy: -1}
	if s.Kind.inserts() {
		fit.Before = steps[at+1].Op
	}
	switch s.Kind {
	case Rollback:
		first := slices.IndexFunc(steps, func(step Step) bool { return step.Op == s.Op })
		for _, step := range steps[first:at] {
			if step.Changes() {
				fit.Undone = append(fit.Undone, step.Op)
			}
		}
		isWholeEffect := func(op int32) bool { return slices.Contains(d.Next(steps[at].After, op), steps[at].Before) }
		parts := statetext.Changes(d.Describe(steps[at].Before), d.Describe(steps[at].After))
		fit.MayBeChance = len(parts) == 1 || d.statesRepeat() || slices.ContainsFunc(fit.Undone, isWholeEffect)
	case Partly:
		fit.Seeing, fit.Missing = d.callsBySide(d.nodes[s.best].state)
		if fit.Seeing == nil || fit.Missing == nil {
			return fit, false
		}
	case WrongResult:
		fit.ConfirmedBy = d.confirmation(steps[at], steps[at+1:min(len(steps), at+enoughForNow)])
	}
	// The search compares a deadline only with the last call, which is not exact if each node has its own clock error.
	ops := algo.Map(steps, func(step Step) int32 { return step.Op })
	ops = slices.DeleteFunc(ops, func(op int32) bool { return op == inserted })
	if witness.Obeys(budget.Budget{}, d.view, d.Expiry, ops) != nil {
		return fit, false
	}
	if s.reach() == d.completed {
		return fit, true
	}
	next := d.ready(s.best)
	if len(next) == 0 { // hard order has a cycle there
		return fit, false
	}
	order.SortBy(next, d.view.Ret)
	fit.Next = next[0]
	return fit, s.endsAtSeparateFailure(fit, steps[at:])
}

// confirmation returns Fit.ConfirmedBy for the step with the wrong result. If that step changed the state, it is the
// first of the later ones that needs the change. Otherwise it is the next answer to the same call, provided that no
// write has changed what that answer must be.
func (d *Diagnosis) confirmation(wrong Step, later []Step) int32 {
	state := wrong.Before
	for i, step := range later {
		switch {
		case wrong.Changes():
			next := d.Next(state, step.Op)
			if len(next) == 0 {
				return step.Op
			}
			state = next[0]
		case !d.view.Info[step.Op] && d.CallText(step.Op) == d.CallText(wrong.Op):
			if slices.ContainsFunc(later[:i], func(s Step) bool { return len(d.Next(s.Before, step.Op)) == 0 }) {
				return -1
			}
			return step.Op
		case !step.Changes() && !d.isRead(step.Op) && d.IsWrite(step.Op): // it may have restored what the store had lost
			return -1
		}
	}
	return -1
}

// isRepeated reports whether the call of x is answered several times in the first of the steps.
func (d *Diagnosis) isRepeated(x int32, steps []Step) bool {
	const several = 2
	call := d.CallText(x)
	return several <= algo.Count(steps[:min(len(steps), maxLookBack)], func(step Step) bool {
		return !d.view.Info[step.Op] && d.view.F[step.Op] == d.view.F[x] && d.CallText(step.Op) == call
	})
}

// endsAtSeparateFailure reports whether fit.Next seems to have nothing to do with the first failure. steps is the
// order from the repair on.
func (s *search) endsAtSeparateFailure(fit Fit, steps []Step) bool {
	d := s.d
	switch distance := len(steps) - fit.Gain; {
	case fit.Gain < 2*distance: // a fault that took so long to show may take as long to show again
		return false
	case fit.Gain >= enoughForNow && s.stalled < patienceBefore: // only the work has run out
		return true
	case s.Kind == Partly: // it leaves each new call a choice, and so goes far by chance
		return false
	case s.Kind == WrongResult: // the state may be damaged in a part that is seldom read
		return d.isRepeated(s.Op, steps[1:])
	}
	// If the later result is right without the repair, the repair has only moved the failure.
	state := steps[0].Before
	for _, step := range steps {
		if step.Op == inserted || d.isRead(step.Op) {
			continue
		}
		next := d.Next(state, step.Op)
		if len(next) == 0 {
			next = d.nextWithAnyResult(state, step.Op)
		}
		state = next[0]
	}
	return len(d.Next(state, fit.Next)) == 0
}
