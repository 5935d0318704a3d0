package txn

// At read uncommitted a read may see any write of another transaction. So a read
// has no source, and all that it still shows is the order in which completed
// transactions appended to a list. That order must have no cycle (Adya's G0).

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// written is a value in a cell.
type written struct {
	cell  int32
	value history.Value
}

// allowDirtyReads checks that each value read was written, and removes the reads.
func (h *History) allowDirtyReads(uses *spec.CellUses) {
	for i := range h.Cells {
		c := &h.Cells[i]
		switch {
		case !c.Grows:
		case c.repeats():
			h.ambiguous, c.shown = append(h.ambiguous, c.Reads...), nil
		default:
			h.cleanLists(c, uses)
		}
	}
	by := registerWriters(uses)
	for x, reads := range h.Reads {
		for _, r := range reads {
			c := &h.Cells[r.Cell]
			if c.Reads = nil; c.Grows || r.Value == c.Initial {
				continue
			}
			switch w, ok := by[written{r.Cell, r.Value}]; {
			case ok && w != r.Txn, uses.Aborted(r.Cell, r.Value):
			case ok:
				h.flaw(Internal, r, r.Txn, r.Value)
			default:
				h.flaw(Unwritten, r, r.Txn, r.Value)
			}
		}
		h.Reads[x] = nil
	}
}

// registerWriters finds the transaction, or several, with a step that wrote each value.
func registerWriters(uses *spec.CellUses) map[written]int32 {
	by := map[written]int32{}
	for x, steps := range uses.Steps {
		for _, s := range steps {
			if s.Kind != spec.CellWrite {
				continue
			}
			if w, ok := by[written{s.Cell, s.Value}]; ok && w != int32(x) {
				by[written{s.Cell, s.Value}] = several
			} else {
				by[written{s.Cell, s.Value}] = int32(x)
			}
		}
	}
	return by
}

// repeats reports whether an element was added twice, or was there initially.
func (c *Cell) repeats() bool {
	seen := make(map[history.Value]bool, len(c.Writes))
	initial, _ := c.Initial.Elems()
	for _, v := range initial {
		seen[v] = true
	}
	for _, w := range c.Writes {
		for _, v := range w.List {
			if seen[v] {
				return true
			}
			seen[v] = true
		}
	}
	return false
}

// cleanLists checks the reads of a list or set, and keeps what they show of the
// order of completed appends.
func (h *History) cleanLists(c *Cell, uses *spec.CellUses) {
	all := slices.Concat(c.shown, c.Reads)
	slices.SortStableFunc(all, func(a, b *Access) int { return len(b.List) - len(a.List) })
	for _, r := range c.Reads {
		if w := c.WriteBy(r.Txn); w != nil && slices.ContainsFunc(w.List, func(v history.Value) bool { return slices.Contains(r.List, v) }) {
			h.flaw(Internal, r, r.Txn, history.Absent)
		}
	}
	c.shown = nil
	for i, r := range all {
		if i > 0 && hasPrefix(all[0].List, r.List) {
			continue
		}
		if list, ok := h.completedPart(c, r, uses); ok && !c.IsSet {
			c.shown = append(c.shown, &Access{Txn: r.Txn, Cell: r.Cell, List: list})
		}
	}
}

// completedPart returns the elements of r that completed transactions added, and
// those that the last of them had yet to add.
func (h *History) completedPart(c *Cell, r *Access, uses *spec.CellUses) (list []history.Value, ok bool) {
	var rest []history.Value
	seen := make(map[history.Value]bool, len(r.List))
	for _, v := range r.List {
		switch writers := c.Writers(v); {
		case seen[v]:
			h.flaw(Duplicate, r, r.Txn, v)
			return nil, false
		case writers == nil && !uses.Aborted(r.Cell, v):
			h.flaw(Unwritten, r, r.Txn, v)
			return nil, false
		case writers != nil && !uses.Pending[writers[0].Txn]:
			list, rest = append(list, v), writers[0].List[slices.Index(writers[0].List, v)+1:]
		}
		seen[v] = true
	}
	return append(list, rest...), true
}
