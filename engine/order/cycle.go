package order

import (
	"slices"

	"pinyon/internal/algo"
)

// Link is one edge of a cycle with the source that says so.
type Link struct {
	From, To int32
	Source   Source
}

// Cycle looks for a cycle of hard edges among the required operations, which
// no order can obey. It returns nil where there is none, and otherwise a cycle
// that has no shortcut among its own operations. A cycle through an optional
// operation is no contradiction, because an order may leave that operation out.
//
// It places whatever is ready until nothing is (Kahn, 1962, with implicit
// clocks): what is then left has a predecessor that is left, so walking back
// must close a cycle.
func (g *Graph) Cycle() []Link {
	f := g.NewFrontier()
	f.placeReady(nil)
	if f.Left == 0 {
		return nil
	}
	chain := 0
	for f.Head(chain) < 0 {
		chain++
	}
	cycle := algo.WalkToCycle(f.Head(chain), func(x int32) int32 {
		predecessor, _, _ := f.Blocker(x)
		return predecessor
	})
	slices.Reverse(cycle)
	return g.links(g.shorten(cycle))
}

// placeReady places required operations until none is ready.
func (f *Frontier) placeReady(each func(x int32)) {
	for progress := true; progress; {
		progress = false
		for j := range f.g.Chains {
			for x := f.Head(j); x >= 0 && f.Ready(x); x = f.Head(j) {
				f.Place(x)
				progress = true
				if each != nil {
					each(x)
				}
			}
		}
	}
}

// shorten cuts shortcuts out of a cycle: it is the shortest cycle among the
// operations of the first.
func (g *Graph) shorten(cycle []int32) []int32 {
	best := cycle
	for _, start := range cycle {
		if c := g.shortest(cycle, start); c != nil && len(c) < len(best) {
			best = c
		}
	}
	return best
}

// shortest returns a shortest cycle through start among ops, or nil.
func (g *Graph) shortest(ops []int32, start int32) []int32 {
	arcs := func(a int32, visit func(b, label int32)) {
		for _, b := range ops {
			if a != b && g.Precedes(a, b) {
				visit(b, 0)
			}
		}
	}
	return algo.Map(algo.ShortestPath(start, start, arcs), func(arc algo.Arc) int32 { return arc.From })
}

func (g *Graph) links(cycle []int32) []Link {
	links := make([]Link, len(cycle))
	for i, a := range cycle {
		b := cycle[(i+1)%len(cycle)]
		s, _ := g.Edge(a, b)
		links[i] = Link{a, b, s}
	}
	return links
}
