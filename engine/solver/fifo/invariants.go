package fifo

// This file asserts what a violation rests on. See package invariant.

import (
	"slices"

	"pinyon/engine/spec"
	"pinyon/internal/invariant"
)

// assertIsChain checks that each operation precedes the next, since the search tries them in no other order.
func assertIsChain(p Problem, chain []int32) {
	if !invariant.Enabled {
		return
	}
	for i := 1; i < len(chain); i++ {
		invariant.Assert(p.Out[chain[i-1]] < p.In[chain[i]], "each operation of a chain precedes the next")
	}
}

// assertCanDoAllOf checks rule 5 for a configuration c that is kept, and one that is dropped. It includes the fields
// that isAsGoodAs does not compare, because they follow from the others.
func (c *configuration) assertCanDoAllOf(dropped *configuration) {
	if !invariant.Enabled {
		return
	}
	invariant.Assert(c.head == dropped.head && c.frontLeft == dropped.frontLeft && slices.Equal(c.next, dropped.next),
		"a configuration is dropped only for one with the same head and completed operations")
	invariant.Assert(c.latest <= dropped.latest, "a configuration is dropped only for one that allows its empty results")
	for pool, used := range c.used {
		invariant.Assert(used <= dropped.used[pool],
			"a configuration is dropped only for one that has all its pending operations left")
	}
}

// assertIsHarmless checks the instant up to which rules 3 and 4 try no alternative to a move.
func (s *Search) assertIsHarmless(c *configuration, b bounds) {
	if !invariant.Enabled || len(s.problem.In) > invariant.FewOps || b.harmless <= max(b.adds, c.latest) {
		return
	}
	for _, next := range c.next[s.addChains:] {
		for i := next; s.entries[i].op != none; i++ {
			e := &s.entries[i]
			invariant.Assert(e.kind != spec.AccessEmpty || e.in >= b.harmless, "a harmless instant rules out no empty result")
		}
	}
}

// assertExhausted checks that the queue of open nodes has lost none.
func (s *Search) assertExhausted() {
	if !invariant.Enabled {
		return
	}
	finished := uint64(0) // a node that was expanded and then dropped counts twice
	for _, count := range s.expanded {
		finished += count
	}
	for _, n := range s.nodes {
		invariant.Assert(n.frontLeft > 0, "no configuration of a violation is complete")
		if n.dropped {
			finished++
		}
	}
	invariant.Assert(finished >= uint64(len(s.nodes)), "every configuration was expanded or dropped")
}
