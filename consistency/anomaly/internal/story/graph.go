package story

// This file finds paths and cycles of links among a few operations.

import (
	"slices"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/internal/algo"
)

// Graph holds what must come before what among a few operations, by tail.
type Graph map[int32][]Link

// HardGraph links ops by hard order.
func HardGraph(e *cores.Explorer, ops []int32) Graph {
	g := Graph{}
	for _, a := range opset.Without(ops, e.Core.InFlight) {
		for _, b := range ops {
			if e.Precedes(a, b) {
				g[a] = append(g[a], HardLink(e.Scope, a, b))
			}
		}
	}
	return g
}

// Path returns a shortest path of at least one link from a to b, or nil.
func (g Graph) Path(a, b int32) []Link {
	return algo.Map(algo.ShortestPath(a, b, g.arcs), func(arc algo.Arc) Link { return g[arc.From][arc.Label] })
}

// Successors returns the set of operations to which some path leads from a.
func (g Graph) Successors(a int32) map[int32]bool {
	reached := map[int32]bool{}
	for open := []int32{a}; len(open) > 0; open = open[1:] {
		for i := range g[open[0]] {
			if to := g[open[0]][i].To; !reached[to] {
				reached[to] = true
				open = append(open, to)
			}
		}
	}
	return reached
}

func (g Graph) arcs(x int32, visit func(y, label int32)) {
	for i := range g[x] {
		visit(g[x][i].To, int32(i))
	}
}

// ShortestCycle returns a shortest cycle that begins at one of ops, or nil.
func (g Graph) ShortestCycle(ops []int32) (best []Link) {
	for _, x := range ops {
		if p := g.Path(x, x); p != nil && (best == nil || len(p) < len(best)) {
			best = p
		}
	}
	return best
}

// Ends lists the operations along a path.
func Ends(path []Link) (ops []int32) {
	for _, l := range path {
		ops = append(ops, l.From, l.To)
	}
	return ops
}

// Uses reports whether some link of the path has the source.
func Uses(path []Link, source scope.Source) bool {
	return slices.ContainsFunc(path, func(l Link) bool { return l.Source == source })
}

// TellCycle tells a cycle link by link.
func TellCycle(e *cores.Explorer, name string, cycle []Link) *Story {
	final := &cycle[len(cycle)-1]
	final.Closes = true
	s := New(e, name, final.From, Ends(cycle)...)
	s.Links = cycle
	for _, l := range cycle[max(0, len(cycle)-cores.MaxOps) : len(cycle)-1] {
		s.Context = append(s.Context, s.Clause(l)+".")
	}
	s.Conclusion = s.Clause(*final) + ", which closes a cycle."
	if len(cycle) == 2 {
		s.Context, s.Conclusion = nil, s.Clause(cycle[0])+", but "+wording.LowerThe(s.Clause(*final))+"."
	}
	return s
}
