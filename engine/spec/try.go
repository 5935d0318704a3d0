package spec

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
	if t, ok := m.(Tryer); ok {
		return t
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

// Try implements Tryer. Most steps lead back to the state that they began in.
func (t *typed[S, In, Out]) Try(state, op int32) (int32, bool) {
	defer t.blame(op)
	s := t.states.State(state)
	next, ok := t.stepFrom(s, op)
	switch {
	case !ok:
		return -1, false
	case any(next) == any(s):
		return state, true
	}
	n := t.states.Number(next)
	t.count = max(t.count, n+1)
	return n, true
}

// Perform implements Tryer, and numbers no state.
func (t *typed[S, In, Out]) Perform(state int32, order []int32, stop func() bool) int {
	s, cur := t.states.State(state), int32(0)
	defer t.blameLast(&cur)
	for i, op := range order {
		cur = op
		next, ok := t.stepFrom(s, op)
		if !ok || i&0x3f == 0x3f && stop() {
			return i
		}
		s = next
	}
	return len(order)
}
