package sums

// This file asserts what a violation rests on. See package invariant.

import (
	"slices"

	"pinyon/engine/order"
	"pinyon/internal/invariant"
)

// assertIntervalsFollowFrom checks in and out against hard order. They may be derived from hints, and any order that
// they added would rule out linearizations.
func (p *problem) assertIntervalsFollowFrom(r *order.Rules) {
	if !invariant.Enabled || p.v.N > invariant.FewOps {
		return
	}
	successors := make([]uint64, p.v.N) // by operation: the set of those that follow it, in the end transitively
	for a := range int32(p.v.N) {
		for b := range int32(p.v.N) {
			if a != b && slices.ContainsFunc(r.Hard, func(s order.Source) bool { return s.Precedes(a, b) }) {
				successors[a] |= 1 << b
			}
		}
	}
	for via := range successors {
		for a := range successors {
			if successors[a]&(1<<via) != 0 {
				successors[a] |= successors[via]
			}
		}
	}
	for a := range successors {
		for b := range successors {
			invariant.Assert(p.out[a] >= p.in[b] || successors[a]&(1<<b) != 0,
				"the intervals order only operations that hard order does")
		}
	}
}

// assertNodeIsComplete checks the lists and the numbers of a new node against the way to it. If it had lost an
// operation or an amount, no set of additions might lead to the next read.
func (s *search) assertNodeIsComplete(n *node) {
	if !invariant.Enabled || s.v.N > invariant.FewOps {
		return
	}
	var placed []int32
	for m := n; m.parent != nil; m = m.parent {
		placed = slices.Concat(m.adds, []int32{m.anchor}, m.after, placed)
	}
	all := slices.Concat(placed, n.open, n.oldPending)
	expected := slices.DeleteFunc(slices.Clone(s.byIn[:n.entered]), func(x int32) bool {
		return s.v.Info[x] && len(s.effects[x].adds) == 0
	})
	slices.Sort(all)
	slices.Sort(expected)
	invariant.Assert(slices.Equal(all, expected), "each operation that may come next is either placed once or open")
	state := slices.Clone(s.initial)
	isKnown := !s.unknownInitial
	for _, x := range placed {
		e := &s.effects[x]
		if s.isAnchor[x] {
			for _, t := range e.reads {
				invariant.Assert(!isKnown || state[t.cell] == t.amount, "the additions before a read lead to its values")
				state[t.cell] = t.amount
			}
			isKnown = true
		}
		if e.resets {
			clear(state)
		}
		for _, t := range e.adds {
			state[t.cell] += t.amount
		}
	}
	invariant.Assert(slices.Equal(state, n.state), "the numbers of a node are those that its operations leave")
}

// assertColumnsMatchStatus checks the sums that setStatus and undo keep up to date. Sets are skipped by these bounds.
func (e *subsets) assertColumnsMatchStatus() {
	if !invariant.Enabled || e.v.N > invariant.FewOps {
		return
	}
	sums := make([]signedSums, len(e.columns))
	for _, x := range e.pool {
		for _, t := range e.effects[x].adds {
			if e.status[x] == free {
				sums[t.cell].add(t.amount)
			}
		}
	}
	for cell, c := range e.columns {
		invariant.Assert(c.low == sums[cell].down && c.high == sums[cell].up,
			"the bounds of a cell are the sums of its free additions")
	}
}

// assertUnreachable tries the subsets of the last k addends, which the enumeration is about to skip.
func (c *column) assertUnreachable(k int) {
	const maxAddends = 8
	if !invariant.Enabled || k > maxAddends {
		return
	}
	for subset := range 1 << k {
		sum := int64(0)
		for i, a := range c.addends[len(c.addends)-k:] {
			sum += a.amount * int64(subset>>i&1)
		}
		invariant.Assert(sum != c.gap, "a gap that the table of sums lacks cannot be closed")
	}
}

// assertOnlyGrows checks the premise of the rules that order reads by their values.
func (p *problem) assertOnlyGrows() {
	if !invariant.Enabled {
		return
	}
	for _, e := range p.effects {
		lowers := e.resets || slices.ContainsFunc(e.adds, func(t term) bool { return t.amount < 0 })
		invariant.Assert(!lowers, "values order the reads only if nothing lowers the number")
	}
}

// assertReadsFollowEachOther checks the reads from which a bound for the read r follows. A read binds another only if
// it certainly came first.
func (g *cellBounds) assertReadsFollowEachOther(r int32) {
	if !invariant.Enabled {
		return
	}
	for _, earlier := range g.atCall[r].decreasesFrom.reads() {
		invariant.Assert(g.problem.out[earlier] < g.problem.in[r], "a bound comes from a read that had returned")
		r = earlier
	}
}
