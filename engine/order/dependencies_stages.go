package order

// This file makes a dependency graph nearly as cheap to follow as a position in a log. It numbers the operations by
// the stage at which a replica could execute them: component by component, and within a component by seq. These
// numbers order more pairs than the graph does. So they can prove that an order obeys the graph, and suggest such an
// order, but they never prove a violation.

import (
	"cmp"
	"math"
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// stages numbers the operations that have hints. If the graph puts a before b, then out[a] < in[b].
type stages struct {
	// For most operations both are its stage, which is odd. Reads of EPaxos Revisited may come earlier or later: in
	// is then just above the last write that they wait for, and out just below the first write that waits for them.
	in, out []int32
	// tie orders the operations with equal in, for a suggestion. It keeps a batch together and in order.
	tie []int32
	// batch is the first operation of the batch, or -1 for an operation that has its instance to itself.
	batch []int64
}

// cellStages are the least and the greatest stage in a cell.
type cellStages struct {
	first, last int32
	hasWrite    bool
}

// newStages numbers the operations of d. succ is its graph. members lists the operations of each component in the order
// of d.instances, and is sorted by seq here.
func (d *Dependencies) newStages(v *history.View, succ, members algo.Lists, cells int32) stages {
	n := len(d.h.Has)
	s := stages{out: make([]int32, n), tie: make([]int32, n), batch: slices.Repeat([]int64{-1}, n)}
	ofCell := make([]cellStages, cells)
	stage := int32(-1)
	for c := range members.Len() {
		ops := members.Of(c)
		SortBy(ops, d.h.Seq)
		for k, op := range ops {
			if k == 0 || d.h.Seq[op] != d.h.Seq[ops[k-1]] {
				stage += 2
			}
			s.out[op] = stage
			s.tie[op] = int32(k)
			cell := &ofCell[d.cell[op]]
			cell.first = cmp.Or(cell.first, stage)
			cell.last = stage
			cell.hasWrite = cell.hasWrite || d.batches == nil || !d.batches.reads[op]
		}
	}
	for instance := range d.instances.Len() {
		if ops := d.instances.Of(instance); len(ops) > 1 {
			for _, op := range ops {
				s.batch[op] = int64(ops[0])
			}
		}
	}
	s.in = s.out
	if d.batches != nil {
		s.in = slices.Clone(s.out)
		d.placeReads(&s, v, succ, ofCell)
	}
	return s
}

// placeReads gives the reads of EPaxos Revisited all the room between the writes that the graph puts before and after
// them, unless their cell also has a write. The number of their component is no guide, because nothing orders them
// among each other, and a later write need not wait for them.
func (d *Dependencies) placeReads(s *stages, v *history.View, succ algo.Lists, ofCell []cellStages) {
	n := int32(len(d.h.Has))
	// The auxiliary nodes start at n. Each leads only to operations and to the node before it.
	lastReached := make([]int32, succ.Len()-n)
	for node := n; node < succ.Len(); node++ {
		for _, next := range succ.Of(node) {
			if next < n {
				lastReached[node-n] = max(lastReached[node-n], ofCell[d.cell[next]].last)
			} else {
				lastReached[node-n] = max(lastReached[node-n], lastReached[next-n])
			}
		}
	}
	in := make([]int32, len(ofCell))
	firstWaiting := slices.Repeat([]int32{math.MaxInt32}, len(lastReached))
	for op, has := range d.h.Has {
		if !has {
			continue
		}
		cell := d.cell[op]
		for _, next := range succ.Of(int32(op)) {
			switch {
			case next < n: // the ring of its batch
			case ofCell[cell].hasWrite:
				firstWaiting[next-n] = min(firstWaiting[next-n], ofCell[cell].first)
			default:
				in[cell] = max(in[cell], lastReached[next-n]+1)
			}
		}
	}
	out := slices.Repeat([]int32{math.MaxInt32}, len(ofCell))
	for node := succ.Len() - 1; node >= n; node-- {
		for _, next := range succ.Of(node) {
			if next < n {
				out[d.cell[next]] = min(out[d.cell[next]], firstWaiting[node-n]-1)
			} else {
				firstWaiting[next-n] = min(firstWaiting[next-n], firstWaiting[node-n])
			}
		}
	}
	// A batch is formed after its last call, and before its first return. So sorting by that call obeys real time.
	formed := make([]int64, n)
	reads := make([]int32, 0, n)
	var ops []int32
	for first := range n { // in this order, reads is nearly sorted already
		if !d.h.Has[first] || s.batch[first] >= 0 && s.batch[first] != int64(first) {
			continue
		}
		ops = append(ops[:0], first)
		lastCall := v.Call[first]
		for op := d.batches.next[first]; op != first; op = d.batches.next[op] {
			ops = append(ops, op)
			lastCall = max(lastCall, v.Call[op])
		}
		for _, op := range ops {
			if cell := d.cell[op]; !ofCell[cell].hasWrite {
				s.in[op] = in[cell]
				s.out[op] = out[cell]
				formed[op] = lastCall
				reads = append(reads, op)
			}
		}
	}
	SortBy(reads, formed)
	for k, op := range reads {
		s.tie[op] = int32(k)
	}
}

// followsStages reports whether ops are in an order that the stages and the batches allow.
func (d *Dependencies) followsStages(ops []int32) bool {
	s := &d.stages
	latest := int32(0)
	batched := make([]int32, 0, len(ops))
	for _, op := range ops {
		if !d.h.Has[op] {
			continue
		}
		if s.out[op] < latest {
			return false
		}
		latest = max(latest, s.in[op])
		if s.batch[op] >= 0 && d.h.Pos != nil {
			batched = append(batched, op)
		}
	}
	SortBy(batched, s.batch)
	for k := 1; k < len(batched); k++ {
		if a, b := batched[k-1], batched[k]; s.batch[a] == s.batch[b] && d.h.Pos[b] < d.h.Pos[a] {
			return false
		}
	}
	return true
}

// SurelyObeyed is a quick test that no operation of ops stands before one that precedes it in rel. False means only
// that the test cannot tell. It knows Dependencies, also as an oracle or Rules.Slice has restricted them.
func SurelyObeyed(rel Relation, ops []int32) bool {
	switch r := rel.(type) {
	case *Dependencies:
		return !slices.ContainsFunc(ops, r.pending.has) && r.followsStages(ops)
	case *part:
		return SurelyObeyed(r.whole, pick(r.keep, ops))
	case *oneKey:
		keys := pick(r.key, ops)
		if together(keys) {
			return SurelyObeyed(r.Relation, ops)
		}
		byKey := algo.Group(int(slices.Max(keys))+1, ops, func(op int32) int32 { return r.key[op] })
		return algo.All(byKey.NonEmpty(), func(ofKey []int32) bool { return SurelyObeyed(r.Relation, ofKey) })
	}
	return false
}

// SuggestedRanks returns a number for each of ops, such that sorting by it gives an order that is likely to obey rel.
// It knows the same relations as SurelyObeyed. It returns nil for any other, and if one of ops lacks its hints.
func SuggestedRanks(rel Relation, ops []int32) []int64 {
	switch r := rel.(type) {
	case *Dependencies:
		ranks := make([]int64, len(ops))
		for i, op := range ops {
			if !r.h.Has[op] {
				return nil
			}
			ranks[i] = int64(r.stages.in[op])<<32 + int64(r.stages.tie[op])
		}
		return ranks
	case *part:
		return SuggestedRanks(r.whole, pick(r.keep, ops))
	case *oneKey:
		return SuggestedRanks(r.Relation, ops)
	}
	return nil
}
