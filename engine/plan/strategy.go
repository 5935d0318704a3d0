package plan

// This file defines what the loop in plan.go works with: the strategies of a table, the problem that they decide,
// and the outcome that they return.

import (
	"pinyon/engine/budget"
	"pinyon/engine/spec"
)

// Strategy is one entry of a table: an algorithm that may decide problems of type P. In a spec.Attempt, and in
// messages, it is called a decider.
type Strategy[P Problem] struct {
	Name    string // as -v prints it
	Doc     string // when it applies and what it does, for the table in docs/internals/strategies.md
	Proves  Proves // which of its verdicts count
	Engines Engine // the engines that include it; 0 means Auto alone
	// Guesses says that the strategy's witness may well be wrong, so Run discards a wrong witness silently. A wrong
	// witness of any other strategy is a bug, and Run reports it as the reason of the attempt. A strategy must also
	// set Guesses if it tries orders that hard order forbids, so that a panic of the model there ends only the attempt.
	Guesses bool
	// Vouches says that the strategy decides a level whose passes have no evidence, or too little to show that all of
	// the level holds. Only such a strategy can pass there, and the verdict names it.
	Vouches bool
	// Searches says that the strategy may take long, and so takes turns with the others that do. It must count its work
	// and call budget.Budget.Pause, or run a table whose strategies do.
	Searches bool
	// Final says that no later strategy is tried if this one applies.
	Final bool
	// ChecksOrderItself says that the strategy never passes a history whose hard order contradicts itself, even if
	// the order step has not run. Such strategies at the start of a table run before that step, which saves its
	// cost whenever they decide.
	ChecksOrderItself bool
	// Applies reports whether to run the strategy; nil means always. If ok is false, reason tells the user what
	// stands in the way, or is "" if the problem is of another kind altogether.
	Applies func(p P) (ok bool, reason string)
	// Run decides p, unless the budget interrupts it. An error ends the whole check.
	Run func(p P) (Outcome, error)
}

// mayLeaveHardOrder reports whether the strategy may step the model in an order that hard order forbids. One that
// proves only a violation checks a weaker level or a part of the history, and so ignores some of that order.
func (s *Strategy[P]) mayLeaveHardOrder() bool { return s.Guesses || s.Proves == Violation }

// If turns a predicate into a Strategy.Applies that gives no reason.
func If[P Problem](applies func(p P) bool) func(P) (bool, string) {
	return func(p P) (bool, string) { return applies(p), "" }
}

// OrderStep returns the step that looks for a contradiction in hard order: hints that contradict each other, or a
// cycle. Such a contradiction is a violation whatever the model says, and most strategies assume that there is
// none. Without the step they would pass such a history. So it is part of the meaning of a check, and is given to
// Run apart from the table: no engine leaves it out.
//
// mayContradict returns false only if there is known to be no contradiction, or if each subhistory will get the
// step. findContradiction returns the violation, or CannotTell if there is none.
func OrderStep[P Problem](mayContradict func(P) bool, findContradiction func(P) (Outcome, error)) *Strategy[P] {
	return &Strategy[P]{Name: "order", Proves: Violation, Applies: If(mayContradict), Run: findContradiction}
}

// Problem is what the strategies of a table decide: a history or a subhistory, with its model and level.
type Problem interface {
	// Operations returns their number, with which the turns grow.
	Operations() int
	// SetBudget sets the budget of the next attempt or turn, and returns the one that it replaces.
	SetBudget(b budget.Budget) (old budget.Budget)
	// Confirm returns nil if the evidence of the pass o holds. A pointer would move every outcome to the heap.
	Confirm(o Outcome) error
}

// Proves says which verdicts of a strategy count.
type Proves uint8

// A strategy that checks a stronger level than was asked for proves only a pass. A strategy that checks a weaker
// level, or only a part of the history, proves only a violation.
const (
	Pass Proves = 1 << iota
	Violation
	Both = Pass | Violation
)

func (p Proves) String() string { return [...]string{"nothing", "a pass", "a violation", "both"}[p] }

// Outcome is what a strategy, or a whole table, found. A pass is only a claim with its evidence, until the gate of
// package question has tested it.
type Outcome struct {
	// Part is the verdict; the zero Kind is a pass. If the verdict is unknown, Part.Budget names the limit that ran
	// out, or else Part.Reason may say why. Run fills an empty Part.Engine with the strategy's name. If the strategy
	// itself called Run, Part.Plan has the attempts of that inner run.
	spec.Part
	// Keys are the verdicts of the single keys, if the history was split by key. Part then only combines them.
	Keys []spec.Part
	// Commits says that Part.Witness is a commit order of transactions, which need not be legal in the model.
	Commits bool
	// Serial is the legal order from which the evidence of a weaker level was derived, or nil.
	Serial []int32
	// Decider names the strategy whose word stands for what the evidence does not show, or is "". Run sets it; see
	// Strategy.Vouches.
	Decider string
	// Later lets the caller explain a violation.
	Later Later
}

// Later holds what is needed to explain a violation after the verdict. Strategies do not explain at once, because
// that is expensive, and the caller may want no explanation or know a better one.
type Later struct {
	// Explain computes the explanation. It is nil, or returns nil, if there is none.
	Explain func() *spec.Explanation
	// Searched says that Explain shows the longest legal order that a search found.
	Searched bool
	// Stuck holds the operation that this search could not place, or is empty if none stands out.
	Stuck []int32
	// Costly tells the caller not to look for the shortest prefix of the history that is a violation, because
	// deciding many prefixes would take too long.
	Costly bool
}

// CannotTell returns the outcome of a strategy that has no verdict. The reason may be "".
func CannotTell(reason string) Outcome {
	return Outcome{Part: spec.Part{Kind: spec.Unknown, Reason: reason}}
}

// outOfBudget returns the outcome of a strategy that was interrupted because the named limit ran out.
func outOfBudget(ranOut string) Outcome {
	return Outcome{Part: spec.Part{Kind: spec.Unknown, Budget: ranOut}}
}
