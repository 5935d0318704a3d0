package txn

// This file handles scans, such as SQL's SELECT with a condition. The rows that a scan returned are
// reads like any other. Each other cell in its range is a miss: a read that fits every version in
// which the row is absent or does not match the condition. For example, if T1 inserts row 5 and T2
// scans rows 1 to 9 without finding it, T2 has a miss of row 5 whose source is the initial state,
// so T2 missed the write of T1.
//
// There can be as many misses as scans times keys, so a miss becomes an Access only when it
// matters:
//
//   - Where a transaction reads one snapshot, the replay of serial.go keeps a table of the current
//     rows, and makes a miss for a row that is there although a scan did not return it.
//   - Elsewhere a miss is left out as long as the initial value and all writes that can be visible
//     to it fit. It then reads the latest visible one, which adds no dependency. So the history is
//     decided without the miss, and again with it if the commit order says otherwise.
//   - The few transactions that are to explain a violation get the misses of the cells that they
//     write.
//
// This is sound because leaving out a read never makes a violation.
//
// CellUses.Sorted lists the scanned cells in the order of their keys, and CellUses.Place has the
// index of each cell there. A spec.Scan covers the indexes From to To, and Found has those of its
// rows.

import (
	"cmp"
	"iter"
	"slices"
	"unsafe"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/internal/turn"
	"pinyon/engine/solver/txn/internal/rows"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// scan is one scan of a transaction. step is its index among the steps of txn.
type scan struct {
	*spec.Scan
	txn, step int32
	// settled has the indexes in CellUses.Sorted, ascending, at which the scan has no miss to
	// explain: its rows, and the cells whose value its transaction knew anyway.
	settled []int32
}

// missKey identifies a miss.
type missKey struct {
	scan *spec.Scan
	cell int32
}

// Fits reports whether the read r of a register can have found the value v. rows.Matches says that a
// scan would return a row with this key and value: it is not null, and meets the condition.
func (c *Cell) Fits(r *Access, v history.Value) bool {
	return v == r.Value || r.Scan != nil && !rows.Matches(r.Scan, c.Key, v)
}

// Candidates returns the writes of a register that fit the read r.
func (c *Cell) Candidates(r *Access) []*Access {
	if r.Scan == nil || r.Scan.Range.Where == nil {
		return c.Writers(r.Value)
	}
	return slices.DeleteFunc(slices.Clone(c.Writes), func(w *Access) bool { return !c.Fits(r, w.Value) })
}

// readsAnyVersion reports whether r may see any earlier version, although the other reads of its
// transaction may not. That is so for a miss at Repeatable.
func (h *History) readsAnyVersion(r *Access) bool { return r.Scan != nil && h.Strength == Repeatable }

// scansOf returns the scans of x.
func (h *History) scansOf(x int32) []scan {
	if h.scans == nil {
		return nil
	}
	return h.scans[x]
}

// newMiss makes the miss of a cell by s. Cell.countSources counts the versions that fit a read, up
// to 2, and sets its source if there is only one.
func (h *History) newMiss(s *scan, cell int32) *Access {
	r := &Access{
		Txn:     s.txn,
		Cell:    cell,
		Value:   history.Null,
		Version: Unplaced,
		Step:    s.step,
		Scan:    s.Scan,
		source:  severalSources,
	}
	h.Cells[cell].countSources(r)
	return r
}

// recordScan records the scan that is step i of x, and checks it against the writes of x so far. A
// scan with a Fault returned rows that no table could give.
func (h *History) recordScan(x int32, i int) {
	step := &h.uses.Steps[x][i]
	s := scan{Scan: h.uses.ScanOf(step), txn: x, step: int32(i)}
	s.settled = slices.Clip(s.Found)
	if s.Fault != "" {
		// A flaw needs a read, so a miss of the first row stands in for the scan.
		h.addFlaw(Misreported, h.newMiss(&s, h.uses.Sorted[s.Found[0]]), x, history.Absent)
		return
	}
	h.settleKnownCells(&s, Internal, h.Writes[x], func(c *Cell) []*Access { return c.Writes })
	h.scans[x] = append(h.scans[x], s)
}

// checkScansAgainstReads checks the scans of x against its other reads, at the strengths where all
// must see the same versions.
func (h *History) checkScansAgainstReads(x int32) {
	for i := range h.scansOf(x) {
		if h.Strength >= ReadAtomic && h.Strength != Repeatable {
			h.settleKnownCells(&h.scans[x][i], Unrepeatable, h.Reads[x], func(c *Cell) []*Access { return c.Reads })
		}
	}
}

// settleKnownCells settles the misses of s for which known, some accesses by the same transaction,
// already give the value. If that value is a row which s should have returned, it records a flaw of
// this kind. accessesOf returns the accesses of a cell that are of the same sort as known: its
// reads, or its writes.
func (h *History) settleKnownCells(s *scan, kind FlawKind, known []*Access, accessesOf func(*Cell) []*Access) {
	// Go through the cells of the range instead, if they are fewer.
	if cells := h.uses.Sorted[s.From:s.To]; len(cells) < len(known) {
		// s.txn is being recorded, so its latest access to a cell, if any, is the last in the list.
		known = algo.Map(cells, func(cell int32) *Access { return lastAccessBy(accessesOf(&h.Cells[cell]), s.txn) })
	}
	var more []int32
	for _, a := range known {
		if a == nil || !h.hasOpenMiss(s, a.Cell) {
			continue
		}
		more = append(more, h.uses.Place[a.Cell])
		if rows.Matches(s.Scan, h.Cells[a.Cell].Key, a.Value) {
			h.addFlaw(kind, &Access{Txn: s.txn, Cell: a.Cell, Scan: s.Scan}, s.txn, a.Value)
		}
	}
	if more != nil {
		s.settled = algo.SortedSet(append(more, s.settled...))
	}
}

// hasOpenMiss reports whether s covers a cell, did not return it, and has not settled it.
func (h *History) hasOpenMiss(s *scan, cell int32) bool {
	if !h.uses.Misses(s.Scan, cell) {
		return false
	}
	_, settled := slices.BinarySearch(s.settled, h.uses.Place[cell])
	return !settled
}

// checkMissedInitialRows checks that something removed each initial row that a scan did not return.
// It records at most one flaw for a scan.
func (h *History) checkMissedInitialRows() {
	if !h.hasInitialRows() {
		return
	}
	// kept has the initial rows that nobody deletes. A new table has all initial rows, and adds its
	// work to a counter, which is not needed here.
	kept := rows.NewTable(h.uses, new(int64))
	for _, cell := range h.uses.Sorted {
		if h.Cells[cell].Writers(history.Null) != nil {
			kept.Set(cell, history.Null)
		}
	}
	for x, scans := range h.scans {
		for i := range scans {
			h.budget.Check()
			s := &scans[i]
			flawed := func(cell int32) bool { return h.hasOpenMiss(s, cell) && h.lacksSource(h.newMiss(s, cell)) }
			// A row that only x itself deletes, after the scan, is not in kept. So the writes of x
			// are checked too.
			if slices.ContainsFunc(h.Writes[x], func(w *Access) bool { return flawed(w.Cell) }) {
				continue
			}
			// These are the rows of kept that match s, other than the settled ones.
			for cell := range kept.Rows(s.Scan, s.settled) {
				if flawed(cell) {
					break
				}
			}
		}
	}
}

// hasInitialRows reports whether there are scans, and a row in the initial state that they could
// find.
func (h *History) hasInitialRows() bool {
	return h.scans != nil && slices.ContainsFunc(h.uses.Sorted, func(cell int32) bool {
		return h.Cells[cell].Initial != history.Null
	})
}

// lacksSource reports whether no version that the miss r may see fits it, and records that as a
// flaw. An intermediate or a failed write that fits gives the flaw its kind; at ReadUncommitted,
// such a write is a legal source.
func (h *History) lacksSource(r *Access) bool {
	c := &h.Cells[r.Cell]
	dirty := h.Strength == ReadUncommitted
	if c.countSources(r) > 0 {
		return false
	}
	turn.AfterScan(&h.budget, len(c.Writes))
	for _, w := range c.Writes {
		for _, s := range h.uses.Steps[w.Txn] {
			if w.Txn != r.Txn && s.Cell == r.Cell && s.Kind.Updates() && c.Fits(r, s.Value) {
				if !dirty {
					h.addFlaw(Intermediate, r, w.Txn, s.Value)
				}
				return !dirty
			}
		}
	}
	// These are the values that failed transactions wrote.
	for _, v := range h.uses.Failed(r.Cell) {
		if c.Fits(r, v) {
			if !dirty {
				h.addFlaw(Unwritten, r, r.Txn, v)
			}
			return !dirty
		}
	}
	h.addFlaw(Unwritten, r, r.Txn, history.Null)
	return true
}

// hidesRow returns a test for the writes that can be the source of a miss: deletes and, if some
// scan has a condition, any write of a scanned cell.
func (h *History) hidesRow() func(w *Access) bool {
	conditional := h.scans != nil && slices.ContainsFunc(h.uses.Scans, func(s spec.Scan) bool {
		return s.Range.Where != nil
	})
	return func(w *Access) bool {
		return h.scans != nil && h.uses.Scanned(w.Cell) && (conditional || w.Value == history.Null)
	}
}

// missedRows yields the cells that s did not return although some version has a row that matches:
// the initial version, or that of a writer for which visible is true.
func (h *History) missedRows(s *scan, visible func(writer int32) bool) iter.Seq[int32] {
	return func(yield func(int32) bool) {
		h.budget.Check()
		for _, cell := range h.uses.Sorted[s.From:s.To] {
			c := &h.Cells[cell]
			turn.AfterScan(&h.budget, len(c.Writes))
			shows := func(w *Access) bool {
				return w.Txn != s.txn && visible(w.Txn) && rows.Matches(s.Scan, c.Key, w.Value)
			}
			if (rows.Matches(s.Scan, c.Key, c.Initial) || slices.ContainsFunc(c.Writes, shows)) &&
				h.hasOpenMiss(s, cell) && !yield(cell) {
				return
			}
		}
	}
}

// MissesOf lists the misses of x that need explaining if the history consists only of txns, which
// are ascending: those where the initial state or one of txns has a row that the scan should
// return.
func (h *History) MissesOf(x int32, txns []int32) (misses []*Access) {
	among := func(w int32) bool { _, ok := slices.BinarySearch(txns, w); return ok }
	for i := range h.scansOf(x) {
		for cell := range h.missedRows(&h.scans[x][i], among) {
			misses = append(misses, h.newMiss(&h.scans[x][i], cell))
		}
	}
	return misses
}

// readsAmong returns the reads of each of txns in program order, including the misses of the cells
// that txns write.
func (h *History) readsAmong(txns []int32) [][]*Access {
	// Indexes in CellUses.Sorted.
	var written []int32
	for _, x := range txns {
		for _, w := range h.Writes[x] {
			if h.scans != nil && h.uses.Scanned(w.Cell) {
				written = append(written, h.uses.Place[w.Cell])
			}
		}
	}
	written = algo.SortedSet(written)
	return algo.Map(txns, func(x int32) []*Access {
		var misses []*Access
		for i := range h.scansOf(x) {
			s := &h.scans[x][i]
			for k, _ := slices.BinarySearch(written, s.From); k < len(written) && written[k] < s.To; k++ {
				if cell := h.uses.Sorted[written[k]]; h.hasOpenMiss(s, cell) {
					misses = append(misses, h.newMiss(s, cell))
				}
			}
		}
		// A miss that may read any version, and fits the initial one, says nothing.
		return mergeByStep(h.Reads[x], slices.DeleteFunc(misses, func(r *Access) bool {
			return h.readsAnyVersion(r) && h.Cells[r.Cell].Fits(r, h.Cells[r.Cell].Initial)
		}))
	})
}

// withReadersAndSources returns txns together with a few readers of each of their writes, which
// show that nothing had deleted the row until then, and with the possible sources of their own
// reads.
func (h *History) withReadersAndSources(txns []int32) []int32 {
	all := slices.Clone(txns)
	for _, x := range txns {
		for _, w := range h.Writes[x][:min(len(h.Writes[x]), maxCompared)] {
			most := len(all) + maxCompared
			for _, r := range h.Cells[w.Cell].Reads {
				if r.source == x && len(all) < most {
					all = append(all, r.Txn)
				}
			}
		}
	}
	// A read with more than MaxCycle possible sources adds none.
	return sortedTxns(append(all, h.withSources(txns, MaxCycle)...))
}

// mergeByStep returns the reads and the misses of a transaction, sorted by step.
func mergeByStep(reads, misses []*Access) []*Access {
	if len(misses) == 0 {
		return reads
	}
	reads = slices.Concat(reads, misses)
	algo.SortStableFunc(reads, func(a, b *Access) int { return cmp.Compare(a.Step, b.Step) })
	return reads
}

// withoutScans returns a copy of h without scans. It has no misses until addMisses adds them, which
// leaves h as it is.
func (h *History) withoutScans() *History {
	part := *h
	part.scans = nil
	part.Cells = slices.Clone(h.Cells)
	part.Reads = slices.Clone(h.Reads)
	part.ambiguous = slices.Clip(h.ambiguous)
	for i := range part.Cells {
		part.Cells[i].Reads = slices.Clip(part.Cells[i].Reads)
	}
	return &part
}

// addMisses adds misses of x to the reads.
func (h *History) addMisses(x int32, misses []*Access) {
	h.Reads[x] = mergeByStep(h.Reads[x], misses)
	for _, r := range misses {
		h.Cells[r.Cell].Reads = append(h.Cells[r.Cell].Reads, r)
		if r.source == severalSources {
			h.ambiguous = append(h.ambiguous, r)
		}
	}
}

// missBytes estimates the memory for one miss that is made.
const missBytes = 2 * int64(unsafe.Sizeof(Access{}))

// decideWithMisses is History.decide for a history with scans, at the strengths where a transaction
// need not read one snapshot. It decides the history without misses, adds those that the resulting
// commit order calls into question, and repeats until it adds none.
func (h *History) decideWithMisses(r *order.Rules, commitOrder []int32, b *workMeter) outcome {
	part := h.withoutScans()
	made := map[missKey]bool{}
	// At ReadCommitted and Repeatable no write is visible to a miss, so only initial rows can
	// contradict one.
	writesAreVisible := h.Strength != ReadCommitted && h.Strength != Repeatable
	for {
		o := part.decide(r, commitOrder, b)
		known := len(made)
		if o.kind != spec.Consistent || !writesAreVisible && !h.hasInitialRows() {
			return o
		}
		commitOrder = o.commitOrder
		place := order.Places(commitOrder, len(commitOrder))
		for x, scans := range h.scans {
			var misses []*Access
			for i := range scans {
				s := &scans[i]
				b.work += int64(s.To-s.From) / 16 // a look at 16 cells costs about one unit
				if b.spent() {
					return outcome{kind: spec.Unknown}
				}
				for cell := range h.missedRows(s, part.mayBeVisible(s.txn, place, r)) {
					if key := (missKey{scan: s.Scan, cell: cell}); !made[key] {
						if miss := h.newMiss(s, cell); writesAreVisible || !h.followsCandidate(miss, place) {
							made[key] = true
							misses = append(misses, miss)
							b.bytes += missBytes
						}
					}
				}
			}
			part.addMisses(int32(x), misses)
		}
		if len(made) == known {
			return o
		}
	}
}

// followsCandidate reports whether some write that fits r has an earlier place in the commit order.
func (h *History) followsCandidate(r *Access, place []int32) bool {
	return slices.ContainsFunc(h.Cells[r.Cell].Candidates(r), func(w *Access) bool {
		return place[w.Txn] < place[r.Txn]
	})
}

// mayBeVisible returns a test on writers. It is true of every transaction whose writes x must see
// in the commit order given by place, whichever sources the reads of x have. It may be true of
// others too.
func (h *History) mayBeVisible(x int32, place []int32, rules *order.Rules) func(writer int32) bool {
	switch h.Strength {
	case ReadCommitted, Repeatable:
		return func(int32) bool { return false }
	case Causal, Parallel:
		return func(w int32) bool { return place[w] < place[x] }
	}
	// At MonotonicView and ReadAtomic, x sees those that it may have read from, and perhaps its
	// session.
	var seen []int32
	for _, r := range h.Reads[x] {
		seen = slices.AppendSeq(seen, h.readFrom(r))
		if r.source == severalSources {
			for _, w := range h.Cells[r.Cell].Candidates(r) {
				seen = append(seen, w.Txn)
			}
		}
	}
	turn.AfterScan(&h.budget, len(seen))
	seen = algo.SortedSet(seen)
	sessions := h.Strength == ReadAtomic &&
		slices.ContainsFunc(rules.Hard, func(s order.Source) bool { return !s.Hint })
	return func(w int32) bool {
		_, ok := slices.BinarySearch(seen, w)
		isOwn := rules.View.Process[w] == rules.View.Process[x] && !rules.View.Info[w]
		return place[w] < place[x] && (ok || sessions && isOwn)
	}
}

// firstWrongMiss returns a miss of x that is wrong at the current point of the replay, because
// s.table, the rows that the replayed writes have left, has one that the scan should have returned.
// It returns nil if there is none.
func (s *orderSearch) firstWrongMiss(x int32) *Access {
	for i := range s.h.scansOf(x) {
		scan := &s.h.scans[x][i]
		for cell := range s.table.Rows(scan.Scan, scan.settled) {
			// Each miss is made only once, since clauses refer to it by its address.
			r := s.misses[missKey{scan: scan.Scan, cell: cell}]
			if r == nil {
				r = s.h.newMiss(scan, cell)
				if r.source != Initial {
					// No arc puts the source before this new read yet. Treating the read as
					// ambiguous makes the search add one.
					r.source = severalSources
				}
				s.misses[missKey{scan: scan.Scan, cell: cell}] = r
				s.bytes += missBytes
			}
			return r
		}
	}
	return nil
}
