package sums

// This file refutes a history by looking closely at one cell during a short stretch of time, a window, around the
// point where the search has stalled.
//
// It sharpens the bounds of cell_bounds.go. These explain the value of a cell as its completed additions, plus the
// pending increases, minus the pending decreases, and keep a lower bound on each of the two pending sums. A
// history is impossible once it needs more pending increases than were called. But there, each read may choose for
// itself which of the concurrent additions came before it. For example, two reads that are concurrent with add(1)
// and add(2) could see 1 and 2, although no one order gives both values.
//
// Here the completed operations get one order, and every such order is tried. As in Lowe's just-in-time
// linearization ("Testing for Linearizability", 2017), operations are placed only when one returns. A
// configuration is the set of open operations that are already placed, with the two bounds. Orders that have
// placed the same set are merged and keep the lower bounds, which is safe for refuting. If no configuration is
// left, the history is a violation. The cost is exponential in the number of open operations, so the work is
// limited.

import (
	"cmp"
	"fmt"
	"math/bits"
	"slices"

	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// window is the state of the sweep through one window. Its cellBounds has the operations on the cell by call
// (byIn), and the completed ones by return (byOut). Its method firstOutOfBounds makes the pass of cell_bounds.go,
// and returns the first read that it refutes, or -1. That pass leaves in atCall, by operation, a snapshot of what
// is certain at the call: the two bounds, the reads from which they follow (increasesFrom, decreasesFrom), the
// additions that have returned, and the pending increases that were called.
type window struct {
	*cellBounds
	open             []openOp   // the completed operations that were called and have not returned, by rank
	returned         signedSums // the completed additions that have returned
	pendingIncreases int64      // the sum of the pending increases that were called
	// configs holds the configurations. configs[n] maps each set of n placed operations, as a mask of openOp.bit,
	// to its bounds. A mask has 64 bits, so n is at most 64.
	configs [65]map[uint64]pendingBounds
}

// openOp is a completed operation that was called and has not returned yet.
type openOp struct {
	op              int32
	bit             uint64 // stands for it in a set
	adds, valueRead int64  // to and from the cell, times the sign of the cellBounds
	reads           bool   // valueRead is to be checked
	// earlierEquals is the set of open operations that add the same amount and return sooner, if neither has a
	// read to check. They can always go first, so this one is placed only after them.
	earlierEquals uint64
}

// refuteWindow sweeps from the call of first, a completed operation, to the time until. It returns the reads that
// are impossible together. It returns nil if it finds an order, if more than 64 operations are open, if the total
// work exceeds limit, or if the budget runs out. firstOutOfBounds must just have run on g and refuted nothing,
// because the sweep starts from its snapshot for first.
func (g *cellBounds) refuteWindow(first int32, until, limit int64) (reads []int32) {
	start := g.atCall[first]
	w := &window{cellBounds: g, returned: start.returned}
	w.configs[0] = map[uint64]pendingBounds{0: start.pendingBounds}
	notCalled := g.byIn
	for _, returning := range g.byOut {
		if g.problem.out[returning] < g.problem.in[first] {
			continue
		}
		for ; len(notCalled) > 0 && g.problem.in[notCalled[0]] <= g.problem.out[returning]; notCalled = notCalled[1:] {
			if !w.openOperation(notCalled[0], g.problem.in[first]) {
				return nil
			}
		}
		// openOperation skips an operation that neither changes the cell nor has a read to check.
		if len(w.open) == 0 || w.open[0].op != returning {
			continue
		}
		if w.open[0].reads {
			reads = append(reads, returning)
		}
		if g.problem.out[returning] > until || !w.placeFirstToReturn(limit) {
			return nil
		}
		if !slices.ContainsFunc(w.configs[:], func(m map[uint64]pendingBounds) bool { return len(m) > 0 }) {
			// No configuration is left. The proof needs the reads of the window, and those behind the initial
			// bounds.
			for _, s := range w.open {
				if s.reads {
					reads = append(reads, s.op)
				}
			}
			return algo.SortedSet(slices.Concat(reads, start.increasesFrom.reads(), start.decreasesFrom.reads()))
		}
	}
	return nil
}

// openOperation records the call of x, and reports whether the open operations still fit the 64 bits of a set. The
// window starts at the time from. What x read counts only if x was called in the window.
func (w *window) openOperation(x int32, from int64) bool {
	s := openOp{op: x, adds: w.adds(x)}
	s.valueRead, s.reads = w.valueRead(x)
	s.reads = s.reads && w.problem.in[x] >= from
	if w.problem.v.Info[x] {
		w.pendingIncreases += max(s.adds, 0)
	} else if w.problem.out[x] >= from && (s.reads || s.adds != 0) {
		var taken uint64
		for _, other := range w.open {
			taken |= other.bit
		}
		s.bit = ^taken & (taken + 1) // the lowest free bit
		rank := w.problem.rank
		at, _ := slices.BinarySearchFunc(w.open, x, func(s openOp, x int32) int { return int(rank[s.op] - rank[x]) })
		w.open = slices.Insert(w.open, at, s)
	}
	return len(w.open) <= 64
}

// placeFirstToReturn handles the return of open[0]. In every configuration that has not placed this operation yet,
// it tries every way to place other open operations and then this one. It reports false if the total work exceeds
// limit, or the budget runs out.
func (w *window) placeFirstToReturn(limit int64) bool {
	for i := range w.open {
		s := &w.open[i]
		s.earlierEquals = 0
		for _, other := range w.open[:i] {
			if !s.reads && !other.reads && s.adds == other.adds {
				s.earlierEquals |= other.bit
			}
		}
	}
	returning := w.open[0]
	// extend adds to the next larger size, which is handled next. A configuration that has placed the returning
	// operation moves to the next smaller size, which is finished.
	for size := range w.configs {
		layer := w.configs[size]
		w.configs[size] = nil
		if len(layer) == 0 {
			continue
		}
		w.problem.work += int64(len(layer) * len(w.open))
		// sumBytes is the approximate size of an entry of a map.
		if w.problem.work > limit || w.problem.isSpent(int64(len(layer)*len(w.open))*sumBytes) {
			return false
		}
		for placed, bounds := range layer {
			if placed&returning.bit != 0 {
				w.merge(placed&^returning.bit, bounds)
			} else {
				w.extend(placed, bounds)
			}
		}
	}
	w.returned.add(returning.adds)
	w.open = w.open[1:]
	return true
}

// extend adds the configurations that result from placing one more open operation after the set placed.
func (w *window) extend(placed uint64, bounds pendingBounds) {
	completed := w.returned
	for i := range w.open {
		if s := &w.open[i]; placed&s.bit != 0 {
			completed.add(s.adds)
		}
	}
	// after returns the bounds once s is placed.
	after := func(s *openOp) pendingBounds {
		if !s.reads {
			return bounds
		}
		unexplained := s.valueRead - completed.up - completed.down
		return pendingBounds{
			increases: max(bounds.increases, bounds.decreases+unexplained),
			decreases: max(bounds.decreases, bounds.increases-unexplained),
		}
	}
	for i := range w.open {
		switch s := &w.open[i]; {
		case placed&s.bit != 0 || !s.reads:
		case bounds.decreases-completed.down > w.atCall[s.op].maxDecreases:
			// Too much has been subtracted for this unplaced read ever to see its value. maxDecreases is the most
			// that pending and completed additions can subtract before it, given all increases called by its return.
			return
		case s.adds == 0 && after(s) == bounds:
			// A read that changes neither the cell nor the bounds is placed without branching.
			w.merge(placed|s.bit, bounds)
			return
		}
	}
	for i := range w.open {
		if s := &w.open[i]; placed&s.bit == 0 && s.earlierEquals&^placed == 0 && after(s).increases <= w.pendingIncreases {
			w.merge(placed|s.bit, after(s))
		}
	}
}

// merge adds a configuration. If its set is already there, the lower of each pair of bounds is kept.
func (w *window) merge(placed uint64, bounds pendingBounds) {
	layer := &w.configs[bits.OnesCount64(placed)]
	if old, known := (*layer)[placed]; known {
		bounds.increases = min(bounds.increases, old.increases)
		bounds.decreases = min(bounds.decreases, old.decreases)
	} else if *layer == nil {
		*layer = map[uint64]pendingBounds{}
	}
	(*layer)[placed] = bounds
}

// refuteNear tries ever wider windows around a time, with about so much work in all. It returns the proof of a
// violation, or nil. It looks only at the few combinations of cell and sign that have the fewest pending increases
// to spare shortly after that time, because these are the likeliest to run out.
func (p *problem) refuteNear(time, work int64) *spec.Proof {
	// A radius is a number of completed operations on the cell.
	const maxCells, firstRadius = 3, 32
	type candidate struct {
		bounds *cellBounds
		at     int   // the index in byOut of the first return at or after time
		slack  int64 // the pending increases that are not known to be used up
	}
	var all []candidate
	// There is one cellBounds for each cell and sign. The argument true makes each read raise the bounds for the
	// later ones.
	for g := range p.allCellBounds {
		if r, _ := g.firstOutOfBounds(true); r < 0 && len(g.byOut) > 0 {
			at, _ := slices.BinarySearchFunc(g.byOut, time, func(x int32, t int64) int { return cmp.Compare(p.out[x], t) })
			m := &g.atCall[g.byOut[min(at+firstRadius, len(g.byOut)-1)]]
			all = append(all, candidate{bounds: g, at: at, slack: m.pendingIncreases - m.increases})
		}
	}
	algo.SortStableFunc(all, func(a, b candidate) int { return cmp.Compare(a.slack, b.slack) })
	for _, g := range all[:min(len(all), maxCells)] {
		work /= 2
		limit := p.work + work
		from := g.at + 1
		// This fills atCall again, which all cells share.
		g.bounds.firstOutOfBounds(true)
		for radius := firstRadius; from > 0 && p.work < limit; radius *= 4 {
			from = max(0, g.at-radius)
			last := g.bounds.byOut[min(g.at+firstRadius+radius/8, len(g.bounds.byOut)-1)]
			if reads := g.bounds.refuteWindow(g.bounds.byOut[from], p.out[last], limit); reads != nil {
				const words = "these reads, %d in all, fit no order of the updates of %s, " +
					"however the pending ones turned out"
				return arithmeticProof(fmt.Sprintf(words, len(reads), g.bounds.name()), reads...)
			}
		}
	}
	return nil
}
