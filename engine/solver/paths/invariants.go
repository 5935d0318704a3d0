package paths

// This file asserts what a violation rests on. See package invariant. The engine confirms a small counterexample by a
// search, but nothing confirms a large one.

import (
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/invariant"
)

// assertLeadsBack checks a pair of operations that hard order is said to order against their places in one chain.
func (b *blocks) assertLeadsBack(pair []int32) {
	if !invariant.Enabled || pair == nil {
		return
	}
	earlier, later := pair[0], pair[1]
	if b.placeOf(earlier) > b.placeOf(later) {
		earlier, later = later, earlier
	}
	isInOneChain := b.chain[earlier] == b.chain[later] && b.placeOf(earlier) < b.placeOf(later)
	invariant.Assert(isInOneChain && b.register.hard.precedes(later, earlier), "hard order leads back within a chain")
}

// assertHoldsBack checks an edge of a cycle of chains, which must end in chain k.
func (a *arranger) assertHoldsBack(from, to, k int32) {
	if !invariant.Enabled {
		return
	}
	invariant.Assert(a.chain[to] == k && !a.gone[a.chain[from]] && a.register.hard.precedes(from, to),
		"each edge of a cycle of chains is hard order")
}

// assertExcludeEachOther checks that none of some items of a queue can be the first of them.
func (q *queueOrder) assertExcludeEachOther(items []int32) {
	if !invariant.Enabled {
		return
	}
	for _, y := range items {
		comesFirst := func(x int32) bool {
			return x != y && (q.span[x].lo < q.span[y].addIn || q.fronts[x].minOut < q.fronts[y].maxIn)
		}
		invariant.Assert(slices.ContainsFunc(items, comesFirst), "each item of a conflict must follow another of them")
	}
}

// assertIsShortage counts the copies of an element again, and the removals that have returned by the same instant.
func (p *Problem) assertIsShortage(s shortage, c *order.Clock) {
	if !invariant.Enabled {
		return
	}
	a := p.elements()
	isElement := func(element int32) bool { return element == s.element }
	copies := algo.Count(a.Initial, isElement)
	removals := 0
	for x, kind := range a.Kind {
		switch {
		case kind == spec.AccessAdd && isElement(a.Value[x]) && !c.Precedes(s.op, int32(x)):
			copies++
		case kind != spec.AccessTake || p.Rules.View.Info[x] || c.Out[x] > c.Out[s.op]:
		case a.Value[x] < 0: // a batch
			removals += algo.Count(a.List[int32(x)], isElement)
		case isElement(a.Value[x]):
			removals++
		}
	}
	invariant.Assert(copies == 0 || removals > copies, "an element came out more often than it can have gone in")
}

// assertWentBack checks two operations that show a counter going back, across the value v.
func (c *count) assertWentBack(v int) {
	if !invariant.Enabled {
		return
	}
	earlier, later := c.nextRead[v], c.lastRead[v]
	adds := len(c.pinned) - 1
	reached, _ := c.value(earlier, adds)
	found, _ := c.value(later, adds)
	if c.changes(later) {
		found--
	}
	invariant.Assert(c.out[earlier] < c.in[later] && found < reached, "the operation that saw fewer adds came later")
}
