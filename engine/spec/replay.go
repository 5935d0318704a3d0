package spec

// Replayer is implemented by a Machine that performs an order without
// numbering the states that it goes through, so that a long one leaves none
// behind.
type Replayer interface {
	// Replay performs the operations, all of one object, one after the other
	// from its initial state, and returns how many were legal.
	Replay(order []int32) int
}

// Replay implements Replayer.
func (t *typed[S, In, Out]) Replay(order []int32) int {
	if len(order) == 0 {
		return 0
	}
	s := t.initial(t.view.Key[order[0]])
	cur := order[0]
	defer t.blameLast(&cur)
	for i, op := range order {
		cur = op
		next, ok := t.stepFrom(s, op)
		if !ok {
			return i
		}
		s = next
	}
	return len(order)
}

// blameLast is blame for many operations, of which cur is the last that was
// performed.
func (t *typed[S, In, Out]) blameLast(cur *int32) {
	if r := recover(); r != nil {
		panic(blamed(*cur, r))
	}
}
