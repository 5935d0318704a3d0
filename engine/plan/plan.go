package plan

// This file has the loop that runs a table of strategies, by the rules in the package comment.

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"pinyon/engine/budget"
	"pinyon/engine/spec"
)

// ErrEngine says that the selected engine has no strategy that could show a pass for this problem.
var ErrEngine = errors.New("the engine has no strategy for it")

// Run decides p by the strategies that engine includes. orderStep comes from OrderStep.
//
// If no strategy reaches a verdict, the outcome is the most informative failure: that of the last strategy that
// proves Both and ran out of budget, or else that of the last strategy that gave a reason.
func Run[P Problem](
	orderStep *Strategy[P], strategies []Strategy[P], engine Engine, p P, b budget.Budget,
) (Outcome, error) {
	l := loop[P]{problem: p, budget: b.Metered(), result: CannotTell("")}
	defer l.cancelSearches()                                  // some are left only if a strategy panics
	l.firstRound(orderStep, withAblation(strategies), engine) // the table is unchanged, except in one benchmark
	l.laterRounds()
	// The engines Fast (only the fast paths) and Hints (only the strategies that follow hints) are tried only as
	// shortcuts, so it is no error if none of their strategies applies.
	isShortcut := engine == Fast || engine == Hints
	if !l.done && !l.couldPass && !isShortcut && l.result.Budget == "" {
		l.err = ErrEngine
	}
	p.SetBudget(l.budget)
	l.describeProgress()
	l.result.Plan = l.attempts
	return l.result, l.err
}

// loop is the state of one call of Run.
type loop[P Problem] struct {
	problem   P
	budget    budget.Budget
	paused    []*search[P]   // in the order of their next turns
	attempts  []spec.Attempt // so far
	result    Outcome        // the verdict, or the most informative failure so far
	farthest  Outcome        // of the attempts without a verdict, the one that placed the most operations
	err       error
	couldPass bool // a strategy that can prove a pass has been tried
	done      bool // nothing more is to be tried
}

// firstRound runs each strategy that applies, a search only for one turn, in the order of the table.
func (l *loop[P]) firstRound(orderStep *Strategy[P], strategies []Strategy[P], engine Engine) {
	orderChecked := false
	for i := 0; i < len(strategies) && !l.done; i++ {
		strategy := &strategies[i]
		if !strategy.Engines.Has(engine) {
			continue
		}
		if !orderChecked && !strategy.ChecksOrderItself {
			orderChecked = true
			if l.applies(orderStep) {
				l.runOnce(orderStep)
			}
		}
		if l.done || !l.applies(strategy) {
			continue
		}
		if strategy.Searches {
			l.giveTurn(l.newSearch(strategy))
		} else {
			l.runOnce(strategy)
		}
		l.couldPass = l.couldPass || strategy.Proves&Pass != 0
		if strategy.Final {
			return
		}
	}
}

// applies reports whether the strategy is to run, and records its reason if it declines.
func (l *loop[P]) applies(strategy *Strategy[P]) bool {
	l.problem.SetBudget(l.budget)
	if strategy.Applies == nil {
		return true
	}
	var ok bool
	var reason string
	if ranOut := l.budget.Run(func() { ok, reason = strategy.Applies(l.problem) }); ranOut != "" {
		l.record(attempt[P]{strategy: strategy, outcome: outOfBudget(ranOut)})
		return false
	}
	if !ok && reason != "" && !strategy.Guesses {
		l.attempts = append(l.attempts, spec.Attempt{Decider: strategy.Name, Kind: spec.Unknown, Reason: reason})
	}
	return ok
}

// attempt is a run of a strategy, with all its turns.
type attempt[P Problem] struct {
	strategy *Strategy[P]
	outcome  Outcome
	err      error
	work     int64
}

// runOnce runs a strategy that is no search to its end, and records its outcome.
func (l *loop[P]) runOnce(strategy *Strategy[P]) {
	workBefore := l.budget.Work()
	a := attempt[P]{strategy: strategy}
	a.run(l.problem, l.budget)
	a.work = l.budget.Work() - workBefore
	l.record(a)
}

// run runs the strategy of a, and sets the outcome or the error.
func (a *attempt[P]) run(p P, b budget.Budget) {
	if ranOut := b.Run(func() { a.outcome, a.err = a.strategy.runGuarded(p) }); ranOut != "" {
		a.outcome = outOfBudget(ranOut)
	}
	b.Note(a.outcome.Budget)
}

// runGuarded is runAndConfirm, except that a panic of the model ends only the attempt if the strategy may have led the
// model to a state that no legal order reaches. If a legal order does reach that state, a later strategy can still
// meet the panic, and report it.
func (s *Strategy[P]) runGuarded(p P) (o Outcome, err error) {
	if !s.mayLeaveHardOrder() {
		return s.runAndConfirm(p)
	}
	finished := spec.Speculate(func() { o, err = s.runAndConfirm(p) })
	if !finished || isModelPanic(err) {
		return CannotTell("the model panicked in a state that the history may never reach"), nil
	}
	return o, err
}

// isModelPanic reports whether err stands for a panic that spec.Speculate would have stopped. A strategy that decides
// keys in other goroutines has to turn their panics into errors.
func isModelPanic(err error) bool {
	failure, fromModel := errors.AsType[*spec.StepError](err)
	return fromModel && !failure.IsMisuse()
}

// runAndConfirm runs a strategy. It replaces the verdict by "cannot tell" if the strategy cannot prove that kind of
// verdict, or if the witness of a pass does not hold.
func (s *Strategy[P]) runAndConfirm(p P) (Outcome, error) {
	o, err := s.Run(p)
	if s.Vouches {
		o.Decider = cmp.Or(o.Decider, s.Name)
	}
	discarded := CannotTell("")
	discarded.States = o.States
	discarded.Plan = o.Plan
	switch {
	case err != nil || o.Kind == spec.Unknown || o.Kind == spec.Violation && s.Proves&Violation != 0:
		return o, err
	case o.Kind == spec.Violation || s.Proves&Pass == 0:
		return discarded, nil
	case o.Kind == spec.Vacuous:
		return o, nil
	}
	err = p.Confirm(o)
	if err == nil {
		return o, nil
	}
	if !s.Guesses {
		discarded.Reason = "the order that it found does not hold: " + err.Error()
	}
	return discarded, nil
}

// record adds an attempt that has ended to the list, and decides whether the loop goes on.
func (l *loop[P]) record(a attempt[P]) {
	o := &a.outcome
	// This is read before Stopped, so that whenever the loop ends for lack of time, o.Budget says so.
	timeIsUp := l.budget.Context().Err() != nil
	if l.budget.Stopped() {
		// Name the limit, unless the outcome only combines the verdicts of single keys (Keys), which name their
		// own. Why takes the states used, which do not matter here, since time or memory has run out.
		if o.Kind == spec.Unknown && o.Keys == nil {
			o.Budget = l.budget.Why(0)
			o.Reason = ""
		}
		l.budget = l.budget.Renew() // the next strategy may need less memory
	}
	if o.Kind != spec.Vacuous {
		o.Engine = cmp.Or(o.Engine, a.strategy.Name)
	}
	// Forget says that the problem has all the memory. Without it, the problem is one of several that share the
	// memory (see budget.Budget.Divide). If it needs more than its part, the caller will decide it again with all
	// the memory.
	willBeRetried := o.Budget == budget.Memory && !l.budget.Forget
	hasDetails := o.Reason != "" || o.Budget != "" || o.Keys != nil
	switch {
	case a.err != nil || o.Kind != spec.Unknown || timeIsUp || willBeRetried:
		l.result = *o
		l.err = a.err
		l.done = true
		l.cancelSearches() // first, so that the list ends with the attempt that decided
	case o.Budget != "" && a.strategy.Proves == Both, l.result.Budget == "" && hasDetails:
		l.result = *o
	}
	l.list(&a)
}

// list adds an attempt to the list, and notes how far it came.
func (l *loop[P]) list(a *attempt[P]) {
	o := &a.outcome
	l.attempts = append(l.attempts, spec.Attempt{
		Decider: a.strategy.Name,
		Kind:    o.Kind,
		States:  o.States,
		Work:    a.work,
		Budget:  o.Budget,
		Reason:  o.Reason,
		Filter:  a.strategy.Proves == Violation, // it looks only for violations
	})
	// If the strategy ran a table itself, those attempts follow its own, nested one level deeper.
	for _, inner := range o.Plan {
		inner.Depth++
		l.attempts = append(l.attempts, inner)
	}
	if o.Kind == spec.Unknown && o.Placed > l.farthest.Placed {
		l.farthest = *o
	}
}

// describeProgress lets a result that ran out of budget say how far the check came. The attempt that happened to end
// last need not have come farthest.
func (l *loop[P]) describeProgress() {
	o := &l.result
	if o.Kind != spec.Unknown || o.Budget == "" || o.Placed > 0 && o.Placed >= l.farthest.Placed {
		return
	}
	o.Placed = l.farthest.Placed
	o.Later.Stuck = l.farthest.Later.Stuck
	if o.States == 0 {
		for _, attempt := range l.attempts {
			o.States = max(o.States, attempt.States)
		}
	}
}

// Tried lists the strategies that could not tell, with their reasons, as "name: reason; name: reason".
func Tried(attempts []spec.Attempt) string {
	var reasons []string
	for _, a := range attempts {
		if a.Kind == spec.Unknown && a.Reason != "" && !slices.Contains(reasons, a.Decider+": "+a.Reason) {
			reasons = append(reasons, a.Decider+": "+a.Reason)
		}
	}
	return strings.Join(reasons, "; ")
}
