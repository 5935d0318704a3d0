package txn

// This file is the first stage of a check. It turns the steps of the transactions into a History:
// for each cell, who read and who wrote it, and for each read its source. It looks at values only,
// so the result holds whatever the times and the order were.
//
// For example, T1 writes x = 1 and then x = 2, and T2 reads x = 2. T1 gets one write, with the
// value 2, and T2 one read, with the source T1. Had T2 read 1, that would be a flaw: an
// intermediate read. Had T3 also written 2, the read would be ambiguous.
//
// The time is about linear in the size of the steps. Registers are analyzed here, lists in
// lists.go, sets in sets.go, and scans in scans.go.

import (
	"cmp"
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/solver/internal/turn"
	"pinyon/engine/spec"
)

// Strength says which versions a transaction may read. Each strength implies those before it, with
// the exceptions of Level.Implies. docs/reference/levels.md has the definitions.
type Strength uint8

// The strengths.
const (
	ReadUncommitted Strength = iota // a read may see any write
	ReadCommitted                   // a read sees some committed version
	MonotonicView                   // later reads see what was read from: Biswas and Enea's read committed
	ReadAtomic                      // a transaction sees all writes of another, or none
	Causal                          // it also sees what those that it sees have seen
	Parallel                        // Causal without lost updates: parallel snapshot isolation
	Prefix                          // it sees a snapshot: all commits up to some point
	Snapshot                        // Prefix without lost updates
	Repeatable                      // Serializable, but a scan may miss a row as at ReadCommitted
	Serializable                    // it sees all earlier commits
)

// Initial stands for the initial state where a transaction is expected.
const Initial int32 = -1

// Unplaced is the Version of an Access for which the reads show none, as always for a register.
const Unplaced = -1

// Access is what a transaction found in a cell apart from its own changes (a read),
// or the net change that it made (a write).
type Access struct {
	Txn, Cell int32
	Value     history.Value // of a register
	// List has, for a list or set, the elements that a write added. For a read it has the elements
	// found, without the initial ones and the transaction's own.
	List []history.Value
	// Version is the version of a list or set that was read, or the first one that is
	// known to hold a write. Version i consists of Cell.Versions[:i].
	Version int32
	// Step is the index of a read among the steps of its transaction. The reads of a scan
	// have that of the scan.
	Step int32
	// Scan is set if the read is a miss of this scan (scans.go). Its Value is then null.
	Scan *spec.Scan

	// source is, for a read, the transaction that wrote the version which it saw, or Initial. It is
	// severalSources if the read is ambiguous, which means that its value fits several versions.
	source int32
}

// Cell is a register, a list or a set, with all its accesses. A register that holds history.Null has
// no row. Lists and sets only grow, so their reads show the order of their versions.
type Cell struct {
	Key, Initial history.Value
	// Grows says that the cell is a list or a set, and IsSet which of the two.
	Grows, IsSet bool
	// Reads and Writes are in ascending order of their transactions.
	Reads, Writes []*Access
	// Versions has those writes of a list or set that some read shows, sorted by Version. All other
	// writes come later.
	Versions []*Access
	// Longest is the read of a list or set that shows the most, or nil.
	Longest *Access

	// isSum says that its writes add an amount, and that its reads find the total (counters.go).
	isSum bool
	// retried has, by transaction, the writes that may come earlier than the end of Versions
	// although they are not in it. It is used only at ReadUncommitted (uncommitted.go).
	retried map[int32]retriedBound
	// orderOnlyReads are made-up reads of a list, which only serve to show the order of its writes.
	orderOnlyReads []*Access
	// writers is the index behind Writers. It is built on demand.
	writers map[history.Value][]*Access
}

// History is what transactions read and wrote, as far as values show it.
type History struct {
	Strength Strength
	Cells    []Cell
	// Reads and Writes are indexed by transaction. The reads are in program order; from ReadAtomic
	// on, only the first read of each cell is kept. There is one write for each cell written.
	Reads, Writes [][]*Access
	// Flaws are the impossible reads. If there are any, the Versions of a cell may be cut short.
	Flaws []Flaw
	// Partial says that some reads or elements are left out, so that only a violation counts, and a
	// pass does not.
	Partial bool

	uses *spec.CellUses
	// scans is indexed by transaction. It is nil if there are no scans.
	scans     [][]scan
	ambiguous []*Access // the reads whose source the values do not determine
	// maybeSeen has the pending transactions that may or may not have been read from, ascending.
	maybeSeen []int32
	// partialReason says why the history is Partial, unless the reason is repeated elements.
	partialReason string
	// unusedAccesses is memory for newAccess.
	unusedAccesses []Access
	budget         budget.Budget
}

// New analyzes the steps. It returns nil unless each cell is used in one way only,
// as a register, a list or a set. b can interrupt the analysis, but not its later use.
func New(uses *spec.CellUses, strength Strength, b budget.Budget) *History {
	h := newHistory(uses, strength, b)
	if h != nil {
		h.budget = budget.Budget{}
	}
	return h
}

// newHistory is New, except that the History keeps the budget, so that its later use can be
// interrupted too.
func newHistory(uses *spec.CellUses, strength Strength, b budget.Budget) *History {
	if uses == nil || uses.Numbers {
		return nil
	}
	b.Check()
	h := &History{Strength: strength, uses: uses, budget: b}
	if uses.Scans != nil {
		h.scans = make([][]scan, len(uses.Steps))
	}
	if !h.layOut(uses) {
		return nil
	}
	if strength > ReadUncommitted && slices.ContainsFunc(h.Cells, func(c Cell) bool { return c.IsSet }) {
		// An element that a set gets twice hides what a read saw, so it is left out (repeats.go).
		if rest := withoutRepeats(uses); rest != nil {
			h = newHistory(rest, strength, b)
			h.Partial = true
			return h
		}
	}
	for x, steps := range uses.Steps {
		b.Check()
		h.recordSteps(int32(x), steps)
	}
	// Something must have removed each initial row that a scan did not return. At ReadUncommitted,
	// nothing more is asked of scans, and reads only show the order of appends (uncommitted.go).
	h.checkMissedInitialRows()
	if strength == ReadUncommitted {
		h.scans = nil
		h.allowDirtyReads(uses)
	}
	for i := range h.Cells {
		b.Check()
		switch c := &h.Cells[i]; {
		case c.IsSet:
			h.orderSetVersions(c)
		case c.Grows:
			h.orderListVersions(c)
		case c.isSum:
			h.checkSumBounds(c)
		default:
			h.findSources(c, uses)
		}
	}
	// The first flaw is the one that is shown, so it should be none that a statement explains by missing its row.
	isCertain := func(f Flaw) bool {
		mayMiss := func(s spec.CellUse) bool { return s.MayMiss && s.Cell == f.Cell }
		return f.Kind != Internal || !slices.ContainsFunc(uses.Steps[f.Txn], mayMiss)
	}
	if i := slices.IndexFunc(h.Flaws, isCertain); i > 0 {
		h.Flaws[0], h.Flaws[i] = h.Flaws[i], h.Flaws[0]
	}
	if h.Flaws == nil && slices.Contains(uses.Pending, true) {
		h.dropUnseenWrites(uses.Pending)
	}
	return h
}

// recordSteps records the reads, writes and scans of transaction x.
func (h *History) recordSteps(x int32, steps []spec.CellUse) {
	step := 0
	for i := range steps {
		s := &steps[i]
		// The rows of a scan follow it as steps of their own (RowForm), but count as part of its
		// step.
		if s.Form != spec.RowForm {
			step = i
		}
		switch {
		case s.Kind.Updates():
			h.recordWrite(x, s)
		case s.Kind == spec.CellScan:
			h.recordScan(x, i)
		default:
			h.recordRead(x, int32(step), s, steps[i:])
		}
	}
	h.checkScansAgainstReads(x)
}

// layOut finds the kind of each cell, and allocates the memory for all accesses at once. It reports
// false if a cell is used in two ways, or if an object with scans has a list or set.
func (h *History) layOut(uses *spec.CellUses) bool {
	n := len(uses.Steps)
	total := 0
	for _, steps := range uses.Steps {
		total += len(steps)
	}
	h.Cells = make([]Cell, len(uses.Key))
	h.Reads = make([][]*Access, n)
	h.Writes = make([][]*Access, n)
	h.unusedAccesses = make([]Access, total)
	// Each access is in two lists: that of its transaction and that of its cell.
	backing := make([]*Access, 2*total)
	// take returns an empty list with room for n accesses.
	take := func(n int) (list []*Access) {
		list = backing[:0:n]
		backing = backing[n:]
		return list
	}
	counts := make([]struct{ all, writes int }, len(h.Cells))
	for x, steps := range uses.Steps {
		writes := 0
		for i := range steps {
			if steps[i].Kind == spec.CellScan {
				continue
			}
			kind := steps[i].Kind
			c := &h.Cells[steps[i].Cell]
			count := &counts[steps[i].Cell]
			isSet := kind == spec.CellReadSet || kind == spec.CellInsert
			grows := isSet || kind == spec.CellReadList || kind == spec.CellAppend
			// Scanned says that some operation scans the object to which the cell belongs.
			if count.all > 0 && (c.Grows != grows || c.IsSet != isSet) || grows && uses.Scanned(steps[i].Cell) {
				return false
			}
			c.Grows = grows
			c.IsSet = isSet
			c.isSum = c.isSum || kind == spec.CellAdd
			count.all++
			if kind.Updates() {
				writes++
				count.writes++
			}
		}
		h.Reads[x] = take(len(steps) - writes)
		h.Writes[x] = take(writes)
	}
	for i, count := range counts {
		c := &h.Cells[i]
		c.Key = uses.Key[i]
		c.Initial = uses.Initial[i]
		c.Reads = take(count.all - count.writes)
		c.Writes = take(count.writes)
	}
	return true
}

// newAccess returns an access of a cell by x, with no version and no source yet. It uses the memory from layOut.
func (h *History) newAccess(x, cell int32) *Access {
	a := &h.unusedAccesses[0]
	a.Txn = x
	a.Cell = cell
	a.Version = Unplaced
	a.source = severalSources
	h.unusedAccesses = h.unusedAccesses[1:]
	return a
}

// lastAccessBy returns the last access of a list if it is by x, and otherwise nil. While x is being
// recorded, that is its latest access.
func lastAccessBy(list []*Access, x int32) *Access {
	if n := len(list); n > 0 && list[n-1].Txn == x {
		return list[n-1]
	}
	return nil
}

// recordWrite adds the update s to the net write of x to its cell.
func (h *History) recordWrite(x int32, s *spec.CellUse) {
	c := &h.Cells[s.Cell]
	w := lastAccessBy(c.Writes, x)
	if w == nil {
		w = h.newAccess(x, s.Cell)
		c.Writes = append(c.Writes, w)
		h.Writes[x] = append(h.Writes[x], w)
	}
	if c.Grows {
		w.List = append(w.List, s.Value)
	} else {
		w.Value = s.Value
	}
}

// recordRead records the read s, which is step number step of x. rest has the steps of x from s on.
// A read that only the transaction's own write or an earlier read determines is checked here, and
// is not kept.
func (h *History) recordRead(x, step int32, s *spec.CellUse, rest []spec.CellUse) {
	c := &h.Cells[s.Cell]
	r := h.newAccess(x, s.Cell)
	ownWrite := lastAccessBy(c.Writes, x)
	r.Step = step
	// trimSet and trimList set r.List to the elements found, less the initial ones and those of ownWrite. They
	// report false after recording a flaw.
	switch {
	case c.IsSet:
		if !h.trimSet(r, s.List, ownWrite) {
			return
		}
	case c.Grows:
		if !h.trimList(r, s.List, ownWrite) {
			return
		}
		if h.Strength == ReadUncommitted {
			// A dirty read may show other appends before the later ones of x, so these are left
			// to uncommitted.go.
			rest = nil
		}
		if ownWrite != nil {
			// The appends of x directly follow what r read, which an order-only read records.
			c.addOwnAppends(r, ownWrite, rest)
		}
	case ownWrite != nil:
		if ownWrite.Value != s.Value {
			h.addFlaw(Internal, r, x, s.Value)
		}
		return
	default:
		r.Value = s.Value
	}
	if first := lastAccessBy(c.Reads, x); first == nil || h.Strength < ReadAtomic {
		c.Reads = append(c.Reads, r)
		h.Reads[x] = append(h.Reads[x], r)
	} else if first.Value != r.Value || !slices.Equal(first.List, r.List) {
		h.addDisagreement(Unrepeatable, r, first)
	}
}

// findSources finds the source of each read of the register c. A read with several is added to
// h.ambiguous, and a read with none is a flaw.
func (h *History) findSources(c *Cell, uses *spec.CellUses) {
	var replaced map[history.Value]int32
	var writers []*Access
	for i, r := range c.Reads {
		if i == 0 || r.Value != c.Reads[i-1].Value {
			writers = c.Writers(r.Value)
		}
		switch sources := c.countAmong(r, writers); {
		case sources > 1:
			h.ambiguous = append(h.ambiguous, r)
		case sources == 0:
			if replaced == nil {
				replaced = c.everWritten(uses)
			}
			// No transaction left this value, but one may have written it and then replaced it.
			if x, ok := replaced[r.Value]; ok {
				h.addFlaw(Intermediate, r, x, r.Value)
			} else {
				h.addFlaw(Unwritten, r, r.Txn, r.Value)
			}
		}
	}
}

// severalSources stands for more than one transaction, where one is expected.
const severalSources int32 = -2

// everWritten maps each value that a step wrote to c to a transaction of such a step.
func (c *Cell) everWritten(uses *spec.CellUses) map[history.Value]int32 {
	by := map[history.Value]int32{}
	for _, w := range c.Writes {
		for _, s := range uses.Steps[w.Txn] {
			if s.Kind.Updates() && s.Cell == w.Cell {
				by[s.Value] = w.Txn
			}
		}
	}
	return by
}

// countSources counts the versions of a register that r may have read, up to 2, and
// notes the source if there is only one.
func (c *Cell) countSources(r *Access) int { return c.countAmong(r, c.Candidates(r)) }

// countAmong is countSources, given the writes that fit r.
func (c *Cell) countAmong(r *Access, candidates []*Access) (n int) {
	if c.Fits(r, c.Initial) {
		r.source = Initial
		n = 1
	}
	for _, w := range candidates {
		if w.Txn == r.Txn {
			continue
		}
		r.source = w.Txn
		n++
		if n > 1 {
			r.source = severalSources
			break
		}
	}
	return n
}

// dropUnseenWrites removes the writes of the pending transactions that no read can have seen, since
// these may as well not have committed. It lists in h.maybeSeen those that perhaps were seen.
func (h *History) dropUnseenWrites(pending []bool) {
	seen := make([]bool, len(pending))
	maybe := make([]bool, len(pending))
	// hidesRow reports whether a write can be the reason why a scan did not return a row.
	hidesRow := h.hidesRow()
	for i := range h.Cells {
		for _, w := range h.Cells[i].Versions {
			seen[w.Txn] = true
		}
		for _, w := range h.Cells[i].Writes {
			maybe[w.Txn] = maybe[w.Txn] || h.Cells[i].isSum || hidesRow(w)
		}
		for _, r := range h.Cells[i].Reads {
			if r.source >= 0 {
				seen[r.source] = true
			}
		}
	}
	// Many reads share one list of writers, which is recognized by its address and marked once.
	done := map[**Access]bool{}
	for _, r := range h.ambiguous {
		for _, v := range append([]history.Value{r.Value}, r.List...) {
			if writers := h.Cells[r.Cell].Writers(v); len(writers) > 0 && !done[&writers[0]] {
				done[&writers[0]] = true
				for _, w := range writers {
					maybe[w.Txn] = true
				}
			}
		}
	}
	for x := range pending {
		if pending[x] && !seen[x] && maybe[x] {
			h.maybeSeen = append(h.maybeSeen, int32(x))
		} else if pending[x] && !seen[x] {
			h.Writes[x] = nil
		}
	}
	for i := range h.Cells {
		c := &h.Cells[i]
		c.Writes = slices.DeleteFunc(c.Writes, func(w *Access) bool { return h.Writes[w.Txn] == nil })
		c.writers = nil
	}
}

// fewWrites is the number of writes up to which scanning them beats an index.
const fewWrites = 32

// Writers returns the writes that leave v in a register, or add v to a list or set. The caller must
// not change the result.
func (c *Cell) Writers(v history.Value) (writers []*Access) {
	// with appends write i to a list. A list of one is a slice of c.Writes, which saves an
	// allocation.
	with := func(list []*Access, i int) []*Access {
		if list == nil {
			return c.Writes[i : i+1 : i+1]
		}
		return append(list, c.Writes[i])
	}
	// A long list is looked up once for each of its elements, so it gets an index too.
	if len(c.Writes) <= fewWrites && (c.Longest == nil || len(c.Longest.List) <= 2*fewWrites) {
		for i, w := range c.Writes {
			if !c.Grows && w.Value == v || slices.Contains(w.List, v) {
				writers = with(writers, i)
			}
		}
		return writers
	}
	if c.writers == nil {
		c.writers = make(map[history.Value][]*Access, len(c.Writes))
		for i, w := range c.Writes {
			if !c.Grows {
				c.writers[w.Value] = with(c.writers[w.Value], i)
			}
			for _, elem := range w.List {
				if list := c.writers[elem]; lastAccessBy(list, w.Txn) == nil {
					c.writers[elem] = with(list, i)
				}
			}
		}
	}
	return c.writers[v]
}

// WriteBy returns the write of transaction x, or nil.
func (c *Cell) WriteBy(x int32) *Access {
	i, ok := slices.BinarySearchFunc(c.Writes, x, func(w *Access, x int32) int { return cmp.Compare(w.Txn, x) })
	if ok {
		return c.Writes[i]
	}
	return nil
}

// Sources lists the transactions, or Initial, that the register read r may have read from under the
// hard order o. It leaves out the writers that follow r. From ReadAtomic on, it also leaves out
// those that precede cover, whose write would hide theirs. cover is the last to be called of the
// given writes of the cell that precede r, or Initial if none does.
func (h *History) Sources(r *Access, o Order, writes []*Access) (sources []int32, cover int32) {
	c := &h.Cells[r.Cell]
	cover = Initial
	for _, w := range slices.Backward(writes) {
		if h.Strength >= ReadAtomic && !h.readsAnyVersion(r) &&
			(cover == Initial || o.Call[w.Txn] > o.Call[cover]) && o.Precedes(w.Txn, r.Txn) {
			cover = w.Txn
		}
	}
	if cover == Initial && c.Fits(r, c.Initial) {
		sources = append(sources, Initial)
	}
	candidates := c.Candidates(r)
	turn.AfterScan(&h.budget, len(writes)+len(candidates))
	for _, w := range candidates {
		if w.Txn != r.Txn && !o.Precedes(r.Txn, w.Txn) && (cover == Initial || !o.Precedes(w.Txn, cover)) {
			sources = append(sources, w.Txn)
		}
	}
	return sources, cover
}

// Source returns the transaction, or Initial, that made the version which r read,
// if values alone determine it. For a set it is one of the latest.
func (r *Access) Source() (txn int32, ok bool) { return r.source, r.source != severalSources }

// includes reports whether the version that r read from a list or set includes the write w.
func (r *Access) includes(w *Access) bool { return w.Version != Unplaced && w.Version <= r.Version }
