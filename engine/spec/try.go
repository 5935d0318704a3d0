package spec

import "pinyon/internal/traits"

// Opaque reports whether m is the Machine of a user's own model that describes nothing but
// its steps, and perhaps what it is Like. With Debug it is false: the main search takes
// every step from a state, and so catches steps that share memory.
func Opaque(m Machine) bool {
	switch t := m.(type) {
	case *sets:
		return Opaque(t.base)
	case *branching, trying, *machine, *keyedMachine, keyedBranching:
		return baseMachine(m).model.family == traits.Other && !baseMachine(m).debug
	}
	like, debug := Claim(m)
	return like != "" && !debug
}

// Tryer is implemented by a Machine whose steps cost less than to remember them.
type Tryer interface {
	Machine
	// Try is Step, but remembers nothing of it.
	Try(state, op int32) (next int32, ok bool)
	// Perform goes through an order from a state, and returns how many were legal
	// until stop said so.
	Perform(state int32, order []int32, stop func() bool) int
}

// Trying is m as a Tryer.
func Trying(m Machine) Tryer {
	if t := CapabilitiesOf(m).Tryer; t != nil {
		return t
	}
	// Most reads of a register return a value of their own, so finding their class in the cache costs more than the step.
	if register, isRegister := m.(*tokened); isRegister && register.hasCheapSteps() {
		return trying{register.machine}
	}
	return stepping{m}
}

// stepping is a machine that remembers its steps all the same.
type stepping struct{ Machine }

func (m stepping) Try(state, op int32) (int32, bool) { return m.Step(state, op) }

func (m stepping) Perform(state int32, order []int32, stop func() bool) int {
	for i, op := range order {
		next, ok := m.Step(state, op)
		if !ok || i&0x3f == 0x3f && stop() {
			return i
		}
		state = next
	}
	return len(order)
}

// trying is the Machine of a model with nothing but a step that is not slow, and the Tryer of a register.
type trying struct{ *machine }

// Try implements Tryer.
func (t trying) Try(state, op int32) (int32, bool) {
	next := t.step(state, op)
	return next, next >= 0
}

// Perform implements Tryer, and numbers no state.
func (t trying) Perform(state int32, order []int32, stop func() bool) int {
	t.cursor.load(state)
	return t.perform(order, stop)
}

// hasCheapSteps reports whether a step presumably costs less than to cache it. That is not assumed of a slow step
// (StepContext), nor of a built-in model that numbers its states itself (ownStates). A custom model has the family Other.
func (t *machine) hasCheapSteps() bool {
	return (!t.model.ownStates || t.model.family == traits.Other) && !t.model.slow && !t.debug
}
