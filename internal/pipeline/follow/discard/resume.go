package discard

// This file makes the next check continue where a Cut left off. It wraps the model's machine in one whose keys begin
// at their Starts instead of at the model's initial state. Package follow calls Resume before each check.
//
// A key with one start needs only another initial state (resumedMachine). A key with several starts, or with a start
// that has already placed some operations, needs a nondeterministic machine that tries them all (multiStartMachine).

import (
	"context"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// Resume returns a copy of s in which some keys, given by name, begin at the Starts of their last Cut. The wrappers
// hide the machine's capabilities, by which the engine recognizes a queue, for example, and picks a fast algorithm
// that assumes the usual initial state. Only those of a register are passed on.
func Resume(s *spec.Subject, starts map[string][]Start) *spec.Subject {
	startsByKey := algo.Map(s.View.KeyName, func(name string) []Start { return starts[name] })
	isResumed := func(list []Start) bool { return list != nil }
	needsBranches := func(list []Start) bool { return len(list) > 1 || list != nil && list[0].Placed != nil }
	resumed := *s
	// The engine asks for a machine for each subhistory v, which often has just one key.
	resumed.Machine = func(ctx context.Context, v *history.View, debug bool) spec.Machine {
		m := &resumedMachine{base: s.Machine(ctx, v, debug), starts: startsByKey}
		anyKey := func(has func([]Start) bool) bool {
			return slices.ContainsFunc(v.Key, func(key int32) bool { return has(startsByKey[key]) })
		}
		switch capabilities := spec.CapabilitiesOf(m.base); {
		case !anyKey(isResumed):
			return m.base
		case capabilities.Nondeterministic != nil || anyKey(needsBranches):
			return newMultiStartMachine(m, v)
		case capabilities.Tokens != nil && capabilities.Avoider != nil:
			return resumedRegister{resumedMachine: m, Tokens: capabilities.Tokens, Avoider: capabilities.Avoider}
		}
		return m
	}
	return &resumed
}

// resumedMachine is the model's machine, except that a key with a start begins in the state of that start.
type resumedMachine struct {
	base   spec.Machine
	starts [][]Start // by the number of the key in the View; nil: the model's initial state
}

func (m *resumedMachine) Init(key int32) int32 {
	if m.starts[key] == nil {
		return m.base.Init(key)
	}
	return spec.StateNumber(m.base, m.starts[key][0].State)
}

// The other methods are those of the base. Class is equal for operations that step alike, Bytes is the memory in
// use, and Describe and Why write a state and the reason for a refused step.

func (m *resumedMachine) Step(state, op int32) (int32, bool) { return m.base.Step(state, op) }
func (m *resumedMachine) Class(op int32) int32               { return spec.ClassOf(m.base, op) }
func (m *resumedMachine) Bytes() int64                       { return spec.BytesOf(m.base) }
func (m *resumedMachine) Describe(state int32) string        { return spec.DescribeState(m.base, state) }
func (m *resumedMachine) Why(state, op int32) string         { return spec.WhyRefused(m.base, state, op) }

// resumedRegister is a resumedMachine that still says which values its operations read and write (Tokens), and which
// value a refused compare-and-set must not find (Avoider).
type resumedRegister struct {
	*resumedMachine
	spec.Tokens
	spec.Avoider
}

// multiStartMachine is a nondeterministic machine whose keys may have several starts. The first step on such a key
// branches into all of them. In a branch whose start has already placed an operation, that operation changes nothing.
// The machine numbers its own states: each stands for a branch.
type multiStartMachine struct {
	*resumedMachine
	baseSteps   spec.Nondeterministic // the base if it is nondeterministic, or nil
	view        *history.View
	placedByAny map[int32]bool   // the union of all Start.Placed
	branches    []branch         // by state number
	numbers     map[branch]int32 // the inverse of branches
}

// branch is a state of the base machine, with the start from which it was reached.
type branch struct {
	start *Start // nil if that start has placed no operation
	state int32
	// allStarts marks the initial state of a resumed key, which stands for all its starts. The field state then holds
	// the number of the key.
	allStarts bool
}

func newMultiStartMachine(resumed *resumedMachine, v *history.View) *multiStartMachine {
	m := &multiStartMachine{
		resumedMachine: resumed,
		baseSteps:      spec.CapabilitiesOf(resumed.base).Nondeterministic,
		view:           v,
		placedByAny:    map[int32]bool{},
		numbers:        map[branch]int32{},
	}
	for _, key := range algo.SortedSet(slices.Clone(v.Key)) {
		for _, start := range m.starts[key] {
			for _, i := range start.Placed {
				m.placedByAny[i] = true
			}
		}
	}
	return m
}

// number returns the state number of b, and assigns one if b is new.
func (m *multiStartMachine) number(b branch) int32 {
	n, isNew := algo.Number(m.numbers, b)
	if isNew {
		m.branches = append(m.branches, b)
	}
	return n
}

func (m *multiStartMachine) Init(key int32) int32 {
	if m.starts[key] == nil {
		return m.number(branch{state: m.base.Init(key)})
	}
	return m.number(branch{state: key, allStarts: true})
}

// branchesOf returns the branches that a state number stands for: one, unless it is an initial state with allStarts.
func (m *multiStartMachine) branchesOf(state int32) (list []branch) {
	b := m.branches[state]
	if !b.allStarts {
		return []branch{b}
	}
	starts := m.starts[b.state]
	for i, start := range starts {
		list = append(list, branch{state: spec.StateNumber(m.base, start.State)})
		if start.Placed != nil {
			list[i].start = &starts[i]
		}
	}
	return list
}

// Steps returns all states to which op can lead. It implements spec.Nondeterministic.
func (m *multiStartMachine) Steps(state, op int32) (next []int32) {
	for _, b := range m.branchesOf(state) {
		if b.start != nil && slices.Contains(b.start.Placed, m.view.Ops[op]) {
			next = append(next, m.number(b))
			continue
		}
		if m.baseSteps != nil {
			for _, s := range m.baseSteps.Steps(b.state, op) {
				next = append(next, m.number(branch{start: b.start, state: s}))
			}
		} else if s, ok := m.base.Step(b.state, op); ok {
			next = append(next, m.number(branch{start: b.start, state: s}))
		}
	}
	return next
}

// Class is equal for operations that step alike. An operation that some start has placed is like no other, so it gets
// an odd class of its own. The classes of the base become the even ones.
func (m *multiStartMachine) Class(op int32) int32 {
	if m.placedByAny[m.view.Ops[op]] {
		return 2*op + 1
	}
	return 2 * m.resumedMachine.Class(op)
}

// Describe writes a state for an explanation.
func (m *multiStartMachine) Describe(state int32) string {
	return phrase.Join(m.branchesOf(state), " or ", func(b branch) string { return m.resumedMachine.Describe(b.state) })
}

// Why says why op is illegal in a state, if all its branches give the same reason. Otherwise it returns "".
func (m *multiStartMachine) Why(state, op int32) string {
	reasons := phrase.Each(m.branchesOf(state), func(b branch) string { return m.resumedMachine.Why(b.state, op) })
	reasons = slices.Compact(reasons)
	if len(reasons) != 1 {
		return ""
	}
	return reasons[0]
}
