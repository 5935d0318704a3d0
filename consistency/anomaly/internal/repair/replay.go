package repair

// This file replays a history whose hints sort its writes, and finds the single changes with which all results fit.
//
// The order of the completed operations is then known, and only the pending writes are open. Package walk fits those
// into the gaps of the log. The first result that does not fit may be wrong, but it may also only show that an earlier
// write was lost or repeated. So each such change is tried, and counts if the replay then reaches the end.

import (
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/solver/walk"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/witness"
)

const (
	// suspectWrites is how many of the last writes before the dead end may have been lost or repeated.
	suspectWrites = 64
	// replayedSteps is how many of the last steps before the dead end a replay takes again, since they may have the wrong
	// pending writes. Most changes fail within as many results after the dead end, so those are replayed first.
	replayedSteps = 1000
	// A replay ends after so many states of the walk without progress. A change that gets past the dead end in the order
	// at hand is worth far more of them than one that needs other pending writes too.
	longPatience, shortPatience = 1000, 16
	// enoughChanges is one more than an explanation lists.
	enoughChanges = 5
)

// change is one fault, which a replay assumes. It alters the step of the operation at.
type change struct {
	kind Kind
	at   int32
	// extra is, for Twice and Failed, the operation of the Machine that takes effect as well. It does so just before at,
	// unless isAfter is set.
	extra   int32
	isAfter bool
}

var noChange = change{at: -1}

// nextWith is Next for a history that has the change c.
func (d *Diagnosis) nextWith(c change, state, op int32) (next []int32) {
	switch {
	case op != c.at:
		return d.Next(state, op)
	case c.kind == WrongResult:
		return d.nextWithAnyResult(state, op)
	case c.kind == Lost && len(d.Next(state, op)) > 0:
		return []int32{state}
	case c.kind == Lost:
		return nil
	}
	first, second := c.extra, op
	if c.isAfter {
		first, second = op, c.extra
	}
	for _, between := range d.Next(state, first) {
		next = algo.AppendNew(next, d.Next(between, second)...)
	}
	return next
}

// withBindingGaps returns rules under which a pending write needs a free position of the log, whatever the oracle says.
// Otherwise pending writes could make up for a fault, and the dead end would come long after it.
func withBindingGaps(rules *order.Rules) *order.Rules {
	bound := *rules
	bound.Logs = algo.Map(rules.Logs, func(log order.Log) order.Log {
		log.OwnPositions = true
		return log
	})
	return &bound
}

// stretch is a part of the history that follows the first steps of the longest order. It is a Machine for its own
// operations, with a change.
type stretch struct {
	d *Diagnosis
	change
	before []int32 // those first steps
	start  int32   // the state after them
	ops    []int32 // sorted
	rules  *order.Rules
	linear []int32
}

// newStretch returns the stretch from shortly before the end of Steps, with at most so many further results.
func (d *Diagnosis) newStretch(results int) *stretch {
	first := max(0, len(d.Steps)-replayedSteps)
	s := &stretch{d: d, start: d.longest.path()[first].state}
	s.before = algo.Map(d.Steps[:first], func(step Step) int32 { return step.Op })
	place := order.Places(s.before, d.view.N)
	isLeft := func(x int32) bool { return place[x] < 0 }
	completed := algo.Filter(d.linear, isLeft)
	completed = completed[:min(len(completed), replayedSteps+results)]
	s.ops = algo.Sorted(slices.Concat(completed, algo.Filter(d.pending, isLeft)))
	s.rules = d.Rules.Slice(s.ops, d.view.Slice(s.ops))
	place = order.Places(s.ops, d.view.N)
	s.linear = algo.Map(completed, func(x int32) int32 { return place[x] })
	return s
}

func (s *stretch) Init(int32) int32     { return s.start }
func (s *stretch) Class(op int32) int32 { return spec.ClassOf(s.d.Machine, s.ops[op]) }

func (s *stretch) Steps(state, op int32) []int32 { return s.d.nextWith(s.change, state, s.ops[op]) }

// Step is never called, since spec.Deterministic uses Steps.
func (s *stretch) Step(int32, int32) (int32, bool) {
	panic("a nondeterministic machine has no single step")
}

// replay returns the longest order that it finds with a change, and whether that has all results of the stretch.
func (s *stretch) replay(c change, patience int64) (ops []int32, reachesEnd bool) {
	s.change = c
	w := walk.New(walk.Problem{Rules: s.rules, Machine: spec.Deterministic(s), Linear: s.linear, EagerReads: true})
	result := walk.Result{Kind: spec.Unknown}
	for reached := -1; result.Kind == spec.Unknown && len(result.Order) > reached; {
		reached = len(result.Order)
		// Each turn returns the whole order, so the turns grow with it.
		result = w.Run(s.d.Share(result.States + patience + int64(reached/64)))
	}
	return algo.Map(result.Order, func(op int32) int32 { return s.ops[op] }), result.Kind == spec.Consistent
}

// replayToDeadEnd replaces the longest order by that of a replay. It returns false if it is stopped.
func (d *Diagnosis) replayToDeadEnd() bool {
	work := d.Work
	s := d.newStretch(d.view.N)
	ops, _ := s.replay(noChange, longPatience)
	d.Work = work // the patience has limited this work
	d.Start = slices.Concat(s.before, ops)
	return d.followStart()
}

// SingleChanges returns the changes with which a replay reaches the end of the history. It needs FollowsHints, and
// Refused must not be empty.
func (d *Diagnosis) SingleChanges() Causes {
	causes := Causes{IsSettled: true}
	stretches := []*stretch{d.newStretch(replayedSteps)}
	if len(stretches[0].before)+len(stretches[0].ops) < d.view.N {
		stretches = append(stretches, d.newStretch(d.view.N))
	}
	var likely, unlikely []suspect
	for _, s := range d.suspects() {
		causes.Tried = algo.AppendNew(causes.Tried, Hypothesis{Kind: s.kind})
		if d.getsPastDeadEnd(s) {
			likely = append(likely, s)
		} else if len(d.pending) > 0 || d.branching != nil { // another order, or another outcome, may still suit it
			unlikely = append(unlikely, s)
		}
	}
	for i, s := range slices.Concat(likely, unlikely) {
		if d.isSpent() || len(causes.Fits) == enoughChanges {
			causes.IsSettled = i >= len(likely)
			break
		}
		patience := int64(longPatience)
		if i >= len(likely) {
			patience = shortPatience
		}
		if slices.ContainsFunc(causes.Fits, s.isToldBy) {
			continue
		}
		if ops := d.orderWith(s.change, stretches, patience); ops != nil {
			causes.Fits = append(causes.Fits, d.fitOf(s, ops))
		}
	}
	return causes
}

// orderWith returns an order with the change c that has all results, or nil if it finds none. The last of the stretches
// must end with the history.
func (d *Diagnosis) orderWith(c change, stretches []*stretch, patience int64) (ops []int32) {
	work := d.Work
	for _, s := range stretches {
		replayed, reachesEnd := s.replay(c, patience)
		if !reachesEnd {
			return nil
		}
		ops = slices.Concat(s.before, replayed)
		patience = longPatience
	}
	// The walk obeys only the clocks of hard order, and knows of no limit on pending writes.
	if witness.Obeys(budget.Budget{}, d.view, slices.Concat(d.Rules.Hard, d.Expiry), ops) != nil {
		return nil
	}
	d.Work = work // few changes succeed, and their work grows with the history
	return ops
}
