package jit

// This file fills the workspace with all configurations that the open operations can lead to. It follows the first two
// rules of the package: a read is placed as soon as it fits, and a redundant configuration is dropped.

import (
	"math/bits"
	"slices"

	"pinyon/internal/ondemand"
)

// preference says which of two rows that differ in one column can do all that the other can.
type preference int8

const (
	neither     preference = 0
	morePlaced  preference = 1  // for a read
	fewerPlaced preference = -1 // for a pending operation
)

// slotCount returns the size of a hash table for so many rows.
func slotCount(rows int) int { return 2 << bits.Len(uint(rows)|3) }

// filler has what is known of the columns of the workspace, and a hash table of its rows.
type filler struct {
	preferences []preference // by column
	writes      []int32      // the open operations that are choices
	reads       []int32      // the others
	spoilable   []int32      // the joined reads among both that a write may still spoil
	// slots and next are the chains of a hash table, by the columns without a preference. They hold indexes plus one.
	slots, next []int32

	candidate []int32 // the row that is being made
	outcomes  [][]ondemand.Change
	changes   []ondemand.Change // the memory of outcomes
	looked    []int32           // the row in which the model is being stepped
}

// isEager reports whether op is placed as soon as it fits.
func (r *round) isEager(op int32) bool { return r.isCompletedRead(op) && !r.followsPending[op] }

// fill makes a workspace with op and all that it depends on. The rows of their factors must have all that the other
// open operations can lead to. fill reports false if it has to stop.
func (r *round) fill(op int32) bool {
	w := &r.work
	r.clearWorkspace()
	w.lacking = append(w.lacking, op)
	links := len(r.links)
	for len(w.lacking) > 0 {
		r.links = r.links[:links]
		if !r.join() {
			return false
		}
		joinedRows := w.count
		if !r.extendRows(op) {
			return false
		}
		if len(w.lacking) > 0 {
			w.resetRows(joinedRows)
		}
	}
	return true
}

// extendRows adds the rows that op leads to, and then all that follow those. It returns early if a variable is lacking.
func (r *round) extendRows(op int32) bool {
	w := &r.work
	joinedRows := w.count
	if r.isEager(op) && len(r.variables[op].watchers) == 0 && r.placeInAllRows(op) {
		return true
	}
	r.indexRows()
	for i := 0; i < w.count && len(w.lacking) == 0; i++ {
		if !r.mayGrowTo(int64(w.count)) {
			return false
		}
		switch {
		case i >= joinedRows:
			for _, write := range r.writes {
				r.tryWrite(i, write)
			}
		case r.isEager(op):
			r.tryRead(i, op)
		default:
			r.tryWrite(i, op)
		}
	}
	return true
}

// placeInAllRows places a read if it fits every row, which then leads to nothing new. It reports whether it has.
func (r *round) placeInAllRows(read int32) bool {
	w := &r.work
	for i := range w.count {
		if !r.fits(w.row(i), read) || len(w.lacking) > 0 {
			return false
		}
	}
	for i := range w.count {
		w.row(i)[r.variables[read].inWork-1] = 1
		w.trails[i] = r.link(w.trails[i], read, 0)
	}
	return true
}

// isFree reports whether the edges of op let it come next in a row.
func (r *round) isFree(row []int32, op int32) bool {
	for _, earlier := range r.needs[op] {
		r.watch(op, earlier)
		if r.valueIn(row, earlier) == 0 {
			return false
		}
	}
	for _, later := range r.excludes[op] {
		r.watch(op, later)
		if r.valueIn(row, later) == 1 {
			return false
		}
	}
	return true
}

// step asks the model for the step of op in a row.
func (r *round) step(row []int32, op int32) *ondemand.Step {
	r.looked = row
	r.stepsTaken++
	step := r.Keys.Step(r.lookedUp, op)
	r.watchStep(op, step)
	return step
}

// fits reports whether a read can come next in a row.
func (r *round) fits(row []int32, read int32) bool {
	if role := r.ops[read].role; role != joined {
		return role != guessed && r.isFree(row, read)
	}
	return r.now <= r.ends[read] && r.isFree(row, read) && r.hasRightResult(row, read)
}

// hasRightResult reports whether the keys of a row allow the result of a read.
func (r *round) hasRightResult(row []int32, read int32) bool {
	step := r.step(row, read)
	if len(step.Next) > 0 && r.mayBeSpoiled(read) {
		r.noteFit(read, step)
	}
	return len(step.Next) > 0
}

// tryRead adds the row that follows row i if a read fits there.
func (r *round) tryRead(i int, read int32) {
	w := &r.work
	column := r.variables[read].inWork - 1
	if w.isDropped[i] || w.row(i)[column] == 1 || !r.fits(w.row(i), read) {
		return
	}
	r.candidate = append(r.candidate[:0], w.row(i)...)
	r.candidate[column] = 1
	r.insert(r.placeReads(r.link(w.trails[i], read, 0), bitOf(read)))
}

// tryWrite adds the rows that follow row i if an operation takes effect there.
func (r *round) tryWrite(i int, op int32) {
	w := &r.work
	column := r.variables[op].inWork - 1
	if w.isDropped[i] || w.row(i)[column] == 1 {
		return
	}
	for choice, changes := range r.outcomesOf(w.row(i), op) {
		r.candidate = append(r.candidate[:0], w.row(i)...)
		r.candidate[column] = 1
		changed := bitOf(op)
		for _, c := range changes {
			v := r.keyVariable(c.Key)
			r.watch(op, v) // even if it has not read the key, it must be tried again after another write of it
			if r.variables[v].inWork == 0 {
				w.lacking = append(w.lacking, v)
				continue
			}
			r.candidate[r.variables[v].inWork-1] = c.Value
			changed |= bitOf(v)
		}
		if len(w.lacking) > 0 {
			return
		}
		trail := r.link(w.trails[i], op, int32(choice))
		if r.spoilReads(&trail, op, changes, changed) {
			r.insert(r.placeReads(trail, changed))
		}
	}
}

// outcomesOf returns the changes of each way in which op can come next in a row. They stay valid while reads are stepped.
func (r *round) outcomesOf(row []int32, op int32) [][]ondemand.Change {
	r.outcomes = r.outcomes[:0]
	r.changes = r.changes[:0]
	switch isRead := r.isCompletedRead(op); {
	case isRead && r.fits(row, op):
		return append(r.outcomes, nil)
	case isRead || !r.isFree(row, op):
		return nil
	}
	for _, changes := range r.step(row, op).Next {
		r.changes = append(r.changes, changes...)
		r.outcomes = append(r.outcomes, r.changes[len(r.changes)-len(changes):])
	}
	return r.outcomes
}

// placeReads places the reads that fit the candidate. It tries only those that depend on a changed variable, whose bits
// are given.
func (r *round) placeReads(trail trailEnd, changed uint64) trailEnd {
	for changed != 0 {
		placed := uint64(0)
		for _, read := range r.reads {
			cell := &r.candidate[r.variables[read].inWork-1]
			if *cell == 0 && r.ops[read].touched.mask&changed != 0 && r.fits(r.candidate, read) {
				*cell = 1
				trail = r.link(trail, read, 0)
				if len(r.variables[read].watchers) > 0 {
					placed |= bitOf(read)
				}
			}
		}
		changed = placed
	}
	return trail
}

// indexRows sorts the columns of the workspace, and puts its rows into the hash table.
func (r *round) indexRows() {
	w := &r.work
	r.preferences = r.preferences[:0]
	r.writes = r.writes[:0]
	r.reads = r.reads[:0]
	r.spoilable = r.spoilable[:0]
	for _, v := range w.columns {
		r.preferences = append(r.preferences, r.preferenceOf(v))
		if r.isKey(v) || r.ops[v].phase != open {
			continue
		}
		if r.isEager(v) {
			r.reads = append(r.reads, v)
		} else {
			r.writes = append(r.writes, v)
		}
		if r.mayBeSpoiled(v) && r.ops[v].role == joined {
			r.spoilable = append(r.spoilable, v)
		}
	}
	if r.Keys.Sessions != nil { // to withdraw a read may spoil the later ones
		slices.SortFunc(r.spoilable, r.Keys.compareRanks)
	}
	r.rehash(w.count)
}

func (r *round) preferenceOf(v variable) preference {
	switch {
	case r.isKey(v):
		return neither
	case r.isEager(v):
		return morePlaced
	case r.Pending[v]:
		return fewerPlaced
	}
	return neither
}

// rehash builds the hash table of the first rows, with room for more.
func (r *round) rehash(count int) {
	r.slots = append(r.slots[:0], make([]int32, slotCount(count))...)
	r.next = append(r.next[:0], make([]int32, count)...)
	for i := range count {
		if !r.work.isDropped[i] {
			slot := r.slotOf(r.work.row(i))
			r.next[i] = *slot
			*slot = int32(i + 1)
		}
	}
}

func (r *round) slotOf(row []int32) *int32 {
	var hash uint32
	for column, value := range row {
		if r.preferences[column] == neither {
			hash = mix(int32(hash) + value)
		}
	}
	r.cellsHandled += int64(len(row))
	return &r.slots[hash&uint32(len(r.slots)-1)]
}

// insert adds the candidate to the workspace unless it is redundant, and drops the rows that it makes redundant.
func (r *round) insert(trail trailEnd) {
	w := &r.work
	if len(w.lacking) > 0 {
		return
	}
	if w.count >= len(r.slots) {
		r.rehash(w.count)
	}
	slot := r.slotOf(r.candidate)
	for link := slot; *link != 0; {
		other := int(*link - 1)
		switch isBetter, isWorse := r.compareWithCandidate(w.row(other)); {
		case !isWorse:
			return
		case !isBetter:
			w.isDropped[other] = true
			*link = r.next[other]
		default:
			link = &r.next[other]
		}
	}
	w.cells = append(w.cells, r.candidate...)
	w.trails = append(w.trails, trail)
	w.isDropped = append(w.isDropped, false)
	w.count++
	r.next = append(r.next, *slot)
	*slot = int32(w.count)
}

// compareWithCandidate reports whether a row can do something that the candidate cannot, and the other way round.
func (r *round) compareWithCandidate(row []int32) (isBetter, isWorse bool) {
	r.cellsHandled += int64(len(row))
	for column, value := range row {
		difference := value - r.candidate[column]
		switch {
		case difference == 0:
		case r.preferences[column] == neither:
			return true, true
		case difference == int32(r.preferences[column]):
			isBetter = true
		default:
			isWorse = true
		}
	}
	return isBetter, isWorse
}

// forget sets a column of the workspace to 0 in all rows, and drops those that this makes redundant.
func (r *round) forget(v variable) {
	w := &r.work
	old := table{columns: w.columns, cells: slices.Clone(w.cells), count: w.count}
	trails := slices.Clone(w.trails)
	w.resetRows(0)
	r.indexRows()
	for i := range old.count {
		r.candidate = append(r.candidate[:0], old.row(i)...)
		r.candidate[r.variables[v].inWork-1] = 0
		r.insert(trails[i])
	}
}
