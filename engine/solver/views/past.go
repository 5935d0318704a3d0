package views

// This file computes the causal past of every operation, under the current sources of the reads.
// The causal levels (causal.go) use it to find the writes that a read should have seen.
//
// A causal past is a vector clock. The operations are first put in one order that obeys causality,
// and the place of an operation is its index there. The vector of an operation says, for each
// session, up to which place that session is in its past. It is the maximum of the vectors of its
// predecessor in the session and of its source. A session here means one of reader.chains, so a
// pending operation after which its client went on is a session of its own.
//
// Every timeout starts a new session, so there can be nearly as many sessions as operations, and
// full vectors would take quadratic memory. But a read can only be wrong about writes that are
// placed after its source. A session therefore matters only up to its horizon: the last read whose
// source is placed before the end of the session, and which has a write of its key in between.
// After that, another session takes over its slot in the vectors. For example, if a session ends at
// place 100, and every read after place 120 reads from the latest write of its key or from one
// after place 100, the slot is free from 121 on. The sessions of a slot follow one another, and
// there are about as many slots as clients. Time and memory are proportional to operations times
// slots.

import (
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/solver/internal/turn"
	"pinyon/internal/algo"
)

// fewSessions is the number of sessions up to which each keeps a slot of its own. It is a variable
// so that tests can lower it.
var fewSessions = 64

// causalPasts holds the causal past of each operation, under one assignment of sources.
type causalPasts struct {
	r *reader
	// order has all operations, in an order that obeys causality.
	order []int32
	// place has, by operation, its index in order.
	place []int32
	// slot has, by chain, its index in the vectors.
	slot []int32
	// width is the number of slots.
	width int
	// vectors has one vector for each place, end to end. An entry is one more than the last place
	// of that slot in the causal past, which includes the operation itself, or 0 if there is none.
	vectors []int32
	// nothing is the vector of an empty past.
	nothing []int32
	// writes has, by key, the writes of each slot, in ascending order of slots.
	writes [][]slotWrites
}

// slotWrites holds the places of the writes of one key in one slot, ascending.
type slotWrites struct {
	slot   int32
	places []int32
	// first and last repeat the ends of places, which saves rivals most of its cache misses.
	first, last int32
}

// pasts computes the vectors along an order of all operations that obeys causality. The result is
// valid until the next call, which reuses its memory.
func (r *reader) pasts(causalOrder []int32) *causalPasts {
	p := &causalPasts{
		r:     r,
		order: causalOrder,
		place: order.Places(causalOrder, r.v.N),
		slot:  algo.Identity(len(r.chains)),
		width: len(r.chains),
	}
	if len(r.chains) > fewSessions {
		p.shareSlots()
	}
	// r.vectors keeps the memory from one call to the next. If it is too small, it is let go before more is
	// reserved.
	if size := len(causalOrder) * p.width; cap(r.vectors) < size {
		r.vectors = nil
		r.budget.Reserve(4 * int64(size))
		r.vectors = make([]int32, size)
	}
	p.vectors = r.vectors[:len(causalOrder)*p.width]
	p.nothing = make([]int32, p.width)
	for at, x := range causalOrder {
		r.budget.Check()
		turn.AfterScan(&r.budget, p.width/8) // maxima of vectors are faster than looks at items
		own := p.vector(x)
		if r.previous[x] >= 0 {
			copy(own, p.vector(r.previous[x]))
		} else {
			clear(own)
		}
		if w := r.saw[x]; w >= 0 {
			for i, place := range p.vector(w) {
				own[i] = max(own[i], place)
			}
		}
		own[p.slot[r.chain[x]]] = int32(at + 1)
	}
	p.listWrites()
	return p
}

// shareSlots gives each session a slot that is free from its first operation to its horizon.
func (p *causalPasts) shareSlots() {
	r := p.r
	// horizon[p+1] becomes the horizon of a session that ends at place p.
	horizon := make([]int32, len(p.order)+1)
	lastWrite := slices.Repeat([]int32{-1}, len(r.initial))
	for at, x := range p.order {
		key := r.v.Key[x]
		source := p.sourcePlace(x)
		// x has a source, and a later write of its key is placed before x.
		if r.saw[x] >= initially && lastWrite[key] > source {
			horizon[source+1] = int32(at)
		}
		if r.write[x] >= 0 {
			lastWrite[r.v.Key[x]] = int32(at)
		}
	}
	for i := 1; i < len(horizon); i++ {
		horizon[i] = max(horizon[i], horizon[i-1], int32(i-1))
	}
	// taken has the slots in use. The Key of each is the horizon of its session, and the least comes first.
	var taken algo.Heap
	p.width = 0
	for at, x := range p.order {
		chain := r.chain[x]
		ops := r.chains[chain]
		switch {
		case ops[0] != x:
			continue
		case len(taken) > 0 && taken[0].Key < int64(at):
			p.slot[chain] = taken.Pop()
		default:
			p.slot[chain] = int32(p.width)
			p.width++
		}
		taken.Push(int64(horizon[p.place[ops[len(ops)-1]]+1]), p.slot[chain])
	}
}

// listWrites fills in writes.
func (p *causalPasts) listWrites() {
	v := p.r.v
	places := slices.DeleteFunc(algo.Identity(len(p.order)), func(at int32) bool { return p.r.write[p.order[at]] < 0 })
	key := func(at int32) int32 { return v.Key[p.order[at]] }
	slot := func(at int32) int32 { return p.slot[p.r.chain[p.order[at]]] }
	// Grouping keeps the order within each group, so this sorts by key, then by slot, and then by place.
	places = algo.Group(p.width, places, slot).All
	places = algo.Group(len(p.r.initial), places, key).All
	p.writes = make([][]slotWrites, len(p.r.initial))
	for len(places) > 0 {
		first := places[0]
		n := 1
		for n < len(places) && key(places[n]) == key(first) && slot(places[n]) == slot(first) {
			n++
		}
		run := slotWrites{slot: slot(first), places: places[:n], first: first, last: places[n-1]}
		p.writes[key(first)] = append(p.writes[key(first)], run)
		places = places[n:]
	}
}

// vector returns the causal past of x.
func (p *causalPasts) vector(x int32) []int32 { return p.vectors[int(p.place[x])*p.width:][:p.width] }

// sourcePlace returns the place of the write that x read from, or -1.
func (p *causalPasts) sourcePlace(x int32) int32 {
	if w := p.r.saw[x]; w >= 0 {
		return p.place[w]
	}
	return -1
}

// precedes reports whether a is in the causal past of b, and is not b. It may be false by mistake
// if b lies beyond the horizon of the session of a, where another session has the slot.
func (p *causalPasts) precedes(a, b int32) bool {
	chain := p.r.chain
	known := p.vector(b)[p.slot[chain[a]]]
	return a != b && known > p.place[a] && chain[p.order[known-1]] == chain[a]
}

// rivals calls visit with the writes that x may have missed: for each session, its last write of
// the key of x in the causal past of x, unless that write is the source of x or in the past of the
// source. Because slots are shared, it may leave out writes, but only ones that are placed before
// the source.
func (p *causalPasts) rivals(x int32, visit func(w int32)) {
	p.r.budget.Check()
	own := p.vector(x)
	source := p.r.saw[x]
	sourcePast := p.nothing
	if source >= 0 {
		sourcePast = p.vector(source)
	}
	runs := p.writes[p.r.v.Key[x]]
	turn.AfterScan(&p.r.budget, len(runs))
	for i := range runs {
		run := &runs[i]
		// Of this slot, x knows the places from start to just before end, and its source does not.
		start := sourcePast[run.slot]
		end := own[run.slot]
		if max(start, run.first) > min(end-1, run.last) {
			continue
		}
		n, _ := slices.BinarySearch(run.places, min(end, p.place[x]))
		if n > 0 && run.places[n-1] >= start && p.precedes(p.order[run.places[n-1]], x) {
			p.r.assertIsInPast(p.order[run.places[n-1]], x)
			visit(p.order[run.places[n-1]])
		}
	}
}
