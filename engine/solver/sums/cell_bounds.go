package sums

// This file refutes a history by bounds on one cell, without asking which pending additions took effect. At any
// point of a linearization the value of the cell is
//
//	completed + increases - decreases
//
// where completed is the sum of the completed additions so far, increases is the sum of the positive pending
// additions so far, and decreases is the magnitude of the negative ones, less the initial value. Neither increases
// nor decreases ever falls. So a read that is higher than the completed additions explain raises a lower bound on
// increases. A read that is lower raises a lower bound on decreases, which later reads must again make up for.
// Once the bound on increases exceeds all pending increases that have been called, there is no linearization. With
// all signs reversed, the same holds for the decreases.
//
// For example, let a counter start at 0, with a pending add(5) and a pending add(-5), and let a client read 5, 0
// and 5. The first read needs increases >= 5, the second decreases >= 5, and the third increases >= 10, which is
// impossible.
//
// This treats pending amounts as divisible, so it can refute a history but never pass it. It takes one pass over
// the operations of each cell, so a late violation costs no more than an early one.

import (
	"fmt"
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// cellBounds computes the bounds for one cell, with all numbers multiplied by sign.
type cellBounds struct {
	problem *problem
	cell    int32
	sign    int64 // 1 or -1
	// the operations that read or change the cell, by call and by return; byOut has no pending ones
	byIn, byOut []int32
	atCall      []snapshot // by operation; firstOutOfBounds fills it in
}

// pendingBounds holds lower bounds on the two sums that the top of this file defines.
type pendingBounds struct{ increases, decreases int64 }

// unknownDecreases is the bound on decreases while the initial value is unknown. It is below any real bound, since
// maxVolume limits the sum of all amounts.
const unknownDecreases = -4 * maxVolume

// readList is a linked list of the reads from which a bound follows, the last one first. Nil is the empty list.
type readList struct {
	read int32
	rest *readList
}

func (r *readList) reads() (list []int32) {
	for ; r != nil; r = r.rest {
		list = append(list, r.read)
	}
	return list
}

// signedSums adds up the positive amounts in up, and the negative ones in down.
type signedSums struct{ up, down int64 }

func (f *signedSums) add(n int64) {
	f.up += max(n, 0)
	f.down += min(n, 0)
}

// snapshot is what is certain at the moment when an operation is called.
type snapshot struct {
	pendingBounds
	increasesFrom, decreasesFrom *readList  // the reads from which the two bounds follow
	returned                     signedSums // the completed additions that have returned
	pendingIncreases             int64      // the sum of the pending increases that have been called
	// maxDecreases is set for a read, once it has returned. It is the most that can have been subtracted before
	// the read, by pending and completed additions together, if the read is to see its value.
	maxDecreases int64
}

// allCellBounds yields a cellBounds for each cell and each sign, or none if the history has a reset. They all
// share one slice atCall, so its entries are valid only for the one that ran firstOutOfBounds last.
func (p *problem) allCellBounds(yield func(g *cellBounds) bool) {
	if slices.ContainsFunc(p.effects, func(e effect) bool { return e.resets }) {
		return
	}
	// order.Places inverts rank, which gives the operations by return.
	byOut := slices.DeleteFunc(order.Places(p.rank, p.v.N), func(x int32) bool { return p.v.Info[x] })
	called := p.byCell(p.byIn)
	returned := p.byCell(byOut)
	snapshots := make([]snapshot, p.v.N)
	for cell := range called.Len() {
		for _, sign := range []int64{1, -1} {
			p.budget.Pause() // each takes a pass over the operations of its cell
			g := &cellBounds{
				problem: p,
				cell:    cell,
				sign:    sign,
				byIn:    called.Of(cell),
				byOut:   returned.Of(cell),
				atCall:  snapshots,
			}
			if !yield(g) {
				return
			}
		}
	}
}

// byCell lists for each cell those of ops that read or change it, in the order of ops.
func (p *problem) byCell(ops []int32) algo.Lists {
	b := algo.NewBuilder(len(p.initial))
	each := func(visit func(cell, x int32)) {
		for _, x := range ops {
			for _, t := range p.effects[x].reads {
				visit(t.cell, x)
			}
			for _, t := range p.effects[x].adds {
				if _, reads := amountIn(p.effects[x].reads, t.cell); !reads {
					visit(t.cell, x)
				}
			}
		}
	}
	// The builder takes two passes: one to size the lists, and one to fill them.
	each(func(cell, _ int32) { b.Count(cell) })
	b.Allocate()
	each(func(cell, x int32) { b.Add(cell, x) })
	return b.Lists()
}

// adds returns the amount that x adds to the cell, times sign.
func (g *cellBounds) adds(x int32) int64 { return g.sign * g.problem.effects[x].added(g.cell) }

// valueRead returns the value that x read from the cell, times sign, and whether x reads the cell at all.
func (g *cellBounds) valueRead(x int32) (value int64, reads bool) {
	value, reads = amountIn(g.problem.effects[x].reads, g.cell)
	return g.sign * value, reads
}

// findOutOfBounds returns the proof for the earliest read, of any cell, that is out of bounds, or nil. For
// remember, see firstOutOfBounds.
func (p *problem) findOutOfBounds(remember bool) (wrong *spec.Proof) {
	first := int32(-1)
	for g := range p.allCellBounds {
		if r, most := g.firstOutOfBounds(remember); r >= 0 && (first < 0 || p.rank[r] < p.rank[first]) {
			first = r
			wrong = g.outOfBoundsProof(r, most)
		}
	}
	return wrong
}

// firstOutOfBounds returns the first read r whose value is too high, and the highest value that r can have seen. r
// is -1 if there is none. The additions that are concurrent with a read count in whichever way suits that read.
//
// With remember, each read raises the bounds for the reads that are called after it has returned. Without it,
// every read is judged alone, which gives simpler proofs. But if the initial value is unknown, the first read
// always sets a bound.
func (g *cellBounds) firstOutOfBounds(remember bool) (r int32, most int64) {
	now := snapshot{pendingBounds: pendingBounds{decreases: -g.sign * g.problem.initial[g.cell]}}
	called := signedSums{} // the completed additions that have been called
	if g.problem.unknownInitial {
		now.decreases = unknownDecreases
	}
	notCalled := g.byIn
	for _, x := range g.byOut {
		g.problem.budget.Check()
		for ; len(notCalled) > 0 && g.problem.in[notCalled[0]] <= g.problem.out[x]; notCalled = notCalled[1:] {
			y := notCalled[0]
			g.atCall[y] = now
			if g.problem.v.Info[y] {
				now.pendingIncreases += max(0, g.adds(y))
			} else {
				called.add(g.adds(y))
			}
		}
		if value, reads := g.valueRead(x); reads {
			atCall := &g.atCall[x]
			atCall.maxDecreases = called.up + now.pendingIncreases - value
			// Solve the equation for each of the two sums. The completed additions are at most all called
			// increases with only the returned decreases, and at least the reverse.
			minIncreases := atCall.decreases + value - called.up - atCall.returned.down
			minDecreases := atCall.increases - value + called.down + atCall.returned.up
			if minIncreases > now.pendingIncreases {
				g.assertOutOfBounds(x)
				return x, value - (minIncreases - now.pendingIncreases)
			}
			if minIncreases > now.increases && remember {
				now.increases = minIncreases
				now.increasesFrom = &readList{read: x, rest: atCall.decreasesFrom}
			}
			if minDecreases > now.decreases && (remember || now.decreases == unknownDecreases) {
				now.decreases = minDecreases
				now.decreasesFrom = &readList{read: x, rest: atCall.increasesFrom}
			}
		}
		now.returned.add(g.adds(x))
	}
	return -1, 0
}

// name is what a proof calls the cell. keys has the names of all cells.
func (g *cellBounds) name() string {
	if len(g.problem.keys) > 1 {
		return "key " + g.problem.keys[g.cell].Label()
	}
	return "the value"
}

// outOfBoundsProof puts the result of firstOutOfBounds into words, with the real signs.
func (g *cellBounds) outOfBoundsProof(r int32, most int64) *spec.Proof {
	what := g.name()
	bound := "at most"
	earlier := g.atCall[r].decreasesFrom.reads()
	if g.sign < 0 {
		bound = "at least"
	}
	valueRead := func(x int32) int64 { n, _ := g.valueRead(x); return g.sign * n }
	words := fmt.Sprintf("%s was found at %d, but it was %s %d, "+
		"however the concurrent and pending updates turned out", what, valueRead(r), bound, g.sign*most)
	if len(earlier) > 0 {
		words = fmt.Sprintf("%s was found at %d and then at %d, but the updates in between, "+
			"and the pending ones that can still take effect, leave it %s %d",
			what, valueRead(earlier[0]), valueRead(r), bound, g.sign*most)
	}
	return arithmeticProof(words, append(earlier, r)...)
}
