package lag

// This file asserts what a violation rests on. See package invariant.

import (
	"slices"

	"pinyon/internal/algo"
	"pinyon/internal/invariant"
)

// mayHaveSeen reports whether the operation x may have read from w, by values and real time.
func (k *Key) mayHaveSeen(x, w int32) bool {
	fits := k.valueWritten[w] == k.valueRead[x] || k.valueWritten[w] < 0
	return w != x && k.isUpdate(w) && fits && k.begin[w] <= k.end[x]
}

// assertUnwritten checks a read that the index of the updates has found no candidate for.
func (k *Key) assertUnwritten(read int32) {
	if !invariant.Enabled {
		return
	}
	hasWrite := slices.ContainsFunc(k.view.Positions(), func(w int32) bool { return k.mayHaveSeen(read, w) })
	invariant.Assert(!hasWrite && k.initial >= 0 && k.initial != k.valueRead[read],
		"neither a write nor the initial state can have given the value that nobody wrote")
}

// assertLagIsShown checks the lag of a read, which was counted in a sweep, against the list of the writes that it has
// missed. These are in the order of their returns.
func (k *Key) assertLagIsShown(read int32, missed []int32) {
	if !invariant.Enabled {
		return
	}
	r := k.Reads[read]
	invariant.Assert(len(missed) > 0 && int(r.Versions) <= len(missed) && r.Time <= k.timeBetween(missed[0], read),
		"a read has missed as many writes, and as old a one, as its lag says")
}

// assertStuckForCertain checks an order that cannot be continued. The greedy choice is never wrong only if no source
// is a guess, and if the attempts that were taken back have left no trace.
func (a *writeOrder) assertStuckForCertain() {
	k := a.key
	if !invariant.Enabled || k.view.N > invariant.FewOps {
		return
	}
	for x, source := range a.sourceOf {
		if source == unknownSource {
			continue
		}
		isRival := func(w int32) bool { return w != source && k.mayHaveSeen(int32(x), w) }
		mayBeInitial := k.initial < 0 || k.initial == k.valueRead[x]
		invariant.Assert(!slices.ContainsFunc(k.view.Positions(), isRival) && mayBeInitial == (source == initialSource),
			"each source is the only one that values and real time allow")
	}
	var listed []int32
	for w := a.unplaced.byEnd.First(); w != a.unplaced.byEnd.End; w = a.unplaced.byEnd.Next(w) {
		listed = append(listed, w)
	}
	isPlaced := func(w int32) bool { return slices.Contains(a.placed, w) }
	removed := int(a.unplaced.removed.Below(len(k.completedUpdates)))
	invariant.Assert(slices.Equal(listed, slices.DeleteFunc(slices.Clone(k.completedUpdates), isPlaced)) &&
		removed == algo.Count(k.completedUpdates, isPlaced), "the writes that a read can miss are exactly the unplaced ones")
}
