package paths

// This file merges the linearizations of single keys into one of the whole history. At a level such as sequential
// consistency, all keys must share one order, and searching for that order is expensive. If each key has a
// linearization that obeys real time, merging is enough.

import (
	"slices"

	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// Interleave gives each operation a time at which it takes effect, and merges the linearizations by these times.
// Each key keeps its order, so the result is legal. If each linearization obeys real time, so does the result
// (Herlihy and Wing, "Linearizability", 1990), and real time implies the hard order of most levels. The caller
// must check that. The cost is O(n log k) for k keys.
func (p *Problem) Interleave(linearizations [][]int32) []int32 {
	// heads has the indexes of the linearizations that are not used up. Pop returns the one whose next operation is the
	// earliest.
	var heads algo.Heap
	times := make([][]int64, len(linearizations))
	next := make([]int, len(linearizations))
	for k, linearization := range linearizations {
		times[k] = p.effectTimes(linearization)
		if len(linearization) > 0 {
			heads.Push(times[k][0], int32(k))
		}
	}
	merged := make([]int32, 0, p.Rules.View.N)
	for len(heads) > 0 {
		p.Budget.Check()
		k := heads.Pop()
		merged = append(merged, linearizations[k][next[k]])
		next[k]++
		if next[k] < len(linearizations[k]) {
			heads.Push(times[k][next[k]], k)
		}
	}
	return merged
}

// effectTimes returns an ascending time for each operation of a linearization. An operation takes effect at the
// latest call among itself and the operations before it.
//
// If it and the operations after it all return later than that, it takes effect half a unit later; the results are
// doubled to make room for these halves. This settles ties: if a client calls an operation at the very instant at
// which its previous one returns, the previous one still comes first.
func (p *Problem) effectTimes(linearization []int32) []int64 {
	v := p.Rules.View
	times := make([]int64, len(linearization))
	called := int64(order.InNever) // the latest call so far; InNever is before all times
	due := int64(order.OutNever)   // the earliest return from here on; OutNever is after all times
	for i, x := range linearization {
		called = max(called, v.Call[x])
		times[i] = called
	}
	for i, x := range slices.Backward(linearization) {
		if !v.Info[x] {
			due = min(due, v.Ret[x])
		}
		hasSlack := times[i] < due
		times[i] = 2*times[i] + int64(algo.OneIf(hasSlack))
	}
	return times
}
