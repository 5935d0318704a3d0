package paths

// This file has the functions with which a path tries and returns a witness: the linearization that comes with a pass.

import (
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/spec"
)

// obeyed reports whether linearization obeys each of the clocks and lists of edges that make up h.
func (h *hardOrder) obeyed(linearization []int32) bool {
	for _, c := range h.clocks {
		if !c.Obeyed(linearization) {
			return false
		}
	}
	if len(h.edges) == 0 {
		return true
	}
	place := order.Places(linearization, len(h.edges[0].To)) // To has an entry for each operation
	return !slices.ContainsFunc(h.edges, func(e *order.Edges) bool { return !e.Obeyed(place) })
}

// accept returns a pass with a witness, which the caller must check.
func accept(linearization []int32) Answer {
	return Answer{Kind: spec.Consistent, Witness: linearization}
}
