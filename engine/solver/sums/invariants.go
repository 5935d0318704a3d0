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

// assertOutOfBounds checks a read r that is refuted for its value. A read binds another only if it certainly came
// first. If no read binds r, the bound must follow from the additions alone.
func (g *cellBounds) assertOutOfBounds(r int32) {
	if !invariant.Enabled {
		return
	}
	p := g.problem
	later := r
	for _, earlier := range g.atCall[r].decreasesFrom.reads() {
		invariant.Assert(p.out[earlier] < p.in[later], "a bound comes from a read that had returned")
		later = earlier
	}
	most := g.sign * p.initial[g.cell]
	for _, x := range g.byIn {
		if p.out[x] < p.in[r] || p.in[x] <= p.out[r] && g.adds(x) > 0 {
			most += g.adds(x)
		}
	}
	value, _ := g.valueRead(r)
	invariant.Assert(later != r || !p.unknownInitial && value > most, "no choice of additions reaches a refuted read")
}

// assertExhausted checks a search whose queue is empty, by trying all sets of additions where there are few. The
// enumeration skips most sets, and has limits that must all have been lifted.
func (s *search) assertExhausted() {
	if !invariant.Enabled || s.v.N > invariant.FewOps {
		return
	}
	for _, nodes := range s.seen {
		for _, n := range nodes {
			unplaced := slices.Concat(n.open, n.oldPending, s.byIn[n.entered:])
			if r := n.unsatisfiable; r >= 0 {
				invariant.Assert(!s.someSetLeadsTo(r, n, unplaced, nil), "no set of additions fits the read of a dead node")
			} else if n.depth == s.deepest.depth && !s.numbersUnknown(n) {
				for _, r := range s.withoutGreaterReads(s.nextAnchors(n)) {
					invariant.Assert(!s.someSetLeadsTo(r, n, unplaced, s.isAnchor), "no anchor can follow a deepest node")
				}
			}
		}
	}
}

// someSetLeadsTo reports whether r can come after n and some of the unplaced operations. forbidden, which may be nil,
// marks those that the set must not have. It reports false if there are too many sets to try.
func (s *search) someSetLeadsTo(r int32, n *node, unplaced []int32, forbidden []bool) bool {
	const maxCandidates = 8
	candidates := slices.DeleteFunc(slices.Clone(unplaced), func(x int32) bool {
		return x == r || s.in[x] > s.out[r] || forbidden != nil && forbidden[x]
	})
	for subset := 0; subset < 1<<len(candidates) && len(candidates) <= maxCandidates; subset++ {
		set := []int32{r}
		state := slices.Clone(n.state)
		for i, x := range candidates {
			if subset&(1<<i) != 0 {
				set = append(set, x)
				for _, t := range s.effects[x].adds {
					state[t.cell] += t.amount
				}
			}
		}
		isMissing := func(y int32) bool {
			precedesMember := slices.ContainsFunc(set, func(x int32) bool { return s.precedes(y, x) })
			return precedesMember && (y == r || !slices.Contains(set, y))
		}
		differs := func(t term) bool { return state[t.cell] != t.amount }
		if !slices.ContainsFunc(s.effects[r].reads, differs) && !slices.ContainsFunc(unplaced, isMissing) {
			return true
		}
	}
	return false
}

// precedes reports whether hard order puts a directly before b.
func (p *problem) precedes(a, b int32) bool {
	byOtherOrder := slices.ContainsFunc(p.otherOrder, func(s order.Source) bool { return s.Precedes(a, b) })
	return a != b && (p.out[a] < p.in[b] || byOtherOrder)
}
