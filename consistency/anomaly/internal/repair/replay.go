package repair

// This file replays a history whose hints sort its writes, and finds the single changes with which all results fit.
//
// The order of the completed operations is then known, and only the pending writes are open. Package walk fits those
// into the gaps of the log. The first result that does not fit may be wrong, but it may also only show that an earlier
// write was lost or repeated. So each such change is tried, and counts if the replay then reaches the end.

import (
	"slices"

	"pinyon/consistency/anomaly/internal/opset"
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

// Replay is the work on a Problem whose hints sort the completed writes.
type Replay struct {
	*Diagnosis
	linear []int32 // the completed operations, in some order that obeys hard order
}

// NewReplay returns a Replay that has taken no step yet.
func NewReplay(p Problem) *Replay {
	p.Rules = withBindingGaps(p.Rules)
	// The engine may have placed pending writes without regard to the gaps.
	if first := slices.IndexFunc(p.Start, func(x int32) bool { return p.Rules.View.Info[x] }); first >= 0 {
		p.Start = p.Start[:first]
	}
	return &Replay{Diagnosis: newDiagnosis(p)}
}

// ToDeadEnd finds the longest order, which ends before the first result that does not fit. It returns false if it is
// stopped first, or if hard order has a cycle.
func (r *Replay) ToDeadEnd() bool {
	graph := r.newGraph()
	if graph == nil {
		return false
	}
	var isAcyclic bool
	if r.linear, isAcyclic = graph.Linear(); !isAcyclic {
		return false
	}
	r.sortLinearByHints()
	if !r.begin(graph) {
		return false
	}
	work := r.Work
	s := r.stretchAtDeadEnd(r.view.N)
	ops, verdict := s.replay(noChange, longPatience)
	r.IsExhaustive = verdict == spec.Violation
	r.Work = work // the patience has limited this work
	r.Start = slices.Concat(s.before, ops)
	if !r.followStart() {
		return false
	}
	r.earnWorkForSteps()
	r.findRefused()
	return true
}

// change is one fault, which a replay assumes. It alters the step of the operation at.
type change struct {
	kind Kind
	at   int32
	// extra is, for Twice and Failed, the operation of the Machine that takes effect as well. It does so just before at,
	// unless isAfter is set.
	extra   int32
	isAfter bool
	// isWrong marks further operations, whose results are known to be wrong. They take effect all the same.
	isWrong map[int32]bool
}

var noChange = change{at: -1}

// nextWith is Next for a history that has the change c.
func (d *Diagnosis) nextWith(c change, state, op int32) (next []int32) {
	switch {
	case c.isWrong[op]:
		return []int32{d.afterWrongResult(state, op)}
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

// sortLinearByHints puts each write before the reads of its position, if hard order allows that. It need not demand it,
// since a write that changes nothing may keep the position of an earlier one.
func (r *Replay) sortLinearByHints() {
	if hints := walk.SortingClock(r.Rules); hints != nil {
		sorted := slices.Clone(r.linear)
		order.SortBy(sorted, hints.In)
		if witness.Obeys(budget.Budget{}, r.view, r.Rules.Hard, sorted) == nil {
			r.linear = sorted
		}
	}
}

// stretch is a part of the history that follows some steps. It is a Machine for its own operations, with a change.
type stretch struct {
	d *Diagnosis
	change
	before []int32 // those steps, if they are the first of the longest order
	start  int32   // the state after them
	ops    []int32 // sorted
	rules  *order.Rules
	linear []int32
}

// newStretch returns the stretch of these operations. The completed ones must be in an order that obeys hard order.
func (d *Diagnosis) newStretch(start int32, completed, pending []int32) *stretch {
	s := &stretch{d: d, start: start, ops: algo.Sorted(slices.Concat(completed, pending))}
	s.rules = d.Rules.Slice(s.ops, d.view.Slice(s.ops))
	s.linear = algo.Map(completed, func(x int32) int32 { return opset.IndexOf(s.ops, x) })
	return s
}

// stretchAtDeadEnd returns the stretch from shortly before the end of Steps, with at most so many further results.
func (r *Replay) stretchAtDeadEnd(results int) *stretch {
	first := max(0, len(r.Steps)-replayedSteps)
	before := algo.Map(r.Steps[:first], func(step Step) int32 { return step.Op })
	place := order.Places(before, r.view.N)
	isLeft := func(x int32) bool { return place[x] < 0 }
	completed := algo.Filter(r.linear, isLeft)
	completed = completed[:min(len(completed), replayedSteps+results)]
	s := r.newStretch(r.longest.path()[first].state, completed, algo.Filter(r.pending, isLeft))
	s.before = before
	return s
}

func (s *stretch) Init(int32) int32     { return s.start }
func (s *stretch) Class(op int32) int32 { return spec.ClassOf(s.d.Machine, s.ops[op]) }

func (s *stretch) Steps(state, op int32) []int32 { return s.d.nextWith(s.change, state, s.ops[op]) }

// Step is never called, since spec.Deterministic uses Steps.
func (s *stretch) Step(int32, int32) (int32, bool) {
	panic("a nondeterministic machine has no single step")
}

// replay returns the longest order that it finds with a change, and the verdict on the stretch.
func (s *stretch) replay(c change, patience int64) ([]int32, spec.Kind) {
	s.change = c
	w := walk.New(walk.Problem{
		Rules: s.rules, Machine: spec.Deterministic(s), Linear: s.linear, EagerReads: true, ShowsChanges: true,
	})
	result := walk.Result{Kind: spec.Unknown}
	for reached := -1; result.Kind == spec.Unknown && len(result.Order) > reached; {
		reached = len(result.Order)
		// Each turn returns the whole order, so the turns grow with it.
		result = w.Run(s.d.Share(result.States + patience + int64(reached/64)))
	}
	return algo.Map(result.Order, func(op int32) int32 { return s.ops[op] }), result.Kind
}

// SingleChanges returns the changes with which a replay reaches the end of the history. It must follow ToDeadEnd, and
// Refused must not be empty.
func (r *Replay) SingleChanges() Causes {
	causes := Causes{IsSettled: true}
	stretches := []*stretch{r.stretchAtDeadEnd(replayedSteps)}
	if len(stretches[0].before)+len(stretches[0].ops) < r.view.N {
		stretches = append(stretches, r.stretchAtDeadEnd(r.view.N))
	}
	// A change that fails may use up much of the work, so the most promising come first.
	suspects := r.suspects()
	r.measureReach(suspects)
	algo.SortStableFunc(suspects, func(a, b suspect) int { return b.reach - a.reach })
	for _, s := range suspects {
		causes.Tried = algo.AppendNew(causes.Tried, Hypothesis{Kind: s.kind})
	}
	hasOtherOrders := len(r.pending) > 0 || r.branching != nil
	for _, s := range suspects {
		patience := int64(longPatience)
		if s.reach == 0 {
			patience = shortPatience
		}
		if r.isSpent() || len(causes.Fits) == enoughChanges || s.reach == 0 && !hasOtherOrders {
			causes.IsSettled = s.reach == 0
			break
		}
		if slices.ContainsFunc(causes.Fits, s.isToldBy) {
			continue
		}
		if ops := r.orderWith(s.change, stretches, patience); ops != nil {
			causes.Fits = append(causes.Fits, r.fitOf(s, ops))
			causes.AreSingleChanges = true
		}
	}
	return causes
}

// orderWith returns an order with the change c that has all results, or nil if it finds none. The last of the stretches
// must end with the history.
func (d *Diagnosis) orderWith(c change, stretches []*stretch, patience int64) (ops []int32) {
	work := d.Work
	for _, s := range stretches {
		replayed, verdict := s.replay(c, patience)
		if verdict != spec.Consistent {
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
