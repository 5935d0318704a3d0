package spec

// This file gives access to the Go values behind a Machine's numbers. The guided search (engine/solver/guided) inspects
// them by reflection, to guess an order for a custom model that describes nothing but its steps.

import (
	"pinyon/internal/algo"
	"pinyon/internal/traits"
)

// Contents are the Go values behind the numbers of a Machine. Each is valid until the
// Machine is next used, and must not be modified.
type Contents struct {
	// Operation returns the input and output of an operation, usually as pointers. out is nil if it is not known.
	Operation func(op int32) (in, out any)
	// State returns a pointer to a state. For Deterministic of a nondeterministic Machine, it returns a []any of
	// the possible states.
	State func(state int32) any
	// After is State for what the model's step returns for op in a state, even if op is illegal there: many models
	// compute the next state whatever the output is. It is nil for a built-in model.
	After func(state, op int32) any
	// Fresh returns another Machine for the same operations, which holds no states yet. StateValue and StateNumber
	// carry a state over to it. Fresh is nil unless the model has nothing but a quick, deterministic step.
	Fresh func() Machine
}

// ContentsOf returns the Contents of m, if m is a model's own Machine or Deterministic of one. Otherwise it
// returns nil.
func ContentsOf(m Machine) *Contents {
	if s, ok := m.(*sets); ok {
		return s.contents()
	}
	t := baseMachine(m)
	if t == nil || t.model.keyed != nil { // to look at the whole state of a service would take too long
		return nil
	}
	contents := &Contents{State: t.load, Operation: func(op int32) (in, out any) {
		c := t.call(op)
		if both, ok := deref(c.in).(interface{ Recorded() (in, out any) }); ok {
			// Package porcupine keeps the input and the output together in its input type.
			return both.Recorded()
		}
		return c.in, c.out
	}}
	if t.model.family == traits.Other && t.model.step != nil {
		contents.After = func(state, op int32) any {
			defer BlamePanicOn(op)
			t.cursor.load(state)
			t.advance(op)
			return t.cursor.state
		}
	}
	if _, plain := m.(trying); plain {
		contents.Fresh = t.fresh
	}
	return contents
}

// fresh returns a copy of t without its states and cached steps.
func (t *machine) fresh() Machine {
	other := *t
	other.stateMeter.asked = transitions{} // its states get other numbers
	other.cursor = t.model.newCursor()
	other.memo = &transitions{}
	other.results = nil
	other.stepCount = 0
	other.stateCount = 0
	other.scratch = call{}
	return trying{&other}
}

func (s *sets) contents() *Contents {
	base := ContentsOf(s.base)
	if base == nil {
		return nil
	}
	contents := &Contents{Operation: base.Operation, State: func(set int32) any {
		return algo.Map(s.lists[set], func(state int32) any { return deref(base.State(state)) })
	}}
	if Opaque(s) {
		contents.After = func(set, op int32) any {
			if next, ok := s.Step(set, op); ok {
				set = next
			}
			return contents.State(set)
		}
	}
	return contents
}
