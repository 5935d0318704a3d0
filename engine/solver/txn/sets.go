package txn

// This file analyzes a set for history.go, as lists.go does a list. It finds what the reads show of
// the order of the insertions, or else a flaw.
//
// A set only grows, so each read of it contains every smaller read. The writes that first appear in
// the same read form a layer. The layers are in order, but the writes within one are not. For
// example, the reads {1} and {1, 2, 3} give the layers {1} and {2, 3}; a further read {2} would be
// a flaw. Each element that is read has one writer here, as repeats.go has removed those with
// several. After a sort of the reads, the time is linear in their total size.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// without returns the elements of list that are not in drop.
func without(list, drop []history.Value) []history.Value {
	if len(drop) == 0 {
		return list
	}
	gone := algo.Set(drop)
	return slices.DeleteFunc(slices.Clone(list), func(v history.Value) bool { return gone[v] })
}

// trimSet sets r.List to the elements seen, which are sorted, without the initial ones and the
// transaction's own insertions w, which may be nil. If one of these is missing, or an element is
// there twice, it records a flaw and reports false.
func (h *History) trimSet(r *Access, seen []history.Value, w *Access) bool {
	initial, _ := h.Cells[r.Cell].Initial.Elems()
	has := func(elems []history.Value) bool {
		return !slices.ContainsFunc(elems, func(v history.Value) bool {
			_, ok := slices.BinarySearchFunc(seen, v, history.Compare)
			return !ok
		})
	}
	for i := 1; i < len(seen); i++ {
		if seen[i-1] == seen[i] {
			h.addFlaw(Duplicate, r, r.Txn, seen[i])
			return false
		}
	}
	r.List = without(seen, initial)
	switch {
	case !has(initial):
		h.addFlaw(Truncated, r, r.Txn, history.Absent)
		return false
	case w != nil && !has(w.List):
		h.addFlaw(Internal, r, r.Txn, history.Absent)
		return false
	case w != nil:
		r.List = without(r.List, w.List)
	}
	return true
}

// orderSetVersions finds the layers of the set c, and the version that each read saw. It goes through
// the reads from the smallest to the largest. All writes of a layer get the same Version.
func (h *History) orderSetVersions(c *Cell) {
	reads := slices.Clone(c.Reads)
	algo.SortStableFunc(reads, func(a, b *Access) int { return len(a.List) - len(b.List) })
	for _, r := range reads {
		layer, ok := h.newLayer(c, r)
		if !ok {
			continue
		}
		c.Versions = append(c.Versions, layer...)
		c.Longest = r
		// This sets r.Version, and with it the source of r.
		c.setVersion(r, len(c.Versions))
		for _, w := range layer {
			w.Version = r.Version
		}
	}
}

// newLayer returns the writes that the read r shows and c.Longest, the largest read so far, does
// not. If r is impossible, it records a flaw and ok is false.
func (h *History) newLayer(c *Cell, r *Access) (layer []*Access, ok bool) {
	h.budget.Check()
	// old counts the elements of earlier layers. found has, by new write, its elements that r
	// shows.
	old := 0
	found := map[*Access][]history.Value{}
	for _, v := range r.List {
		switch writers := c.Writers(v); {
		case writers == nil:
			h.addFlaw(Unwritten, r, r.Txn, v)
		case writers[0].Txn == r.Txn:
			h.addFlaw(Internal, r, r.Txn, v)
		case writers[0].Version != Unplaced:
			old++
			continue
		default:
			w := writers[0]
			found[w] = append(found[w], v)
			if len(found[w]) == 1 {
				layer = append(layer, w)
			}
			continue
		}
		return nil, false
	}
	if c.Longest != nil && old < len(c.Longest.List) {
		h.addDisagreement(Diverged, r, c.Longest)
		return nil, false
	}
	for _, w := range layer {
		if len(found[w]) < len(w.List) {
			h.addFlaw(Intermediate, r, w.Txn, found[w][0])
			return nil, false
		}
	}
	return layer, true
}
