package oracles

// This file applies reads_from to the reads whose number no acknowledged write has. Such a read saw the initial value,
// or a write that timed out or lacks the hint. It cannot be ordered after that write, but the values must still fit:
// each number stands for one write, and each write has one number.

import (
	"cmp"
	"fmt"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// unmatchedRead is the first read to report a number that no acknowledged write of its key has.
type unmatchedRead struct {
	op    int32
	found history.Value
	// mayBeInitial says that the number may be that of the key's initial value.
	mayBeInitial bool
}

// compareReaders adds a finding if an earlier read reported the same unmatched number, and found another value.
func (w *namedWrites) compareReaders(read unmatchedRead, number int64) {
	if !w.foundStoredValue(read.op) {
		return
	}
	k := &w.keys[w.Key[read.op]]
	first, isKnown := k.unmatched[number]
	if !isKnown {
		k.unmatched[number] = read
		return
	}
	mayRemove := func(op int32) bool { return !w.Read[op] && w.effects().removal[op] != history.Keeps }
	switch {
	case w.design.hasBatches || !differ(first.found, read.found):
	case !w.grows && w.design.deletes == "" && (k.mayHaveRestarted || slices.ContainsFunc(k.ops, mayRemove)):
		k.mayHaveRestarted = true
		w.inDoubt = read.op
	default:
		w.addWrongValue(first.op, read.op, fmt.Sprintf(
			"both reads name the same write by their %s, but they returned different values", w.hintOf(w.read, read.op)))
	}
}

// assignWrites gives each unmatched number of a key a write of its own, which was called before the read returned. It
// adds a finding if too few writes stored some value.
func (w *namedWrites) assignWrites(k *keyWrites) {
	var reads []unmatchedRead
	numbersOf := map[history.Value]int{}
	for _, read := range k.unmatched {
		reads = append(reads, read)
		numbersOf[read.found]++
	}
	// If the numbers grow, they order the reads, and a read of another value shows that a write came in between.
	if len(reads) == 0 || w.grows && len(numbersOf) == len(reads) {
		return
	}
	realTime := w.realTime()
	algo.SortStableFunc(reads, func(a, b unmatchedRead) int {
		return cmp.Or(cmp.Compare(realTime.Out[a.op], realTime.Out[b.op]), cmp.Compare(a.op, b.op))
	})
	spare := w.writesWithoutNumber(k)
	hinted := map[history.Value][]int32{}
	for _, write := range k.hinted {
		hinted[w.stores[write]] = append(hinted[w.stores[write]], write)
	}
	take := func(read int32, value history.Value) bool {
		if len(spare[value]) == 0 || realTime.Precedes(read, spare[value][0]) {
			return false
		}
		spare[value] = spare[value][1:]
		return true
	}
	lastReader := map[history.Value]unmatchedRead{}
	for _, read := range reads {
		earlier, isRepeated := lastReader[read.found]
		lastReader[read.found] = read
		if read.mayBeInitial {
			isInTime := func(write int32) bool { return !realTime.Precedes(read.op, write) }
			hasRivals := len(spare[read.found])+len(spare[history.Absent]) > 1 ||
				!isRepeated && slices.ContainsFunc(hinted[read.found], isInTime)
			if isRepeated || hasRivals && !w.grows {
				w.inDoubt = read.op
			}
			continue
		}
		hasWrite := take(read.op, read.found) || take(read.op, history.Absent)
		if !hasWrite && isRepeated {
			w.addWrongValue(earlier.op, read.op, fmt.Sprintf("the reads returned one value with %s and with %s, but "+
				"no further write can have stored it", w.hintOf(w.read, earlier.op), w.hintOf(w.read, read.op)))
			break
		}
	}
}

// writesWithoutNumber leads from a value to the operations of a key that may have stored it under an unmatched number,
// sorted by their calls. Absent stands for any value.
func (w *namedWrites) writesWithoutNumber(k *keyWrites) map[history.Value][]int32 {
	hinted := algo.Sorted(slices.Clone(k.hinted))
	byValue := map[history.Value][]int32{}
	for _, op := range k.ops {
		if _, isHinted := slices.BinarySearch(hinted, op); isHinted {
			continue
		}
		if effect := w.Effect(op); !w.Read[op] || rewrites(effect) {
			byValue[effect.Stores] = append(byValue[effect.Stores], op)
		}
	}
	for _, writes := range byValue {
		order.SortBy(writes, w.realTime().In)
	}
	return byValue
}
