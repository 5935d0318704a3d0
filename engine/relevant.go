package engine

// This file prunes the general search on an object that consists of independent places, such as the bytes of a file.
// The model lists the ranges of places that a pending update touches, and those that a completed operation needs
// (spec.Footprint). The search then tries a pending update only where it can matter to a completed operation.
//
// For example, if a write of bytes 0 to 9 timed out, and the only operation that may come next reads bytes 20 to 29,
// the search does not try the write now. Without this rule, every subset of such writes would be a configuration.
//
// Why no linearization is lost: the pending updates just before a completed operation fall into groups that share no
// place, and so commute. Either some group touches what the completed operation needs, and can go first, or all groups
// can follow that operation instead. Moving them is allowed only if they precede nothing in hard order.

import (
	"slices"

	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// relevance finds the pending updates that are worth trying in a configuration. A slot is an index into the search's
// list of pending updates, search.optional.ops.
type relevance struct {
	// Touches(op) and Needs(state, op) list ranges of places, each from From up to but not including To.
	*spec.Footprints
	touches    [][]spec.Places // by slot
	matters    []bool          // by slot: the result of the last call of update
	candidates []int32         // the slots of the unplaced updates that hard order allows to come next
}

// newRelevance returns nil if the rule does not apply: the model has no footprints, no update is pending, or a pending
// update precedes another operation (it is a bridge).
func newRelevance(p Problem, pending []int32) *relevance {
	f := spec.FootprintsOf(p.Machine)
	if f == nil || len(pending) == 0 || slices.ContainsFunc(pending, p.Graph.Bridge) {
		return nil
	}
	r := &relevance{Footprints: f, matters: make([]bool, len(pending))}
	r.touches = algo.Map(pending, func(y int32) []spec.Places { return f.Touches(y) })
	return r
}

// update sets matters for the current configuration of s. It does not tell the places of different objects apart,
// which can only make more updates matter.
func (r *relevance) update(s *search) {
	clear(r.matters)
	r.candidates = r.candidates[:0]
	frontier := s.f
	for slot, y := range s.optional.ops {
		if !frontier.Placed[y] && frontier.Ready(y) {
			r.candidates = append(r.candidates, int32(slot))
		}
	}
	// The completed operations that may come next are among the first unplaced operations of the chains.
	for chain := 0; chain < len(s.Graph.Chains) && len(r.candidates) > 0; chain++ {
		if x := frontier.Head(chain); x >= 0 && frontier.Ready(x) {
			// s.state has the current state of each object, and s.object the object of each operation.
			r.mark(r.Needs(s.state[s.object[x]], x))
		}
	}
}

// mark sets matters for the candidates that touch one of the places, and in turn for those that overlap with them.
func (r *relevance) mark(places []spec.Places) {
	for _, a := range places {
		overlaps := func(b spec.Places) bool { return a.From < b.To && b.From < a.To }
		for _, slot := range r.candidates {
			if !r.matters[slot] && slices.ContainsFunc(r.touches[slot], overlaps) {
				r.matters[slot] = true
				r.mark(r.touches[slot])
			}
		}
	}
}
