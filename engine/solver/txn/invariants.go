package txn

// This file asserts what a violation rests on. See package invariant.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/invariant"
)

// hasPathOf reports whether some arcs that pass a test lead from one node to another. Unlike the method path, it counts
// no work.
func (g *graph) hasPathOf(from, to int32, allowed func(arc) bool) bool {
	reached := make([]bool, len(g.into))
	for queue := []int32{to}; len(queue) > 0; queue = queue[1:] {
		if queue[0] == from {
			return true
		}
		for _, a := range g.into[queue[0]] {
			if allowed(a) && !reached[a.from] {
				reached[a.from] = true
				queue = append(queue, a.from)
			}
		}
	}
	return false
}

// assertHardArcsAreHardOrder checks a graph that has only the arcs of hard order. A helper node must not join two
// transactions that are unordered.
func (e *eventGraph) assertHardArcsAreHardOrder() {
	if !invariant.Enabled || e.view.N > invariant.FewOps/2 {
		return
	}
	for node, later := range e.owner {
		seen := map[int32]bool{}
		for queue := slices.Clone(e.into[node]); len(queue) > 0; queue = queue[1:] {
			switch from := queue[0].from; {
			case seen[from]:
			case int(from) >= len(e.owner):
				seen[from] = true
				queue = append(queue, e.into[from]...)
			case int32(node) == later:
				invariant.Assert(e.hard.Commits(from, later), "each path of hard arcs to a commit is hard order")
			default:
				invariant.Assert(e.hard.Precedes(from, later), "only an order that fills a snapshot leads to a start")
			}
		}
	}
}

// assertSourceWroteValue checks a read of a register, before an arc puts it after its source.
func (h *History) assertSourceWroteValue(r *Access) {
	if !invariant.Enabled {
		return
	}
	c := &h.Cells[r.Cell]
	w := c.WriteBy(r.source)
	invariant.Assert(w != nil && r.source != r.Txn && c.Fits(r, w.Value), "the source of a read left the value that it saw")
}

// assertListIsItsVersion checks a read of a list, whose version orders it among the appends.
func (c *Cell) assertListIsItsVersion(r *Access) {
	if !invariant.Enabled {
		return
	}
	var list []history.Value
	for _, w := range c.Versions[:r.Version] {
		list = append(list, w.List...)
	}
	invariant.Assert(slices.Equal(list, r.List), "a read of a list consists of the appends of its version")
}

// assertCyclesExist checks the backward arcs that are taken for a violation, and the inferences that they may rest on.
func (e *eventGraph) assertCyclesExist(back []arc) {
	if !invariant.Enabled {
		return
	}
	invariant.Assert(slices.Contains(e.into[back[0].to], back[0]) &&
		e.hasPathOf(back[0].to, back[0].from, func(arc) bool { return true }), "a backward arc closes a cycle")
	if e.view.N > invariant.FewOps {
		return
	}
	for i, f := range e.inferences {
		isEarlier := func(a arc) bool { return byInference-literal(i) < a.why && a.why < 0 }
		invariant.Assert(e.pathGraph.hasPathOf(f.from, f.to, isEarlier), "an inferred arc rests on a path of earlier arcs")
	}
}

// assertIsCycle checks a cycle from findCycle, which becomes a clause. Only its last arc need not be in the graph.
func (g *graph) assertIsCycle(cycle []arc) {
	if !invariant.Enabled {
		return
	}
	for i, a := range cycle {
		isLast := i == len(cycle)-1
		invariant.Assert(a.to == cycle[(i+1)%len(cycle)].from && (isLast || slices.Contains(g.into[a.to], a)),
			"each arc of a cycle exists, and leads to the next")
	}
}

// assertIsSorted checks the order after an arc was inserted. The replay and the search for cycles rely on it.
func (g *graph) assertIsSorted() {
	if !invariant.Enabled || len(g.into) > 4*invariant.FewOps {
		return
	}
	for place, x := range g.sorted {
		isForward := func(a arc) bool { return g.place[a.from] < int32(place) }
		invariant.Assert(g.place[x] == int32(place) && algo.All(g.into[x], isForward), "every arc points forward")
	}
}

// assertAllFalse checks a conflict, or a clause that was learned from one. Resolution is sound only for these.
func (s *learner) assertAllFalse(c *clause) {
	if !invariant.Enabled {
		return
	}
	invariant.Assert(algo.All(c.literals, s.isFalse), "all literals of a conflict are false")
}

// assertRestsOnNoDecision checks the last conflict of a search, and the assignments that it can rest on.
func (s *learner) assertRestsOnNoDecision(conflict *clause) {
	if !invariant.Enabled {
		return
	}
	s.assertAllFalse(conflict)
	for _, l := range s.trail {
		reason := s.variable(l).reason
		isImplied := reason != nil && algo.All(reason.literals, func(m literal) bool { return m == l || s.isFalse(m) })
		invariant.Assert(isImplied, "without a decision, each true literal is the last way to satisfy a clause")
	}
}

// assertEdgesJoin checks a cycle that is shown to the user.
func assertEdgesJoin(cycle []*Edge) {
	if !invariant.Enabled {
		return
	}
	for i, e := range cycle {
		invariant.Assert(e.To == cycle[(i+1)%len(cycle)].From, "each edge of a reported cycle leads to the next")
	}
}
