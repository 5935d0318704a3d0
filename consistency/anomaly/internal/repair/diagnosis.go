package repair

// This file finds the longest legal order, from which the facts are read and the repairs start.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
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
	// FailedCalls has the times at which the failed operations were called, on the clock of View.Call.
	FailedCalls []int64
	// CallText returns the text of an operation without its result.
	CallText func(x int32) string
	// Start is an order to begin with. It is used as far as it is legal.
	Start []int32

	// Work is what may still be spent, in units of roughly a microsecond. New adds WorkPerStep times the work of one
	// step for each operation of Start, since the verdict took at least one step for each.
	Work, WorkPerStep int
	Stopped           func() bool
}

// Diagnosis is the work on one Problem.
type Diagnosis struct {
	Problem
	// Steps is the longest legal order that was found.
	Steps []Step
	// Refused has the completed operations that hard order allows after Steps, but the model does not. They are sorted
	// by their returns. There are none if Steps explains the whole history, or if the work ran out before a dead end.
	Refused []int32
	// IsExhaustive says that the search for a longer order ran out of choices, and not of patience.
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
	stepWork  int
	cache     map[spec.Move][]int32
	accepted  []bool // by operation

	tree
	// longest has the nodes of Steps, after the root. place has the index in Steps of each operation, or -1.
	longest, place []int32
	guide          guide
	writes         []bool // by name; see IsWrite
	splits         splitStates
}

// Step is an operation in an order, with the states around it.
type Step struct{ Op, Before, After int32 }

// Changes reports whether the step leads to another state.
func (s Step) Changes() bool { return s.Before != s.After }

// maxStateBytes limits the memory for the states of the longest order.
const maxStateBytes = 512 << 20

// New finds the longest order. It returns nil if it is stopped first.
func New(p Problem) *Diagnosis {
	v := p.Rules.View
	graph := order.NewGraph(v.N, p.Rules.Hard, v.Info, v.Call, p.Stopped)
	if graph == nil {
		return nil
	}
	d := &Diagnosis{Problem: p, view: v, cache: map[spec.Move][]int32{}, accepted: make([]bool, v.N)}
	d.tryer = spec.Trying(p.Machine)
	d.branching = spec.CapabilitiesOf(p.Machine).Nondeterministic
	if len(p.Rules.Logs) > 0 {
		d.log = &p.Rules.Logs[0]
	}
	d.tree = newTree(graph, p.Machine.Init(v.Key[0]))
	d.completed = int32(d.frontier.Left)
	d.pending = slices.DeleteFunc(algo.Identity(v.N), func(x int32) bool {
		return !v.Info[x] || v.Idle != nil && v.Idle[x]
	})
	order.SortBy(d.pending, v.Call)

	if !d.followStart() {
		return nil
	}
	d.stepWork = localStepWork
	if p.IsProgram {
		d.stepWork = programStepWork
	}
	d.stepWork += d.stepWork * len(d.Describe(d.State())) / bytesPerStep
	d.Work += p.WorkPerStep * d.stepWork * len(d.Steps)
	d.lengthen()
	return d
}

// followStart makes the legal beginning of Start the longest order. It returns false if it is stopped.
func (d *Diagnosis) followStart() bool {
	// A nondeterministic model may be in several states after the same operations.
	ends := []int32{root}
	end := int32(root)
	for _, x := range d.Start {
		if d.Stopped() || spec.BytesOf(d.Machine) > maxStateBytes {
			return false
		}
		d.moveTo(ends[0])
		d.StartIsTooLenient = !d.allows(ends[0], x)
		if d.StartIsTooLenient || !d.frontier.Ready(x) {
			break
		}
		var next []int32
		for _, from := range ends {
			var states []int32
			d.guard(func() { states = d.step(d.nodes[from].state, x) })
			for _, state := range states {
				if !slices.ContainsFunc(next, func(n int32) bool { return d.nodes[n].state == state }) {
					next = append(next, d.add(d.child(from, x, state)))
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
	patience := 500 // tasks without progress
	if d.StartIsTooLenient {
		patience = max(patience, d.Work/d.stepWork/4)
	}
	s := d.newSearch(Repair{Kind: none, Op: -1}, len(d.Steps))
	for len(s.queue) > 0 && s.stalled < patience && s.reach() < d.completed && !d.isSpent() {
		s.runTask()
	}
	d.IsExhaustive = len(s.queue) == 0
	d.setLongest(s.best)
	d.Refused = d.ready(s.best)
	if slices.ContainsFunc(d.Refused, func(x int32) bool { return len(d.Next(d.State(), x)) > 0 }) || d.Failure != nil {
		d.Refused = nil
	}
	order.SortBy(d.Refused, d.view.Ret)
}

func (d *Diagnosis) setLongest(end int32) {
	d.longest = d.pathTo(end)
	d.Steps = d.stepsOf(d.longest)
	d.writes = make([]bool, len(d.view.FName))
	for _, step := range d.Steps {
		if step.Changes() {
			d.writes[d.view.F[step.Op]] = true
		}
	}
	d.setGuide(end)
	d.place = d.guide.place
}

func (d *Diagnosis) end() *node { return &d.nodes[d.longest[len(d.longest)-1]] }

// IsWrite reports whether some operation with the name of x changes the state in Steps.
func (d *Diagnosis) IsWrite(x int32) bool { return d.writes[d.view.F[x]] }

// State returns the state after Steps.
func (d *Diagnosis) State() int32 { return d.end().state }

// Explained returns how many completed operations Steps has, and how many the history has.
func (d *Diagnosis) Explained() (some, all int) { return int(d.end().results), int(d.completed) }

// OtherStates returns up to most states, other than State, that legal orders reach just when x may come next, and in
// which x is refused. It must be called before Repairs.
func (d *Diagnosis) OtherStates(x int32, most int) (states []int32) {
	const maxNodes = 1000
	for n := len(d.nodes) - 1; n >= max(0, len(d.nodes)-maxNodes) && len(states) < most; n-- {
		state := d.nodes[n].state
		if state == d.State() || slices.Contains(states, state) {
			continue
		}
		d.moveTo(int32(n))
		if d.frontier.Ready(x) && len(d.Next(state, x)) == 0 && d.Failure == nil {
			states = append(states, state)
		}
	}
	return states
}

// statesRepeat reports whether the object often comes back to an earlier state by itself, as a count does.
func (d *Diagnosis) statesRepeat() bool {
	const changesPerRepeat = 10
	isKnown := map[int32]bool{}
	changes := 0
	for _, step := range d.Steps[max(0, len(d.Steps)-maxLookBack):] {
		if step.Changes() {
			changes++
			isKnown[step.Before] = true
		}
	}
	return changesPerRepeat*(changes-len(isKnown)) > changes
}
