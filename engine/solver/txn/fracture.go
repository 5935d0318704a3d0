package txn

// This file finds the fractured reads of lists that the levels from MonotonicView to Causal allow.
//
// Their published definitions are about registers, where a read sees one write. For a list, that is its last append.
// But the list shows the earlier appends too. If T1 appends 1 to x and to y, and T2 appends 2 to x, then a reader of
// x = [1, 2] and y = [] has read only from T2, and passes read atomic. Yet it plainly saw half of T1. The verdict
// follows the definitions, and the caller warns.

import (
	"math"
	"slices"

	"pinyon/engine/history"
)

// Fracture says that the transaction Reader saw what Writer appended to the list Seen, but not what it appended to the
// list Missed.
type Fracture struct {
	Reader, Writer int32
	Seen, Missed   history.Value
}

// appendOrder lists the appends to one list, for finding those that a read missed.
type appendOrder struct {
	// writes has the Versions of the list, and then the writes that no read shows. A read missed writes[Version:].
	writes []*Access
	// lastSeen[v] is the greatest transaction in writes[:v], and firstMissed[v] the least in writes[v:].
	lastSeen, firstMissed []int32
}

func newAppendOrder(c *Cell) *appendOrder {
	a := &appendOrder{writes: slices.Concat(c.Versions, c.layerAfter(int32(len(c.Versions))))}
	n := len(a.writes)
	a.lastSeen = make([]int32, n+1)
	a.firstMissed = make([]int32, n+1)
	a.lastSeen[0] = Initial
	a.firstMissed[n] = math.MaxInt32
	for i := range n {
		a.lastSeen[i+1] = max(a.lastSeen[i], a.writes[i].Txn)
		a.firstMissed[n-1-i] = min(a.firstMissed[n-i], a.writes[n-1-i].Txn)
	}
	return a
}

// findFracture returns the first Fracture of a history that has passed. At MonotonicView, the read that missed the
// write must come after the read that saw the other.
//
// A missed writer matters only if its number is at most that of some writer that the reader saw. Numbers roughly follow
// time, so that leaves few to look at for each read.
func (h *History) findFracture() (f Fracture, found bool) {
	if h.Strength < MonotonicView || h.Strength > Causal {
		return f, false
	}
	orders := make([]*appendOrder, len(h.Cells)) // nil for a cell that is no list
	for i := range h.Cells {
		if c := &h.Cells[i]; c.Grows && !c.IsSet && len(c.Reads) > 0 {
			orders[i] = newAppendOrder(c)
		}
	}
	for _, reads := range h.Reads {
		h.budget.Check()
		lastSeen := Initial
		for _, r := range reads {
			if order := orders[r.Cell]; order != nil && r.Version != Unplaced {
				lastSeen = max(lastSeen, order.lastSeen[r.Version])
			}
		}
		for _, r := range reads {
			order := orders[r.Cell]
			if order == nil || r.Version == Unplaced {
				continue
			}
			for v := r.Version; order.firstMissed[v] <= lastSeen; v++ {
				writer := order.writes[v].Txn
				if seen := h.readThatShows(writer, r, reads); seen != nil {
					return Fracture{Reader: r.Txn, Writer: writer, Seen: h.Cells[seen.Cell].Key, Missed: h.Cells[r.Cell].Key}, true
				}
			}
		}
	}
	return f, false
}

// readThatShows returns one of reads that has an append of writer, and so should make writer visible to the read missed.
// It returns nil if there is none.
func (h *History) readThatShows(writer int32, missed *Access, reads []*Access) *Access {
	for _, r := range reads {
		if r == missed && h.Strength == MonotonicView {
			break
		}
		if w := h.Cells[r.Cell].WriteBy(writer); w != nil && h.Cells[r.Cell].Grows && r.includes(w) {
			return r
		}
	}
	return nil
}
