package repair

// This file finds the longest legal order, from which the facts are read and the searches start.

import (
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/walk"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// Problem is the history of one object, at a level that asks for one order in which each result fits the model.
type Problem struct {
	// Rules has the hard order, except for Expiry, which is what order.Expiry returns.
	Rules  *order.Rules
	Expiry []order.Source
	// Machine has the operations of the View, then the same again without their results, and then the failed ones.
	Machine   spec.Machine
	IsProgram bool
	// Editor is nil unless the model accepts edited states.
	Editor *Editor
	// Keys is nil unless the states consist of keys, of which each operation touches only some.
	Keys Keys
	// Failed is sorted by the calls.
	Failed []FailedCall
	// CallText returns the text of an operation without its result, and ResultText that of the result.
	CallText, ResultText func(x int32) string
	// Start is an order to begin with. It is used as far as it is legal.
	Start []int32
	// LikelyPlace has, by operation, its place in an order that fits the results beyond the dead end, or -1. It may be nil.
	LikelyPlace []int32
	// StepsPerResult is what New may spend, beyond Work, for each result by which it lengthens Start.
	StepsPerResult int64
	// FailsAfter reports whether the verdict has placed the violation later than x. It may be nil.
	FailsAfter func(x int32) bool

	// Work is what may still be spent, in the units of a budget.Meter. New adds WorkPerStep times the work of one
	// step for each operation of Start, since the verdict took at least one step for each.
	Work, WorkPerStep int64
	// StepWork is the work of one step of the model in a small state.
	StepWork int64
	// Budget is charged with all work. If it stops, the searches end, whatever Work is left. What they have found by then
	// still counts.
	budget.Budget
}

// Keys says where a race can strike, and what a step costs, in an object that consists of keys.
type Keys interface {
	// AreIndependent reports whether two operations have no key in common.
	AreIndependent(x, y int32) bool
	// IsConfinedTo reports whether two states differ only in keys that x touches.
	IsConfinedTo(x, before, after int32) bool
	// NewSteps returns how many steps since its last call have read values that their operation had not read before.
	// Only those cost Problem.StepWork, since one reply of a program serves all states that agree on the keys of a step.
	NewSteps() int64
}

// FailedCall is an operation that was recorded as failed.
type FailedCall struct {
	Name string
	Call int64 // on the clock of View.Call
}

// Diagnosis is the work on one Problem.
type Diagnosis struct {
	Problem
	// Steps is the longest legal order that was found.
	Steps []Step
	// Refused has the completed operations that hard order allows after Steps, but the model does not. They are sorted
	// by their returns. There are none if Steps explains the whole history, or if the work ran out before a dead end.
	Refused []int32
	// IsExhaustive says that the search for a longer order ran out of choices, and not of patience. It does not
	// count every pending write as a choice; see maxPendingChoices.
	IsExhaustive bool
	// StartIsTooLenient says that Start has a pending write which had expired, or had no room in the log. A strategy
	// that ignores those rules may fail only after the real dead end.
	StartIsTooLenient bool
	// Failure is the latest failure of the model, or nil. NeedsResults is one on a call whose result was left out.
	Failure, NeedsResults *spec.StepError

	view      *history.View
	log       *order.Log // may be nil
	completed int32      // how many operations
	pending   []int32    // those that may write, sorted by their calls

	tryer     spec.Tryer
	branching spec.Nondeterministic // nil if the Machine is deterministic
	stepWork  int64
	cache     map[spec.Move][]int32
	edits     map[edit][]outcome
	accepted  []bool // by operation

	tree
	longest *node   // the end of Steps
	tried   []*node // the last orders that the search for a longer one has tried
	writes  []bool  // by name; see IsWrite

	// The rest serves Causes.
	isRelevant  func(refused int32, change Step) bool
	firstChange *node // in Steps, or nil
	// statesRepeat says that the object often comes back to an earlier state by itself, as a count does.
	statesRepeat bool
	writers      int              // how many names the writes have
	resultBits   map[string]int   // by name; see bitsOfResult
	timesOf      map[string]times // by name
	splits       splitStates
}

// Step is an operation in an order, with the states around it.
type Step struct{ Op, Before, After int32 }

// Changes reports whether the step leads to another state.
func (s Step) Changes() bool { return s.Before != s.After }

// maxStateBytes limits the memory for the states of the longest order.
const maxStateBytes = 512 << 20

// New searches for the longest order. It returns nil if it is stopped first.
func New(p Problem) *Diagnosis {
	d := newDiagnosis(p)
	graph := d.newGraph()
	if graph == nil || !d.begin(graph) {
		return nil
	}
	work := d.earnWorkForSteps()
	d.dropUnseenPending()
	d.lengthen()
	d.Work = min(d.Work, work)
	d.findRefused()
	return d
}

// newDiagnosis returns a Diagnosis that can step the model, but has no order yet.
func newDiagnosis(p Problem) *Diagnosis {
	v := p.Rules.View
	d := &Diagnosis{Problem: p, view: v, cache: map[spec.Move][]int32{}, accepted: make([]bool, v.N)}
	d.tryer = spec.Trying(p.Machine)
	d.branching = spec.CapabilitiesOf(p.Machine).Nondeterministic
	d.log = walk.LogOf(d.Rules)
	d.pending = slices.DeleteFunc(algo.Identity(v.N), func(x int32) bool {
		return !v.Info[x] || v.Idle != nil && v.Idle[x]
	})
	order.SortBy(d.pending, v.Call)
	return d
}

// newGraph returns the graph of hard order, or nil if it is stopped.
func (d *Diagnosis) newGraph() *order.Graph {
	return order.NewGraph(d.view.N, d.Rules.Hard, d.view.Info, d.view.Call, d.Stopped)
}

// begin plants the tree of orders, and follows Start in it. It returns false if it is stopped.
func (d *Diagnosis) begin(graph *order.Graph) bool {
	d.edits = map[edit][]outcome{}
	d.timesOf = map[string]times{}
	d.resultBits = map[string]int{}
	d.splits = splitStates{numbers: map[split]int32{}, sides: map[side]*side{}}
	d.tree = newTree(graph, d.initialState(), order.ByReturn(d.view))
	d.completed = int32(d.frontier.Left)
	if !d.followStart() {
		return false
	}
	d.estimateStepWork(d.State())
	return true
}

func (d *Diagnosis) initialState() int32 { return d.Machine.Init(d.view.Key[0]) }

// earnWorkForSteps adds what WorkPerStep allows to Work, and returns the sum.
func (d *Diagnosis) earnWorkForSteps() int64 {
	d.Work += d.WorkPerStep * d.stepWork * int64(len(d.Steps))
	return d.Work
}

// followStart makes the legal beginning of Start the longest order. It returns false if it is stopped.
func (d *Diagnosis) followStart() bool {
	// A nondeterministic model may be in several states after the same operations.
	ends := []*node{d.root}
	end := d.root
	for _, x := range d.Start {
		if d.Stopped() || spec.BytesOf(d.Machine) > maxStateBytes {
			return false
		}
		d.moveTo(ends[0])
		d.StartIsTooLenient = !d.allows(ends[0], x)
		if d.StartIsTooLenient || !d.frontier.Ready(x) {
			break
		}
		var next []*node
		for _, from := range ends {
			var states []int32
			d.guard(func() { states = d.step(from.state, x) })
			for _, state := range states {
				if !slices.ContainsFunc(next, func(n *node) bool { return n.state == state }) {
					next = append(next, new(d.child(from, x, state)))
				}
			}
		}
		if next == nil {
			break
		}
		ends = next
		d.accepted[x] = true
		if !d.view.Info[x] { // pending operations at the end of an order explain nothing
			end = ends[0]
		}
	}
	d.setLongest(end)
	return true
}

// lengthen looks for a longer order, since a strategy may stop as soon as it knows that it will fail.
func (d *Diagnosis) lengthen() {
	mostWork := 2 * d.Work
	patience := 1000 // tasks without progress
	if d.StartIsTooLenient {
		patience = max(patience, int(d.Work/d.stepWork/2))
	}
	s := d.newSearch(Hypothesis{Kind: none})
	s.onNewNode = func(n *node) {
		const mostKept = 1000
		d.tried = append(d.tried[max(0, len(d.tried)-mostKept):], n)
	}
	// FailsAfter may look at much of the history, and the culprit seldom changes.
	lastAsked, failsLater := int32(-1), false
	isTooEarly := func() bool {
		if d.FailsAfter != nil && s.culprit != lastAsked {
			lastAsked = s.culprit
			failsLater = s.culprit >= 0 && d.FailsAfter(s.culprit)
		}
		return failsLater
	}
	for !s.isOver() && (s.stalled < patience || isTooEarly()) && !d.isSpent() {
		resultsBefore := s.best.results
		s.runTask()
		// Work is earned by progress, so a search that cannot keep pace ends early, however long the history is.
		d.Work = min(d.Work+d.StepsPerResult*d.stepWork*int64(s.best.results-resultsBefore), mostWork)
	}
	d.IsExhaustive = s.isOver() && s.best.results < d.completed
	d.setLongest(s.best)
}

// findRefused sets Refused for the longest order.
func (d *Diagnosis) findRefused() {
	d.Refused = d.ready(d.longest)
	if d.Keys != nil { // the keys of a part need not fit those outside it, so a failure casts no doubt on the dead end
		d.Failure = nil
	}
	if slices.ContainsFunc(d.Refused, func(x int32) bool { return len(d.Next(d.State(), x)) > 0 }) || d.Failure != nil {
		d.Refused = nil
	}
	order.SortBy(d.Refused, d.view.Ret)
}

func (d *Diagnosis) setLongest(end *node) {
	d.longest = end
	d.Steps = algo.Map(end.path()[1:], (*node).step)
	d.writes = make([]bool, len(d.view.FName))
	for _, step := range d.Steps {
		if step.Changes() {
			d.writes[d.view.F[step.Op]] = true
		}
	}
}

// IsWrite reports whether some operation with the name of x changes the state in Steps.
func (d *Diagnosis) IsWrite(x int32) bool { return d.writes[d.view.F[x]] }

// State returns the state after Steps.
func (d *Diagnosis) State() int32 { return d.longest.state }

// Explained returns how many completed operations Steps has, and how many the history has.
func (d *Diagnosis) Explained() (some, all int) { return int(d.longest.results), int(d.completed) }

// OtherStates returns up to most states, other than State, that legal orders reach just when x may come next, and in
// which x is refused.
func (d *Diagnosis) OtherStates(x int32, most int) (states []int32) {
	for _, n := range slices.Backward(d.tried) {
		state := n.state
		if len(states) == most || state == d.State() || slices.Contains(states, state) {
			continue
		}
		d.moveTo(n)
		if d.frontier.Ready(x) && len(d.Next(state, x)) == 0 && d.Failure == nil {
			states = append(states, state)
		}
	}
	return states
}

// examineLongest sets firstChange and statesRepeat.
func (d *Diagnosis) examineLongest() {
	for n := d.longest; n != nil; n = n.parent {
		if n.changes() {
			d.firstChange = n
		}
	}
	const changesPerRepeat = 10
	isKnown := map[int32]bool{}
	changes := 0
	for _, step := range d.Steps[max(0, len(d.Steps)-maxLookBack):] {
		if step.Changes() {
			changes++
			isKnown[step.Before] = true
		}
	}
	d.statesRepeat = changesPerRepeat*(changes-len(isKnown)) > changes
}
