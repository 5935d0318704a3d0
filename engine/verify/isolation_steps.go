package verify

// This file prepares transactions for an execution. execution.load sorts the steps of each transaction into
// updates, and reads that must be matched with a version. It also does the checks that need no commit order: that
// each transaction sees its own updates, and at read-uncommitted that somebody wrote each value that was read.
//
// When only a few transactions of a history are checked, the values that the other transactions wrote are ignored:
// reads of these values are dropped, and these elements are removed from lists and sets.

import (
	"math/big"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// content is what a cell holds: a value for a register or a number, and elems for a list or a set.
type content struct {
	value history.Value
	elems []history.Value
}

// after returns the content that results from the update s. It may append to the array behind c.elems. Appending
// or inserting Absent, which stands for an ignored element, changes nothing.
func (c content) after(s spec.CellUse) content {
	switch s.Kind {
	case spec.CellWrite:
		return content{value: s.Value}
	case spec.CellAdd:
		a := new(big.Int)
		b := new(big.Int)
		a.SetString(c.value.Text(), 10) // null counts as 0
		b.SetString(s.Value.Text(), 10)
		sum, _ := history.Number(a.Add(a, b).String())
		return content{value: sum}
	}
	if s.Value == history.Absent || s.Kind == spec.CellInsert && slices.Contains(c.elems, s.Value) {
		return c
	}
	return content{elems: append(c.elems, s.Value)}
}

// txnRead is a read that needs a version, or a scan.
type txnRead struct {
	spec.CellUse
	// ownUpdates are the earlier updates of the same transaction to the cell. For a scan, they are those to any
	// cell.
	ownUpdates []spec.CellUse
	// sourceIgnored says that the last writer of the list is not among the transactions being checked.
	sourceIgnored bool
	// step numbers the steps of the transaction. All reads that come from one scan have the same number.
	step int
	// wouldMatch is set only for a miss. It reports whether the scan would have returned the cell with this value.
	wouldMatch func(history.Value) bool
}

// variant is the reads and updates of a transaction, for one choice of the outcomes that are unknown.
type variant struct {
	reads   []txnRead
	updates []spec.CellUse
}

// returns reports whether r gives its recorded result if the cell holds c before the updates of r's own
// transaction.
func (r *txnRead) returns(c content) bool {
	if r.wouldMatch != nil {
		return !r.wouldMatch(c.value)
	}
	if r.Kind != spec.CellRead && (len(c.elems) > len(r.List) || len(c.elems)+len(r.ownUpdates) < len(r.List)) {
		return false
	}
	c.elems = slices.Clip(c.elems)
	for _, s := range r.ownUpdates {
		c = c.after(s)
	}
	switch r.Kind {
	case spec.CellReadList:
		return slices.Equal(c.elems, r.List)
	case spec.CellReadSet:
		elems := slices.Clone(c.elems)
		slices.SortFunc(elems, history.Compare)
		return slices.Equal(elems, r.List)
	}
	return c.value == r.Value
}

// cellValue is a value or an element in a cell.
type cellValue struct {
	cell  int32
	value history.Value
}

// writtenOutside returns the values and elements that a read can have got from transactions other than txns. A
// value that its own transaction overwrote counts only at read-uncommitted.
func (e *execution) writtenOutside(txns []int32) map[cellValue]bool {
	outside := map[cellValue]bool{}
	for x, steps := range e.uses.Steps {
		replaced := map[int32]bool{}
		for _, s := range slices.Backward(steps) {
			if s.Kind.Updates() && !replaced[s.Cell] && !slices.Contains(txns, int32(x)) {
				outside[cellValue{cell: s.Cell, value: s.Value}] = true
				replaced[s.Cell] = s.Kind == spec.CellWrite && e.rule != anyWrite
			}
		}
	}
	return outside
}

// load sets the initial version of each cell and the variants of txns, leaving out the values in ignored. That is
// sound, because a history that the level allows is still allowed when a value is ignored everywhere. load returns
// false if txns are a violation in any commit order.
func (e *execution) load(txns []int32, ignored map[cellValue]bool) bool {
	for cell, initial := range e.uses.Initial {
		elems, _ := initial.Elems()
		first := content{value: initial, elems: withoutIgnored(ignored, int32(cell), elems)}
		e.versions[cell] = []version{{txn: -1, content: first}} // no transaction wrote it
	}
	// A scan may have missed a row because of a value that one of the other transactions wrote.
	if e.uses.Scans != nil {
		e.outsideValues = byCell(ignored)
	}
	for _, x := range txns {
		// A pending transaction has several lists of steps if its deletes may or may not have found their rows.
		for _, steps := range e.possibleSteps(x) {
			if t, ok := e.variantOf(steps, ignored); ok {
				e.variants[x] = append(e.variants[x], t)
			}
		}
		e.hasSeveralVariants = e.hasSeveralVariants || len(e.variants[x]) > 1
		if e.variants[x] == nil {
			return false
		}
	}
	return e.rule != anyWrite || e.allWritten(txns)
}

// withoutIgnored returns a copy of list, which holds elements of the cell, without the ignored elements.
func withoutIgnored(ignored map[cellValue]bool, cell int32, list []history.Value) []history.Value {
	isIgnored := func(v history.Value) bool { return ignored[cellValue{cell: cell, value: v}] }
	return slices.DeleteFunc(slices.Clone(list), isIgnored)
}

// variantOf sorts the steps of one transaction into reads and updates. ok is false if the transaction contradicts
// itself, or if no table can give the result of one of its scans.
func (e *execution) variantOf(steps []spec.CellUse, ignored map[cellValue]bool) (t variant, ok bool) {
	ownValues := map[int32][]history.Value{} // by cell: the values of the updates so far
	ownUpdates := map[int32][]spec.CellUse{} // by cell: those updates, with Absent in place of an ignored element
	step := 0
	// rowsRead collects the reads of registers that the transaction had not written, to compare them with its
	// scans.
	var rowsRead []spec.CellUse
	for _, s := range steps {
		// A step of RowForm is a row that the preceding scan returned.
		if s.Form != spec.RowForm {
			step++
		}
		own := ownValues[s.Cell]
		r := txnRead{CellUse: s, ownUpdates: ownUpdates[s.Cell], step: step}
		// For a read of a list, s.List[:inherited] came from other transactions, and the rest must be its own
		// appends.
		inherited := len(s.List) - len(own)
		if s.Kind == spec.CellRead && own == nil && e.uses.Scans != nil {
			rowsRead = append(rowsRead, s)
		}
		switch {
		case s.Kind == spec.CellScan:
			// Fault says why no table can give the rows of the scan, such as a key outside its range.
			if scan := e.uses.ScanOf(&s); scan.Fault != "" || !e.scanSeesOwnWrites(scan, ownValues) {
				return t, false
			}
			r.ownUpdates = t.updates
			t.reads = append(t.reads, r)
		case s.Kind.Updates():
			ownValues[s.Cell] = append(own, s.Value)
			if s.Kind != spec.CellWrite && ignored[cellValue{cell: s.Cell, value: s.Value}] {
				s.Value = history.Absent
			}
			ownUpdates[s.Cell] = append(r.ownUpdates, s)
			t.updates = append(t.updates, s)
		case own != nil && r.ownUpdates[0].Kind == spec.CellWrite:
			// The transaction has overwritten the cell, so the result depends on no version.
			if !r.returns(content{}) {
				return t, false
			}
		case s.Kind == spec.CellReadList && (inherited < 0 || !slices.Equal(s.List[inherited:], own)):
			return t, false
		case !ignored[cellValue{cell: s.Cell, value: s.Value}]:
			r.List = withoutIgnored(ignored, s.Cell, s.List)
			r.sourceIgnored = s.Kind == spec.CellReadList && inherited > 0 &&
				ignored[cellValue{cell: s.Cell, value: s.List[inherited-1]}]
			t.reads = append(t.reads, r)
		}
	}
	// From atomicView on, all reads of a cell see one version, so a scan must not miss a row that another step
	// read.
	contradictory := func(r txnRead) bool { return e.scanMissesRowRead(&r, rowsRead) }
	return t, e.rule < atomicView || !slices.ContainsFunc(t.reads, contradictory)
}

// allWritten is the check of reads at read-uncommitted. It reports whether each value or element that txns read
// was there initially or was written by some step, even by a step of a failed transaction.
func (e *execution) allWritten(txns []int32) bool {
	// supply counts the updates that wrote each value. While x is checked, the updates of x are subtracted.
	supply := map[cellValue]int{}
	count := func(steps []spec.CellUse, by int) {
		for _, s := range steps {
			if s.Kind.Updates() {
				supply[cellValue{cell: s.Cell, value: s.Value}] += by
			}
		}
	}
	for _, steps := range e.uses.Steps {
		count(steps, 1)
	}
	written := byCell(supply)
	for _, x := range txns {
		count(e.uses.Steps[x], -1)
		// readsOf replaces each scan by its misses. Under anyWrite, each transaction has only one variant.
		for _, r := range e.readsOf(&e.variants[x][0]) {
			// In a small history, a read of a counter must be the sum of some additions (isolation_counters.go).
			if e.isSmallCounter(r) {
				if !e.isDirtySum(x, r) {
					return false
				}
				continue
			}
			if r.wouldMatch == nil && !e.readIsSupplied(r, supply) ||
				r.wouldMatch != nil && !e.missIsSupplied(&r, supply, written[r.Cell]) {
				return false
			}
		}
		count(e.uses.Steps[x], 1)
	}
	return true
}

// byCell groups the keys of m by cell, and returns their values.
func byCell[T any](m map[cellValue]T) map[int32][]history.Value {
	values := map[int32][]history.Value{}
	for v := range m {
		values[v.cell] = append(values[v.cell], v.value)
	}
	return values
}

// missIsSupplied reports whether the miss r is explained by a value that its scan would not have returned: the
// initial value, or a write of another transaction, which may have failed. written lists the values in supply for
// r's cell.
func (e *execution) missIsSupplied(r *txnRead, supply map[cellValue]int, written []history.Value) bool {
	return r.returns(e.versions[r.Cell][0].content) || r.explainedBy(e.uses.Failed(r.Cell)) ||
		slices.ContainsFunc(written, func(v history.Value) bool {
			return !r.wouldMatch(v) && supply[cellValue{cell: r.Cell, value: v}] > 0
		})
}

// readIsSupplied reports whether the initial content, r's own updates and the updates of other transactions
// account for the result of r. supply counts the updates of the other completed and pending transactions.
func (e *execution) readIsSupplied(r txnRead, supply map[cellValue]int) bool {
	known := e.versions[r.Cell][0].content
	if r.Kind == spec.CellRead {
		// Where cells are added to, a read returns a sum that no single step wrote. Any number is accepted.
		return e.uses.Numbers || r.Value == known.value ||
			supply[cellValue{cell: r.Cell, value: r.Value}] > 0 || e.uses.Aborted(r.Cell, r.Value)
	}
	known.elems = slices.Clip(known.elems)
	for _, s := range r.ownUpdates {
		known = known.after(s)
	}
	// need counts the copies of each element that must have come from other transactions. A negative count means
	// that the read lacks an initial element, or an element that its own transaction added.
	need := map[history.Value]int{}
	for _, v := range r.List {
		need[v]++
		if need[v] > 1 && r.Kind == spec.CellReadSet {
			return false
		}
	}
	for _, v := range known.elems {
		need[v]--
	}
	for v, n := range need {
		lacking := n - supply[cellValue{cell: r.Cell, value: v}]
		if n < 0 || lacking > 0 && lacking > e.uses.Failures(r.Cell, v) {
			return false
		}
	}
	return true
}
