package txn

// This file adapts a History to ReadUncommitted, for history.go. At that strength a read may see
// any write of another transaction, even of one that failed. So a read has no source, and is
// removed once its values are known to have been written. All that reads still show is the order in
// which completed transactions appended to a list. That order must have no cycle (Adya's G0).
//
// An element is sure if one step of a completed transaction appended it, and no other step did. Any
// other element may stem from an attempt that failed or timed out, and so says nothing by its
// position. Whatever completed transactions appended before a sure element precedes it in every
// read. So each read is reduced to its sure elements, and lists.go orders the writes by what
// remains.
//
// A completed write is called retried if reads show all its elements, but none is sure. For
// example, an attempt to append 2 fails, a second succeeds, and a read finds [1, 2, 3]. The 2 may
// be that of the failed attempt. So the completed append of 2 follows that of 1, but may come
// before or after that of 3.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// cellValue is a value, or an element, in a cell.
type cellValue struct {
	cell  int32
	value history.Value
}

// allowDirtyReads checks that each value read was written by some step, and then removes the reads.
// Given Absent, uses.Aborted says whether a failed transaction added any amount to the cell.
// What they show of the order of appends is kept in Cell.orderOnlyReads and Cell.retried.
func (h *History) allowDirtyReads(uses *spec.CellUses) {
	for i := range h.Cells {
		if c := &h.Cells[i]; c.Grows {
			h.reduceDirtyReads(c, countElements(c, int32(i), uses))
		}
	}
	writerOf := registerWriters(uses)
	for x, reads := range h.Reads {
		for _, r := range reads {
			c := &h.Cells[r.Cell]
			c.Reads = nil
			if c.Grows || r.Value == c.Initial {
				continue
			}
			switch w, ok := writerOf[cellValue{cell: r.Cell, value: r.Value}]; {
			case ok && w != r.Txn, uses.Aborted(r.Cell, r.Value):
				// Another transaction wrote the value, perhaps one that failed.
			case uses.Aborted(r.Cell, history.Absent):
				// The cell is a counter to which only failed transactions added, so any value might
				// be their sum. Without a violation, the verdict is unknown, for this reason.
				h.Partial = true
				h.partialReason = unorderedAdditions
			case ok:
				// Only a later step of the reader's own transaction wrote the value.
				h.addFlaw(Internal, r, r.Txn, r.Value)
			default:
				h.addFlaw(Unwritten, r, r.Txn, r.Value)
			}
		}
		h.Reads[x] = nil
	}
}

// registerWriters maps each value of a register to the transaction with a step that wrote it, or to severalSources
// if there are several.
func registerWriters(uses *spec.CellUses) map[cellValue]int32 {
	writerOf := map[cellValue]int32{}
	for x, steps := range uses.Steps {
		for _, s := range steps {
			if s.Kind != spec.CellWrite {
				continue
			}
			if w, ok := writerOf[cellValue{cell: s.Cell, value: s.Value}]; ok && w != int32(x) {
				writerOf[cellValue{cell: s.Cell, value: s.Value}] = severalSources
			} else {
				writerOf[cellValue{cell: s.Cell, value: s.Value}] = int32(x)
			}
		}
	}
	return writerOf
}

// retriedBound says that a retried write comes after a version of its list, as the read shows.
type retriedBound struct {
	version int32
	read    *Access
}

// elementCounts counts the steps that added each element to a list or set, by the outcome of their
// transactions.
type elementCounts struct {
	completed, pending map[history.Value]int
	failed             func(history.Value) int
	isPending          []bool // by transaction
}

// countElements counts the elements of c, which has the number cell.
func countElements(c *Cell, cell int32, uses *spec.CellUses) *elementCounts {
	s := &elementCounts{
		completed: make(map[history.Value]int, len(c.Writes)),
		pending:   map[history.Value]int{},
		isPending: uses.Pending,
		failed:    func(v history.Value) int { return uses.Failures(cell, v) },
	}
	for _, w := range c.Writes {
		for _, v := range w.List {
			if uses.Pending[w.Txn] {
				s.pending[v]++
			} else {
				s.completed[v]++
			}
		}
	}
	return s
}

// total returns how many steps added v, whatever their outcome.
func (s *elementCounts) total(v history.Value) int {
	return s.completed[v] + s.pending[v] + s.failed(v)
}

// sure reports whether v was added exactly once, and by a completed transaction.
func (s *elementCounts) sure(v history.Value) bool { return s.completed[v] == 1 && s.total(v) == 1 }

func (s *elementCounts) unsure(v history.Value) bool { return !s.sure(v) }

func occurrences(list []history.Value, v history.Value) int {
	return algo.Count(list, func(elem history.Value) bool { return elem == v })
}

// reduceDirtyReads checks the reads of a list or set. For a list, it reduces the reads and the
// writes to their sure elements, and finds the retried writes.
func (h *History) reduceDirtyReads(c *Cell, s *elementCounts) {
	for _, r := range c.Reads {
		w := c.WriteBy(r.Txn)
		// A read must not have an element more often than other transactions added it.
		tooOften := func(v history.Value) bool { return occurrences(r.List, v) > s.total(v)-occurrences(w.List, v) }
		if w != nil && slices.ContainsFunc(w.List, tooOften) {
			h.addFlaw(Internal, r, r.Txn, history.Absent)
		}
	}
	all := slices.Concat(c.orderOnlyReads, c.Reads)
	algo.SortStableFunc(all, func(a, b *Access) int { return len(b.List) - len(a.List) })
	var reads []*Access
	observed := map[history.Value]bool{}
	for i, r := range all {
		// A prefix of the longest read shows nothing new.
		if (i == 0 || !hasPrefix(all[0].List, r.List)) && h.checkElementCounts(r, s) && !c.IsSet {
			reads = append(reads, r)
			for _, v := range r.List {
				observed[v] = true
				// If two completed steps appended an element, its position is not checked.
				h.Partial = h.Partial || s.completed[v] > 1
			}
		}
	}
	sureOrUnread := func(v history.Value) bool { return s.sure(v) || !observed[v] }
	retried := algo.Filter(c.Writes, func(w *Access) bool {
		return !s.isPending[w.Txn] && !slices.ContainsFunc(w.List, sureOrUnread)
	})
	c.orderOnlyReads = nil
	if retried != nil {
		c.retried = make(map[int32]retriedBound, len(retried))
	}
	for _, r := range reads {
		h.keepSureElements(c, r, s, retried)
	}
	for _, w := range c.Writes {
		if slices.ContainsFunc(w.List, s.sure) {
			w.List = slices.DeleteFunc(w.List, s.unsure)
			c.writers = nil
		}
	}
}

// checkElementCounts reports whether each element was added at least as often as r shows it. If
// not, it records a flaw.
func (h *History) checkElementCounts(r *Access, s *elementCounts) bool {
	h.budget.Check()
	seen := make(map[history.Value]int, len(r.List))
	for _, v := range r.List {
		seen[v]++
		switch {
		case seen[v] <= s.completed[v] || seen[v] <= s.total(v):
			continue
		case seen[v] == 1:
			h.addFlaw(Unwritten, r, r.Txn, v)
		default:
			h.addFlaw(Duplicate, r, r.Txn, v)
		}
		return false
	}
	return true
}

// keepSureElements adds an order-only read to c. It has the sure elements of r, followed by those
// that the last of their writers had yet to append. It also raises the bound of each retried write,
// which follows every version that begins in r before the write's own elements have all appeared.
// If r shows the elements of one transaction out of order, or mixed with those of another, it
// records a flaw instead.
func (h *History) keepSureElements(c *Cell, r *Access, s *elementCounts, retried []*Access) {
	h.budget.Check()
	part := &Access{Txn: r.Txn, Cell: r.Cell}
	// firstIndex has, for each element of r so far, the index at which it first appears.
	firstIndex := map[history.Value]int{}
	unseen := func(v history.Value) bool { _, ok := firstIndex[v]; return !ok }
	var last *Access         // the write of the latest sure element
	var rest []history.Value // the elements of that write that come after it
	var starts []int         // where each version begins in r
	for i, v := range r.List {
		if unseen(v) {
			firstIndex[v] = i
		}
		if s.unsure(v) {
			continue
		}
		w := c.Writers(v)[0]
		k := slices.Index(w.List, v)
		if slices.ContainsFunc(w.List[:k], unseen) {
			h.addFlaw(Intermediate, r, w.Txn, v)
			return
		}
		if w != last && slices.ContainsFunc(rest, unseen) {
			h.addFlaw(Interleaved, r, last.Txn, part.List[len(part.List)-1]).Rival = v
			return
		}
		if w != last {
			starts = append(starts, i)
		}
		part.List = append(part.List, v)
		last = w
		rest = w.List[k+1:]
	}
	part.List = append(part.List, slices.DeleteFunc(slices.Clone(rest), s.unsure)...)
	c.orderOnlyReads = append(c.orderOnlyReads, part)
	for _, w := range retried {
		end := len(r.List)
		if !slices.ContainsFunc(w.List, unseen) {
			end = firstIndex[slices.MaxFunc(w.List, func(a, b history.Value) int {
				return firstIndex[a] - firstIndex[b]
			})]
		}
		if version, _ := slices.BinarySearch(starts, end); int32(version) >= c.retried[w.Txn].version {
			c.retried[w.Txn] = retriedBound{version: int32(version), read: part}
		}
	}
}
