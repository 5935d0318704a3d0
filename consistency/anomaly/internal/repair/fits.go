package repair

// This file describes the order that a search has found.

import (
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/internal/algo"
	"pinyon/internal/statetext"
	"pinyon/internal/witness"
)

// Fit is a hypothesis that was tested, and fits. It has AnyName only if its cases differ in their names.
type Fit struct {
	Hypothesis
	// Cases has the faults, in the order in which they struck. That at the index Example was the last before the first
	// failure.
	Cases   []Case
	Example int
	// Explained counts the results of the order. Next is the first result that it does not explain, or -1 if there is none.
	Explained int
	Next      int32
	// Control is nil unless the cases have something in common that is unlikely to be chance.
	Control *Control
	// MayBeChance says of a Rollback that any small damage might look like it, because states repeat, or because the
	// changes that it undid amount to one, or to one part of the state.
	MayBeChance bool
	// Seeing and Missing have, for Partly without an Editor, the calls that saw the write, and those that did not.
	Seeing, Missing []string
	// ConfirmedBy is, for the last case of a WrongResult, a later operation whose result suggests that the state was intact, or -1.
	// Without one, the state may have been damaged, and overwritten before anybody else looked.
	ConfirmedBy int32
	// IsRightLater says of a single WrongResult that it would be right a few writes later.
	IsRightLater bool

	// mayHideDamage says of a Stale fit that no faulty call was ever repeated with a fresh result. The write that those
	// calls missed may then never have reached the part of the state that they read.
	mayHideDamage bool
}

// Case is one fault.
type Case struct {
	// Step has the faulty call, and the states around the fault. For Failed, its Op is an index into Problem.Failed.
	// For Partly without an Editor, its After is no state.
	Step
	// Ignored has the changes that a Rollback undoes, or that the call did not see, or not wholly.
	// For Stale, it has only the first, since a long stall would repeat them all for each read. Depth counts them all.
	Ignored []int32
	Depth   int
	// IsMixed says that the call of a Race saw a part of those changes.
	IsMixed bool
	// WroteBack says that the call of a Race had nothing to change in the state that it saw.
	WroteBack bool
	// Following is, for a kind that adds a step, the operation that followed the step.
	Following int32
	// IsBeforeResult says that the added step of Twice came before the step that gave the call's result.
	IsBeforeResult bool

	// needsEarlierState says that the call of a Race has a result which only the earlier state allows.
	needsEarlierState bool
	// restoresAll says that the call wrote back the whole state, and so undid all of Ignored.
	restoresAll bool
}

// victim returns the call whose effect or result has suffered.
func (c Case) victim() int32 {
	if c.WroteBack {
		return c.Ignored[0]
	}
	return c.Op
}

// showsInResult reports whether c needs the earlier state, and has no effect beyond that of the other call.
func (c Case) showsInResult() bool { return c.needsEarlierState && !c.Changes() }

// showsInOwnResults reports whether f is a race, most of whose calls have results that need it.
func (f Fit) showsInOwnResults() bool {
	return 2*algo.Count(f.Cases, func(c Case) bool { return c.needsEarlierState }) > len(f.Cases)
}

// addsNothingTo reports whether f only tells a likelier fit in other words.
func (f Fit) addsNothingTo(likelier Fit) bool {
	blamesSameCalls := slices.EqualFunc(f.Cases, likelier.Cases, func(a, b Case) bool { return a.Op == b.Op })
	switch {
	case f.Hypothesis == likelier.Hypothesis, f.Kind == likelier.Kind && f.Name == AnyName && f.Explained <= likelier.Explained:
		return true
	case likelier.Kind == Race && (f.Kind != Race || f.WritesBack) && f.Kind != Failed &&
		algo.All(f.Cases, likelier.hasEvidentRaceOf):
		return true
	case f.Kind == Rollback, f.WritesBack && len(f.Cases) == 1:
		return likelier.Kind == Lost && slices.Contains(f.Cases[0].Ignored, likelier.Cases[0].Op)
	}
	return f.Kind == WrongResult && likelier.Kind == Lost && blamesSameCalls
}

// onlyLosesWritesOf reports whether f is a race that erases the writes which another fit takes for lost, and whose
// overlaps may be chance.
func (f Fit) onlyLosesWritesOf(lost Fit) bool {
	isErased := func(write Case) bool {
		return slices.ContainsFunc(f.Cases, func(race Case) bool { return slices.Contains(race.Ignored, write.Op) })
	}
	return f.Kind == Race && lost.Kind == Lost && f.Control == nil && len(f.Cases) < manyCases && f.evidentRaces() == 0 &&
		2*algo.Count(lost.Cases, isErased) >= len(lost.Cases)
}

// evidentRaces counts the cases that show in the results of their two calls.
func (f Fit) evidentRaces() int {
	return algo.Count(f.Cases, Case.showsInResult)
}

// hasEvidentRaceOf reports whether the call of c is in a race of f that shows in the results of the two calls. That one
// of them was lost, or answered wrongly, is then just what the race did.
func (f Fit) hasEvidentRaceOf(c Case) bool {
	return slices.ContainsFunc(f.Cases, func(race Case) bool {
		return race.showsInResult() && (c.victim() == race.Op || c.victim() == race.Ignored[0])
	})
}

// fit examines the order that s has kept, and reports whether it shows that the hypothesis fits. An order
// with horizon results has explained all that is asked of it.
func (s *search) fit(horizon int32) (fit Fit, ok bool) {
	d := s.d
	path := s.kept.path()
	fit = Fit{Hypothesis: s.Hypothesis, Explained: int(s.kept.results), Next: -1, ConfirmedBy: -1}
	var ops []int32
	var last *node // with a fault
	isBeforeFailure := true
	for _, n := range path[1:] {
		if n.isFaulty() {
			if isBeforeFailure {
				fit.Example = len(fit.Cases)
			}
			fit.Cases = append(fit.Cases, s.caseAt(path, n))
			last = n
		}
		if n.op != inserted {
			ops = append(ops, n.op)
		}
		isBeforeFailure = isBeforeFailure && n.op != d.Refused[0]
	}
	fit.Name = s.nameOf(fit.Cases[0])
	if slices.ContainsFunc(fit.Cases, func(c Case) bool { return s.nameOf(c) != fit.Name }) {
		fit.Name = AnyName
	}
	fit.Control = s.control(fit, ops)
	steps := algo.Map(path[last.length:], (*node).step) // from the last fault on
	switch {
	case s.Kind == Rollback:
		fit.MayBeChance = d.statesRepeat || algo.All(fit.Cases, d.mayBeChance)
	case isSplit(s.kept.state):
		fit.Seeing, fit.Missing = d.callsBySide(s.kept.state)
		if fit.Seeing == nil || fit.Missing == nil {
			return fit, false
		}
	case s.Kind == Stale:
		fit.mayHideDamage = !d.isEverFreshAgain(path)
	case s.Kind == WrongResult:
		fit.ConfirmedBy = d.confirmation(steps[0], steps[1:min(len(steps), 3*nearSteps)])
	}
	// The search compares a deadline only with the last call, which is not exact if each node has its own clock error.
	if witness.Obeys(budget.Budget{}, d.view, d.Expiry, ops) != nil {
		return fit, false
	}
	if s.kept.results == d.completed {
		return fit, true
	}
	next := d.ready(s.kept)
	if len(next) == 0 { // hard order has a cycle there
		return fit, false
	}
	order.SortBy(next, d.view.Ret)
	fit.Next = next[0]
	return fit, s.kept.results >= horizon || s.endsAtSeparateFailure(fit, steps)
}

// caseAt describes the fault at the node n of a path.
func (s *search) caseAt(path []*node, n *node) Case {
	f := n.fault
	c := Case{Step: n.step(), IsMixed: f.isMixed, WroteBack: f.wroteBack, Following: -1}
	c.Op = f.op
	c.Depth = int(f.depth)
	c.restoresAll = f.wroteBack && n.state == f.since.parent.state
	if s.Kind == Stale {
		c.Ignored = []int32{f.since.op}
	} else if f.since != nil {
		for _, earlier := range path[f.since.length:n.length] {
			if earlier.changes() && earlier.op != inserted {
				c.Ignored = append(c.Ignored, earlier.op)
			}
		}
	}
	if s.Kind.inserts() {
		later := path[n.length:]
		c.Following = later[slices.IndexFunc(later, func(m *node) bool { return m.op != inserted })].op
		c.IsBeforeResult = s.Kind == Twice && slices.ContainsFunc(later[:min(len(later), maxLookBack)], func(m *node) bool {
			return m.op == c.Op && !s.d.view.Info[m.op]
		})
	}
	c.needsEarlierState = s.Kind == Race && !c.WroteBack && s.d.isRefused(n.parent, c.Op)
	return c
}

// isEverFreshAgain reports whether some faulty call of a path is later made again without a fault.
func (d *Diagnosis) isEverFreshAgain(path []*node) bool {
	wasFaulty := map[string]bool{}
	for _, n := range path {
		switch {
		case n.fault == nil || n.changes():
		case n.isFaulty():
			wasFaulty[d.CallText(n.op)] = true
		case wasFaulty[d.CallText(n.op)]:
			return true
		}
	}
	return false
}

// nameOf returns the name of the call that had a fault.
func (s *search) nameOf(c Case) string {
	switch s.Kind {
	case Rollback:
		return AnyName
	case Failed:
		return s.d.Failed[c.Op].Name
	}
	return s.d.nameOf(c.Op)
}

// mayBeChance reports whether the changes that a rollback undid amount to one, or to one part of the state.
func (d *Diagnosis) mayBeChance(c Case) bool {
	isWholeEffect := func(op int32) bool { return slices.Contains(d.Next(c.After, op), c.Before) }
	return len(statetext.Changes(d.Describe(c.Before), d.Describe(c.After))) == 1 || slices.ContainsFunc(c.Ignored, isWholeEffect)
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

// endsAtSeparateFailure reports whether fit.Next seems to have nothing to do with the failures that are explained. steps
// is the order from the last fault on.
func (s *search) endsAtSeparateFailure(fit Fit, steps []Step) bool {
	const severalCases = 3
	d := s.d
	gain := fit.Explained - int(d.longest.results)
	switch distance := len(steps) - gain; {
	case isSplit(s.kept.state): // it leaves each new call a choice, and so goes far by chance
		return false
	case s.Kind == WrongResult: // the state may be damaged in a part that is seldom read
		return d.isRepeated(steps[0].Op, steps[1:]) && len(fit.Cases) < severalCases
	case len(fit.Cases) >= severalCases:
		return true
	case gain < 2*distance: // a fault that took so long to show may take as long to show again
		return false
	}
	// If the later result is right without the last fault, that fault has only moved the failure.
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
