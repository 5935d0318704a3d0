package order

// This file has the part of a dependency graph that concerns pending operations with hints.
//
// Such hints hold only if the operation took effect. Otherwise its instance may have been replaced, with other
// dependencies. That matters beyond the operation itself, because its dependencies can join two components into one,
// and so reverse the order of two other operations. Every edge must therefore hold whichever of the other pending
// operations took effect:
//
//   - Two completed operations are ordered by a graph in which no pending operation has hints.
//   - A pair with a pending operation is ordered by the graph of all hints. If some third operation with hints is
//     pending, the later operation of the pair must also depend on the earlier one directly, and have a greater seq.
//     It then comes later whether or not the two share a component.

import (
	"slices"

	"pinyon/engine/history"
)

// pendingGraph orders the pairs that include a pending operation with hints.
type pendingGraph struct {
	all     *Dependencies // the graph of all hints
	ops     []int32       // the pending operations with hints
	pending []bool        // by operation: it is one of ops
}

// newPendingGraph returns nil if no pending operation has hints.
func newPendingGraph(v *history.View, h DependencyHints) *pendingGraph {
	var ops []int32
	for op, pending := range v.Info {
		if pending && h.Has[op] {
			ops = append(ops, int32(op))
		}
	}
	if ops == nil {
		return nil
	}
	g := &pendingGraph{all: buildDependencies(v, h), ops: ops, pending: make([]bool, len(h.Has))}
	for _, op := range ops {
		g.pending[op] = true
	}
	return g
}

// has reports whether op is pending and has hints. g may be nil.
func (g *pendingGraph) has(op int32) bool { return g != nil && g.pending[op] }

// precedes reports whether a comes before b if both took effect.
func (g *pendingGraph) precedes(a, b int32) bool {
	if !g.all.Precedes(a, b) {
		return false
	}
	thirdIsPending := slices.ContainsFunc(g.ops, func(op int32) bool { return op != a && op != b })
	if !thirdIsPending || g.all.orderedByPos(a, b) {
		return true
	}
	h := &g.all.h
	// In EPaxos Revisited, whether anything waits for a read depends on the other operations of its batch.
	if h.Reads != nil && h.Reads[a] {
		return false
	}
	replica := h.Replica[a]
	direct := int(replica) < len(h.Known[b]) && h.Inst[a] <= h.Known[b][replica]
	return direct && h.Seq[a] < h.Seq[b]
}

// indexWithPending is Index if some pending operations have hints. It asks about the pairs that include one of them
// one by one.
func (d *Dependencies) indexWithPending(list []int32) func(x, floor int32) int32 {
	completed := d.indexCompleted(list)
	var pending []int32 // positions in list
	for m, op := range list {
		if d.pending.has(op) {
			pending = append(pending, int32(m))
		}
	}
	return func(x, floor int32) int32 {
		precedes := func(m int32) bool { return list[m] != x && d.Precedes(list[m], x) }
		if d.pending.has(x) {
			return lastOf(floor, int32(len(list)), precedes)
		}
		last := completed(x, floor)
		for _, m := range slices.Backward(pending) {
			if m < floor || m < last {
				break
			}
			if precedes(m) {
				return m
			}
		}
		return last
	}
}
