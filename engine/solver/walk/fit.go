package walk

// This file hands out the free positions of a log that several keys share. A strategy that knows nothing of gaps puts a
// pending write anywhere between two operations of its key, and usually just before the second. Moving it among the
// operations of other keys changes no result.

import (
	"slices"

	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// Fit returns the operations of witness, which obeys the hard order of r, in an order in which each pending write has a
// free position of the log. The order of each key stays as it is. The result is nil if it finds no such order, and is
// otherwise a guess, which the caller must check. occupying lists the writes that may be idle, but that occupy their
// positions in this order.
//
// Each pending write gets the first free position that it can have, and the writes that are needed earlier choose
// first. That is earliest-deadline-first scheduling, which is optimal for tasks of equal length.
func Fit(r *order.Rules, log *order.Log, witness, occupying []int32) []int32 {
	v := r.View
	f := &fitting{
		rules:     r,
		log:       log,
		cursors:   make([]int64, v.N),
		lastOfKey: slices.Repeat([]int64{beforeLog}, max(1, len(v.KeyName))),
		skip:      map[int64]int64{},
	}
	for _, op := range occupying {
		f.skip[log.FreeUpTo(op)] = 1
	}
	completed := slices.DeleteFunc(slices.Clone(witness), func(op int32) bool { return v.Info[op] })
	for _, source := range r.Hard {
		if clock, isClock := source.Relation.(*order.Clock); isClock {
			f.predecessors = append(f.predecessors, newPredecessorMaxima(clock, completed, f.cursors))
		}
	}
	// A pending write waits until a completed operation of its key needs it. The last ones of a key are left out.
	unplaced := make([][]int32, len(f.lastOfKey))
	fitted := make([]int32, 0, len(witness))
	for _, op := range witness {
		key := v.Key[op]
		unplaced[key] = append(unplaced[key], op)
		if v.Info[op] {
			continue
		}
		for _, next := range unplaced[key] {
			if !f.place(next) {
				return nil
			}
		}
		fitted = append(fitted, unplaced[key]...)
		unplaced[key] = unplaced[key][:0]
	}
	// Of the operations with one cursor, the write that has filled that position comes first.
	times := make([]int64, v.N)
	for _, op := range fitted {
		times[op] = 2*f.cursors[op] - int64(algo.OneIf(log.Need(op).IsForFreePosition()))
	}
	order.SortBy(fitted, times) // stable
	return fitted
}

// fitting is the state of Fit.
type fitting struct {
	rules        *order.Rules
	log          *order.Log
	cursors      []int64 // by operation: the cursor once it is placed
	lastOfKey    []int64 // the cursor after the last operation of each key
	predecessors []*predecessorMaxima
	skip         map[int64]int64 // from a filled position, how far it is to one that may not be
	shared       []int64         // the filled positions that further writes may share, in ascending order
}

// place gives op the least cursor that it can have. It reports false if that lies beyond the position of op.
func (f *fitting) place(op int32) bool {
	key := f.rules.View.Key[op]
	cursor := f.lastOfKey[key]
	for _, maxima := range f.predecessors {
		cursor = max(cursor, maxima.of(op))
	}
	if own := f.log.FreeUpTo(op); own != order.InNever {
		if cursor > own {
			return false
		}
		cursor = own
	} else if f.log.Need(op) == order.NeedsAny {
		cursor = f.fill(cursor + 1)
	} else if f.log.Need(op) == order.NeedsShared {
		cursor = f.share(cursor + 1)
	}
	f.cursors[op] = cursor
	f.lastOfKey[key] = cursor
	return true
}

// share takes the first position, from the given one on, that is shared or not filled yet.
func (f *fitting) share(from int64) int64 {
	at, _ := slices.BinarySearch(f.shared, from)
	if at == len(f.shared) || f.firstUnfilled(from) < f.shared[at] {
		f.shared = slices.Insert(f.shared, at, f.fill(from))
	}
	return f.shared[at]
}

// fill takes the first position, from the given one on, that is not filled yet.
func (f *fitting) fill(from int64) int64 {
	position := f.firstUnfilled(from)
	f.skip[position] = 1
	return position
}

// firstUnfilled returns the position that fill would take.
func (f *fitting) firstUnfilled(from int64) int64 {
	position := from
	for f.skip[position] != 0 {
		position += f.skip[position]
	}
	for filled := from; filled < position; {
		next := filled + f.skip[filled]
		f.skip[filled] = position - filled
		filled = next
	}
	return position
}
