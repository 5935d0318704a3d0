package spec

// Replayer is implemented by a Machine that performs an order without
// numbering the states that it goes through, so that a long one leaves none
// behind.
type Replayer interface {
	// Replay performs the operations, all of one object, one after the other
	// from its initial state, and returns how many were legal.
	Replay(order []int32) int
}

// replaying is the Machine of a model that has a fast path.
type replaying struct{ *machine }

// Replay implements Replayer.
func (t replaying) Replay(order []int32) int {
	if len(order) == 0 {
		return 0
	}
	t.restart(t.view.Key[order[0]])
	return t.perform(order, func() bool { return false })
}

// perform goes through an order from the state of the cursor, and returns how many
// operations were legal until stop said so.
func (t *machine) perform(order []int32, stop func() bool) int {
	var cur int32
	defer t.blamePanicOnCurrent(&cur)
	advance := t.advance
	if inPlace := t.newInPlaceSteps(); inPlace != nil {
		inPlace.copyState()
		advance = func(op int32) bool {
			isLegal, _ := inPlace.advance(op)
			return isLegal
		}
	}
	for i, op := range order {
		if cur = op; !advance(op) || i&0x3f == 0x3f && stop() {
			return i
		}
	}
	return len(order)
}
