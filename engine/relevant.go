package engine

import (
	"slices"

	"pinyon/engine/spec"
)

// relevance postpones pending operations until they matter (spec.Footprint).
//
// In any order, the pending operations before the next required one fall into
// groups that share no place, and so commute. Either one group touches what the
// required operation needs, and can go first, or all of them can follow it. That
// takes pending operations that precede nothing.
type relevance struct {
	*spec.Footprints
	touches [][]spec.Places // by slot
	matters []bool          // by slot, in the current configuration
	waiting []int32
}

// newRelevance returns nil if the rule does not apply.
func newRelevance(p Problem, pending []int32) *relevance {
	f := spec.FootprintsOf(p.Machine)
	if f == nil || len(pending) == 0 || slices.ContainsFunc(pending, p.Graph.Bridge) {
		return nil
	}
	r := &relevance{Footprints: f, matters: make([]bool, len(pending))}
	for _, y := range pending {
		r.touches = append(r.touches, f.Touches(y))
	}
	return r
}

// update finds the pending operations that matter now. Places of different
// objects count as the same, which only keeps more of them.
func (r *relevance) update(s *search) {
	clear(r.matters)
	r.waiting = r.waiting[:0]
	for slot, y := range s.optional.ops {
		if !s.f.Placed[y] && s.f.Ready(y) {
			r.waiting = append(r.waiting, int32(slot))
		}
	}
	for j := 0; j < len(s.Graph.Chains) && len(r.waiting) > 0; j++ {
		if x := s.f.Head(j); x >= 0 && s.f.Ready(x) {
			r.mark(r.Needs(s.state[s.object[x]], x))
		}
	}
}

func (r *relevance) mark(places []spec.Places) {
	for _, a := range places {
		overlaps := func(b spec.Places) bool { return a.From < b.To && b.From < a.To }
		for _, slot := range r.waiting {
			if !r.matters[slot] && slices.ContainsFunc(r.touches[slot], overlaps) {
				r.matters[slot] = true
				r.mark(r.touches[slot])
			}
		}
	}
}
