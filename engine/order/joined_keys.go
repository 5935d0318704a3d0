package order

// This file limits the order from writes to reads to the pairs that have a key in common, for objects that consist of
// several keys (history.View.KeysOf). A clock cannot say that, since it has each operation in only one group.

import (
	"slices"
	"sort"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// OnCommonKeys takes s, a clock of real time from writes to reads. It returns the edges of s that lead to a read from a
// write of one of its keys. It leaves out those that follow from the others and from amongWrites, a clock of hard order.
//
// Expiry still uses all of s, so a pending write that has expired precedes the reads of every key.
func (s Source) OnCommonKeys(v *history.View, amongWrites *Clock) Source {
	clock := s.Relation.(*Clock)
	writes := algo.Filter(v.Positions(), func(op int32) bool { return clock.Out[op] != OutNever })
	SortBy(writes, clock.Out)
	type keyOfGroup struct{ group, key int32 }
	writesOf := map[keyOfGroup][]int32{}
	for _, write := range writes {
		for _, key := range v.KeysOf(write) {
			at := keyOfGroup{clock.GroupOf(write), key}
			writesOf[at] = append(writesOf[at], write)
		}
	}
	// If every read has every key, as in a bank, the clock is exact, and solvers do better with a clock.
	lacksKey := func(op int32) bool {
		isRead := clock.In[op] != InNever
		isWritten := func(key int32) bool { return writesOf[keyOfGroup{clock.GroupOf(op), key}] != nil }
		return isRead && algo.Count(v.KeysOf(op), isWritten) < len(writesOf) || clock.Out[op] != OutNever && len(v.KeysOf(op)) == 0
	}
	if !slices.ContainsFunc(v.Positions(), lacksKey) {
		return s
	}
	areAllTimed := algo.All(writes, func(write int32) bool { return amongWrites.Out[write] != OutNever })

	var pairs [][2]int32
	var due []int32 // the writes that precede the current read
	for read := range int32(v.N) {
		if clock.In[read] == InNever {
			continue
		}
		due = due[:0]
		lastCalled := int32(-1) // among due
		isImplied := func(write int32) bool { return lastCalled >= 0 && amongWrites.Precedes(write, lastCalled) }
		for _, key := range v.KeysOf(read) {
			ofKey := writesOf[keyOfGroup{clock.GroupOf(read), key}]
			count := sort.Search(len(ofKey), func(i int) bool { return !clock.Precedes(ofKey[i], read) })
			for _, write := range slices.Backward(ofKey[:count]) {
				if areAllTimed && isImplied(write) {
					break // so are those that returned earlier
				}
				due = append(due, write)
				if lastCalled < 0 || amongWrites.In[write] > amongWrites.In[lastCalled] {
					lastCalled = write
				}
			}
		}
		for _, write := range slices.DeleteFunc(due, isImplied) {
			pairs = append(pairs, [2]int32{write, read})
		}
	}
	s.Relation, _ = NewEdges(v.N, pairs, clock.Why) // no operation is both a write and a read
	s.onAllKeys = clock
	return s
}
