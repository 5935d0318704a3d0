package txn

// This file adds to the graph the arcs that follow from those already there, in rounds, until there
// are no more. It runs before the search of serial.go, and often leaves it nothing to do. This is
// the pruning of Cobra (Tan et al., OSDI 2020) and PolySI (Huang et al., VLDB 2023). The rules are:
//
//  1. A write of a register that follows the source of a read also follows the read.
//  2. A write of a register that precedes a read also precedes the read's source.
//  3. At Snapshot, if one of two writers of a cell starts before the other commits, it also commits
//     before the other starts.
//
// For example, T3 read x from T1, and a path leads from T1 to T2, which also writes x. Had T2
// committed before T3 started, T3 could not have seen T1's value. So rule 1 adds an arc from the
// start of T3 to T2.
//
// Every arc added holds in every legal order. Inference only saves the search work, so it may
// overlook arcs: it compares an access with a few neighbors in the order, and ignores paths that
// span too much of a long history. A round therefore takes about linear time.

import (
	"slices"
	"sort"

	"pinyon/internal/algo"
)

const (
	comparedWrites = 8       // how many writes are compared on each side of an access
	reachWords     = 8 << 20 // the size of a reachability table, in words of 8 bytes
	maxRounds      = 64      // of inference; the search does the rest
)

// reachability knows the ancestors of each node, as far as they lie within a window of the order
// before it. Each place has a row of bits, one for each place in the window.
type reachability struct {
	graph *graph
	// width is the size of a window, in words of 64 places. The window of a place ends with the
	// word that has the place itself.
	width int
	// bits has the rows, end to end.
	bits []uint64
}

// fullWidth returns the usual width of a reachability table for g. Its windows cover the whole order,
// if reachWords allows.
func fullWidth(g *graph) int { return max(4, min(len(g.sorted)/64+1, reachWords/len(g.sorted))) }

// firstWidth returns the width for the first round of inference, which is less in a long history. Most
// arcs and most violations involve only transactions that are close to each other, and a violation that
// shows in that round saves the memory for the full table.
func firstWidth(g *graph) int {
	width := fullWidth(g)
	if 64*width < len(g.sorted) {
		width = max(4, width/8)
	}
	return width
}

// newReachability returns an empty table for g.
func newReachability(g *graph, width int) *reachability {
	// Reserve ends the check if so many more bytes do not fit.
	g.budget.Reserve(8 * int64(width*len(g.sorted)))
	return &reachability{graph: g, width: width, bits: make([]uint64, width*len(g.sorted))}
}

// row returns the row of a place. Word i of it covers the 64 places from 64*(first+i) on.
func (r *reachability) row(place int32) (words []uint64, first int) {
	last := int(place) / 64
	first = max(0, last+1-r.width)
	return r.bits[int(place)*r.width:][:last+1-first], first
}

// update computes all rows.
func (r *reachability) update() {
	for _, x := range r.graph.sorted {
		r.graph.budget.Check()
		r.computeAncestors(x)
	}
}

// computeAncestors computes the row of node x from the rows of its predecessors.
func (r *reachability) computeAncestors(x int32) {
	words, first := r.row(r.graph.place[x])
	clear(words)
	words[len(words)-1] = 1 << (r.graph.place[x] % 64)
	for _, a := range slices.Backward(r.graph.into[x]) {
		r.graph.work++
		if r.lacksPath(a.from, x) {
			from, start := r.row(r.graph.place[a.from])
			for i, word := range from[first-start:] {
				words[i] |= word
			}
		}
	}
}

// inWindow reports whether the place from, which is not after the place to, is in the window of to.
func (r *reachability) inWindow(from, to uint) bool { return int(to/64-from/64) < r.width }

// hasPath reports whether a path from a to b is known.
func (r *reachability) hasPath(a, b int32) bool {
	from, to := uint(r.graph.place[a]), uint(r.graph.place[b])
	return from <= to && r.inWindow(from, to) && r.hasBit(from, to)
}

// hasBit reports whether the row of the place to has the bit of the place from, which must be in its window. It
// repeats the arithmetic of the method row without signs or slices, because inference spends much of its time here.
func (r *reachability) hasBit(from, to uint) bool {
	first := max(0, int(to/64)+1-r.width)
	return r.bits[int(to)*r.width+int(from/64)-first]>>(from%64)&1 == 1
}

// lacksPath reports whether there is certainly no path from a to b. Outside the window, both this
// and hasPath are false.
func (r *reachability) lacksPath(a, b int32) bool {
	from, to := uint(r.graph.place[a]), uint(r.graph.place[b])
	return from > to || r.inWindow(from, to) && !r.hasBit(from, to)
}

// infer adds arcs to the graph, which must be sorted. After each round it sorts the graph again,
// close to the order that guess returns. It returns the arcs that close cycles, if any.
func (e *eventGraph) infer(guess func() []int32) (back []arc) {
	r := newReachability(&e.graph, firstWidth(&e.graph))
	var writers []int32
	known := -1 // the number of inferences before the last round
	for round := 0; round < maxRounds && known < len(e.inferences) && back == nil && !e.spent(); round++ {
		known = len(e.inferences)
		if width := fullWidth(&e.graph); r.width < width && round == 0 {
			known = -1 // wider windows may show more, even if this round finds nothing
		} else if r.width < width {
			r = newReachability(&e.graph, width)
		}
		r.update()
		for i := range e.h.Cells {
			c := &e.h.Cells[i]
			if len(c.Writes) < 2 || c.Grows {
				continue
			}
			writers = writers[:0]
			for _, w := range c.Writes {
				writers = append(writers, w.Txn)
			}
			algo.Sort32Func(writers, func(a, b int32) int { return int(e.place[a] - e.place[b]) })
			for _, read := range c.Reads {
				if read.source >= 0 && !e.h.readsAnyVersion(read) {
					e.inferAround(r, read, writers)
				}
			}
			if e.h.Strength == Snapshot {
				e.inferApart(r, writers)
			}
		}
		back = e.sortFrom(guess())
	}
	return back
}

// inferAround applies rules 1 and 2 to a read. writers are those of its cell, in the current order.
// An arc that follows from the one just added is left out.
func (e *eventGraph) inferAround(r *reachability, read *Access, writers []int32) {
	source := read.source
	start := e.start[read.Txn]
	firstFrom := func(place int32) int {
		return sort.Search(len(writers), func(i int) bool { return e.place[writers[i]] >= place })
	}
	later := writers[firstFrom(e.place[source])+1:]
	// lastLinked is the writer that got the last arc, or Initial if none has yet.
	lastLinked := Initial
	for _, w := range later[:min(comparedWrites, len(later))] {
		if r.lacksPath(start, w) && r.hasPath(source, w) && (lastLinked == Initial || !r.hasPath(lastLinked, w)) {
			e.link(start, w, e.addInference(inference{read: read, from: source, to: w}))
			lastLinked = w
		}
	}
	earlier := writers[:firstFrom(e.place[start])]
	lastLinked = Initial
	for _, w := range slices.Backward(earlier[max(0, len(earlier)-comparedWrites):]) {
		if r.lacksPath(w, source) && r.hasPath(w, start) && (lastLinked == Initial || !r.hasPath(w, lastLinked)) {
			// The arc ends at the commit of the source or, at Snapshot, at its start (rule 3).
			e.link(w, e.nodeAfterEarlierWriters(source), e.addInference(inference{read: read, from: w, to: start}))
			lastLinked = w
		}
	}
}

// inferApart applies rule 3 to each writer of a cell and its neighbors. writers are in the current
// order.
func (e *eventGraph) inferApart(r *reachability, writers []int32) {
	try := func(a, b int32) {
		if r.lacksPath(a, e.start[b]) && r.hasPath(e.start[a], b) {
			e.link(a, e.start[b], e.addInference(inference{from: e.start[a], to: b}))
		}
	}
	for i, a := range writers {
		for _, b := range writers[max(0, i-comparedWrites/2):i] {
			try(a, b)
			try(b, a)
		}
	}
}
