package views

// This file finds out whether some reads of different keys can all have seen the same state of the store.

import (
	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// PendingWriteBetween looks for a pending write that must take effect between two reads of one group. It considers
// every rearrangement of the linearization that obeys hard order, and in which the writes of each key keep their order
// and each read its source. It returns that write and the first read of that group, or -1 for both.
func PendingWriteBetween(b budget.Budget, r *order.Rules, linearization []int32, groups [][]int32) (write, read int32) {
	v := r.View
	happened := make([]bool, v.N)
	for _, op := range linearization {
		happened[op] = true
	}
	t := traceOfHints(&reader{budget: b, v: v}, r.Hard, happened)
	t.keepSources(linearization)
	// With its reads joined in a ring, a group is in one component with whatever must stand between any two of them.
	for _, reads := range groups {
		for i, read := range reads {
			t.before(read, reads[(i+1)%len(reads)], spec.StepHint)
		}
	}
	component, _ := algo.Components(algo.GroupPairs(t.nodes, t.pairs()), nil)
	firstReadIn := map[int32]int32{} // by component
	for _, reads := range groups {
		firstReadIn[component[reads[0]]] = reads[0]
	}
	for _, op := range linearization {
		if read, isBetween := firstReadIn[component[op]]; isBetween && v.Info[op] && mayChange(v, op) {
			return op, read
		}
	}
	return -1, -1
}

// keepSources adds the order of the writes of each key, and puts each read between the same two writes as in the
// linearization.
func (t *trace) keepSources(linearization []int32) {
	v := t.r.v
	lastWrite := map[int32]int32{}    // by key
	readsSince := map[int32][]int32{} // by key: the reads after its last write
	for _, op := range linearization {
		key := v.Key[op]
		if write, exists := lastWrite[key]; exists {
			t.before(write, op, spec.StepSaw)
		}
		if !mayChange(v, op) {
			readsSince[key] = append(readsSince[key], op)
			continue
		}
		for _, read := range readsSince[key] {
			t.before(read, op, spec.StepOverwrites)
		}
		readsSince[key] = readsSince[key][:0]
		lastWrite[key] = op
	}
}

func mayChange(v *history.View, op int32) bool { return !v.Read[op] && (v.Idle == nil || !v.Idle[op]) }
