package txn

// This file handles the deletes of pending transactions, whose results are unknown. Such a delete
// either removed a row, and is a write of null, or it found no row, and is a read of null that
// counts if the transaction commits.
//
// Where a read may miss some writes but not all, the two differ. For example, T1 inserts row x, and
// the pending T2 deletes x and writes y. A later transaction sees both the row x and the write of
// y. If T2 did not see the insert, its delete found no row and left x there.
//
// So such a delete counts as a write, until a violation rests on it. Only then is the history
// checked again with the delete as a read. That can be exponential in the deletes that violations
// rest on, but costs nothing otherwise.
//
// A completed delete or an update may lack its count of rows too. In some stores it is a write all the
// same, so it gets this benefit of the doubt only with Problem.WithMisses.

import (
	"cmp"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// deletion is a step that may have found no row: a delete or, with triesMisses, an update.
type deletion struct{ txn, step int32 }

// WithMisses returns a copy of p in which each step without a count may have missed its row, unless the other steps
// show that the row was there.
func (p Problem) WithMisses() Problem {
	rows := rowFactsOf(p.Uses)
	p = p.withCopiedSteps()
	p.triesMisses = true
	for x, steps := range p.Uses.Steps {
		if !slices.ContainsFunc(steps, func(s spec.CellUse) bool { return s.MayMiss }) {
			continue
		}
		steps = slices.Clone(steps)
		p.Uses.Steps[x] = steps
		hasSeen := map[int32]bool{} // by cell: the last step of x on it found or left a row
		for i, s := range steps {
			if s.MayMiss {
				row := rows[s.Cell]
				// Then the row was there all along, or else an update creates a missing row in this store.
				isPermanent := row.wasFound && !row.mayBeInserted && row.deleter == Initial
				isKept := hasSeen[s.Cell] && (row.deleter == Initial || row.deleter == int32(x))
				steps[i].MayMiss = !isPermanent && !isKept
			}
			hasSeen[s.Cell] = s.Value != history.Null && !steps[i].MayMiss
		}
	}
	return p
}

// rowFacts is what all transactions together say about the existence of one row.
type rowFacts struct {
	wasFound, mayBeInserted bool
	// deleter is the transaction that may have removed the row, or severalSources. It is Initial if there is none.
	deleter int32
}

// rowFactsOf returns the facts about each cell.
func rowFactsOf(uses *spec.CellUses) []rowFacts {
	rows := slices.Repeat([]rowFacts{{deleter: Initial}}, len(uses.Key))
	for x, steps := range uses.Steps {
		for _, s := range steps {
			if s.Kind != spec.CellRead && s.Kind != spec.CellWrite {
				continue
			}
			switch row := &rows[s.Cell]; {
			case s.Kind == spec.CellRead:
				row.wasFound = row.wasFound || s.Value != history.Null
			case s.Form == spec.InsertForm, s.Value != history.Null:
				row.mayBeInserted = row.mayBeInserted || s.Form == spec.InsertForm || !s.MayMiss && !s.HasCount
			case row.deleter == Initial:
				row.deleter = int32(x)
			case row.deleter != int32(x):
				row.deleter = severalSources
			}
		}
	}
	return rows
}

// isOpen reports whether it may matter if the step d found its row.
func (p Problem) isOpen(d deletion) bool {
	steps := p.Uses.Steps[d.txn]
	s := &steps[d.step]
	// The Form of a step says which kind of statement it came from.
	isDelete := s.Form == spec.DeleteForm
	switch {
	// If reads see the latest version, a delete that found no row may as well write null.
	case !s.MayMiss, isDelete && p.Strength > Snapshot:
		return false
	case p.triesMisses && (!isDelete || !p.Uses.Pending[d.txn]):
		return true
	case !isDelete || !p.Uses.Pending[d.txn] || p.Strength < MonotonicView: // there a read may miss any write
		return false
	}
	// Nor does it matter if that is all that its transaction does, or if the transaction also writes that cell.
	elsewhere := func(other spec.CellUse) bool { return other.Cell != s.Cell }
	writesCell := func(other spec.CellUse) bool {
		return other.Cell == s.Cell && other.Form != spec.DeleteForm && !other.MayMiss
	}
	return slices.ContainsFunc(steps, elsewhere) && !slices.ContainsFunc(steps, writesCell)
}

// openDeletions lists the open deletions of txns on a cell, or on everyCell, except for those in known.
func (p Problem) openDeletions(txns []int32, cell int32, known []deletion) (list []deletion) {
	for _, x := range txns {
		for i, s := range p.Uses.Steps[x] {
			d := deletion{txn: x, step: int32(i)}
			if p.isOpen(d) && (cell == everyCell || cell == s.Cell) && !slices.Contains(known, d) {
				list = append(list, d)
			}
		}
	}
	return list
}

// hidesNullFrom reports whether d overwrites a null of its own transaction, which one of txns may have read if d found
// no row. Otherwise a deletion that finds no row only takes a version away from the others.
func (p Problem) hidesNullFrom(txns []int32, d deletion) bool {
	steps := p.Uses.Steps[d.txn]
	isNull := func(s spec.CellUse) bool { return s.Cell == steps[d.step].Cell && s.Value == history.Null }
	writesNull := func(s spec.CellUse) bool { return isNull(s) && s.Kind.Updates() }
	mayNeedNull := func(s spec.CellUse) bool { return isNull(s) && !s.Kind.Updates() || s.Kind == spec.CellScan }
	return steps[d.step].Value != history.Null && slices.ContainsFunc(steps[:d.step], writesNull) &&
		slices.ContainsFunc(txns, func(x int32) bool { return slices.ContainsFunc(p.Uses.Steps[x], mayNeedNull) })
}

// HasOpenSteps reports whether the verdict may depend on a step that found no row.
func (p Problem) HasOpenSteps() bool {
	return p.openDeletions(p.Rules.View.Positions(), everyCell, nil) != nil
}

// findingNoRow returns a copy of p in which d found no row, and so is a read of null.
func (p Problem) findingNoRow(d deletion) Problem {
	p = p.withCopiedSteps()
	steps := slices.Clone(p.Uses.Steps[d.txn])
	steps[d.step].Kind = spec.CellRead
	steps[d.step].Value = history.Null
	steps[d.step].MayMiss = false
	p.Uses.Steps[d.txn] = steps
	return p
}

// decideWithDeletes decides h, the History of p, under every result that the open deletions may
// have had. The deletions in wrote are already assumed to have written. If a violation rests on
// some other deletions, then either one of them found no row, or the violation stands.
func (p Problem) decideWithDeletes(h *History, b *workMeter, wrote ...deletion) outcome {
	// This is the check itself, with every remaining deletion as a write.
	o := p.decideWithTrials(h, b)
	if o.kind != spec.Violation || !p.HasOpenSteps() {
		return o
	}
	suspects := o.suspects
	countOpen := func(txns []int32) int { return len(p.openDeletions(txns, everyCell, wrote)) }
	// The violation with the fewest open deletions has the fewest cases.
	var txns []int32
	cell := int32(everyCell)
	if h.Flaws == nil {
		txns = slices.MinFunc(suspects(maxCompared), func(a, b []int32) int { return countOpen(a) - countOpen(b) })
	} else {
		behind := func(f Flaw) int { return len(p.openDeletions([]int32{f.Txn, f.Other}, f.Cell, wrote)) }
		flaw := slices.MinFunc(h.Flaws, func(a, b Flaw) int { return behind(a) - behind(b) })
		txns = sortedTxns([]int32{flaw.Txn, flaw.Other})
		cell = flaw.Cell
	}
	deletions := p.openDeletions(txns, cell, wrote)
	for _, d := range p.openDeletions(p.Rules.View.Positions(), cell, slices.Concat(wrote, deletions)) {
		if p.hidesNullFrom(txns, d) {
			deletions = append(deletions, d)
		}
	}
	// In case i, deletion i found no row, and those before it wrote.
	for i, d := range deletions {
		q := p.findingNoRow(d)
		other := newHistory(q.Uses, q.Strength, q.Budget)
		b.work += int64(len(q.Uses.Steps))
		// The memory of the last attempt is free again.
		b.bytes = 0
		if b.spent() {
			return outcome{kind: spec.Unknown}
		}
		if found := q.decideWithDeletes(other,
			b, slices.Concat(wrote, deletions[:i])...); found.kind != spec.Violation {
			// A pass keeps the History of the innermost case, which has all the deletes that found no row.
			found.withEmptyDeletes = cmp.Or(found.withEmptyDeletes, other)
			return found
		}
	}
	if h.Flaws != nil {
		return o
	}
	// Every case is a violation, but the others may rest on other transactions than txns.
	o.byCases = deletions != nil
	// A violation that rests on no open deletion is the better explanation.
	o.suspects = func(most int) [][]int32 {
		if sure := slices.DeleteFunc(suspects(most), func(txns []int32) bool {
			return countOpen(txns) > 0
		}); len(sure) > 0 {
			return sure
		}
		return [][]int32{txns}
	}
	return o
}

// withEmptyDeletes repeats the search, to learn which deletions its pass takes to have found no
// row. It returns p with these as reads, and reports whether there are any. Confirm needs that, as
// a commit order does not say it.
func (p Problem) withEmptyDeletes() (q Problem, ok bool) {
	if !p.HasOpenSteps() {
		return p, false
	}
	if _, o, _ := p.search(); o.withEmptyDeletes != nil {
		p.Uses = o.withEmptyDeletes.uses
		ok = true
	}
	return p, ok
}

// WithRowClaims returns p with a cell for the existence of each of rows.
func (p Problem) WithRowClaims(rows []spec.RowClaims) Problem {
	if len(rows) == 0 {
		return p
	}
	p.Uses = p.Uses.WithRowClaims(rows)
	// A statement finds the latest state of its row. Only at a level without lost updates is that also the state
	// that its transaction reads.
	if !p.Strength.KeepsUpdates() {
		p.Strength = ReadCommitted
	}
	return p
}
