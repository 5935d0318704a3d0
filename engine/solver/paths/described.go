package paths

// This file lets package engine test the claim of a custom model that it is like a queue, a stack, a log or a
// counter (spec.Model.Like). The engine finds an order that is legal in the model, and replays it here on the
// plain object.

import (
	"pinyon/engine/spec"
	"pinyon/internal/witness"
)

// Described performs linearization on the plain container or counter that the Machine describes itself as, without
// any step of the model. It returns the index of the first illegal operation, or the length of linearization if
// there is none.
func (p *Problem) Described(linearization []int32) int {
	// access is what the operations do to a container, or nil if the object is none.
	if p.Accesses() != nil {
		return witness.OnContainer(p.accesses, linearization)
	}
	// Otherwise it is a counter, which Tallies describes. For each operation, By is the amount that it adds. Sum
	// is the value that it saw afterwards, if it is a read (CountRead) or an addition that returns the sum
	// (CountAddGet).
	counts := p.can().Effects.Tallies()
	sum := counts.Initial
	for i, x := range linearization {
		use := counts.Uses[x]
		sum += use.By
		if (use.Kind == spec.CountRead || use.Kind == spec.CountAddGet) && sum != use.Sum {
			return i
		}
	}
	return len(linearization)
}
