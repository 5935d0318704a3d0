package views

// This file finds out whether some reads of different keys can all have seen the same state of the store.

import (
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// Rearrangements stands for all orders of the operations of a linearization that obey hard order, and in which each
// operation finds the same state as in that linearization.
type Rearrangements struct {
	budget budget.Budget
	nodes  int
	edges  [][2]int32
}

// NewRearrangements returns those of a linearization. changes marks the operations that change their key's state in it.
func NewRearrangements(b budget.Budget, r *order.Rules, linearization []int32, changes []bool) Rearrangements {
	v := r.View
	happened := make([]bool, v.N)
	for _, op := range linearization {
		happened[op] = true
	}
	t := traceOfHints(&reader{budget: b, v: v}, r.Hard, happened) // it takes any hard order, and not only hints
	lastWrite := map[int32]int32{}                                // by key
	readsSince := map[int32][]int32{}                             // by key: the reads after its last write
	for _, op := range linearization {
		key := v.Key[op]
		if write, exists := lastWrite[key]; exists {
			t.before(write, op, spec.StepSaw) // a write counts as a reader of the state that it changes
		}
		if !changes[op] {
			readsSince[key] = append(readsSince[key], op)
			continue
		}
		for _, read := range readsSince[key] {
			t.before(read, op, spec.StepOverwrites)
		}
		readsSince[key] = readsSince[key][:0]
		lastWrite[key] = op
	}
	return Rearrangements{budget: b, nodes: t.nodes, edges: t.pairs()}
}

// SamePosition has the operations that report one position of a log.
type SamePosition struct {
	// Reads saw all writes up to that position. There is at least one.
	Reads []int32
	// Attempts are writes that may have changed nothing. They saw no later write, but may lack some of the position.
	Attempts []int32
}

// WriteBetween looks for one of the writes that keeps the rearrangements from having the reads of each group together,
// and its attempts no later. It returns that write and the first read of such a group, or -1 for both.
func (a Rearrangements) WriteBetween(groups []SamePosition, writes []int32) (write, read int32) {
	a.budget.Check()
	// With its reads joined in a ring, a group is in one component with whatever must stand between any two of them.
	edges := slices.Clip(a.edges)
	for _, group := range groups {
		for i, read := range group.Reads {
			edges = append(edges, [2]int32{read, group.Reads[(i+1)%len(group.Reads)]})
		}
		for _, attempt := range group.Attempts {
			edges = append(edges, [2]int32{attempt, group.Reads[0]})
		}
	}
	component, _ := algo.Components(algo.GroupPairs(a.nodes, edges), nil)
	firstReadIn := map[int32]int32{} // by component
	for _, group := range groups {
		firstReadIn[component[group.Reads[0]]] = group.Reads[0]
	}
	for _, write := range writes {
		if read, isBetween := firstReadIn[component[write]]; isBetween {
			return write, read
		}
	}
	return -1, -1
}
