package txn

// This file has the directed graph on which all levels are decided. It knows nothing of
// transactions: events.go gives its nodes their meaning. It finds a topological order or the cycles
// that prevent one, and keeps the order up to date while the search adds and removes arcs.
//
// A new arc that agrees with the order costs nothing. For one that points backward, only the nodes
// between its two ends are searched and moved (Marchetti-Spaccamela, Nanni and Rohnert,
// "Maintaining a topological order under edge insertions", 1996). For example, in the order a b c d
// with an arc from c to d, a new arc from d to a moves d and its ancestor c to the front: c d a b.
// Had the search from d reached a, the arc would close a cycle. The invariant of insert is that
// every arc points forward in the order. Removing an arc leaves the order as it is.

import (
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/solver/internal/turn"
	"pinyon/internal/algo"
)

// graph is a directed graph with an order of its nodes.
type graph struct {
	// into has, by node, the arcs that end there.
	into [][]arc
	// sorted is the current order of the nodes.
	sorted []int32
	// place has, by node, its index in sorted.
	place []int32
	// firstChanged is the first place whose node has changed since the caller set this field. A
	// replay of the order resumes there, and advances it.
	firstChanged int32
	*workMeter

	// visitedBy has, by node, the number of the last call of findCycle that reached it.
	visitedBy []int64
	// via has, by node, the arc by which that call reached it.
	via []arc
	// searchNumber counts the calls of findCycle.
	searchNumber int64
	// near is a buffer of findCycle, for the arcs at the current distance.
	near []arc
	// far is its buffer for the arcs at the next distance.
	far []arc
	// nonAncestors is a buffer of insert.
	nonAncestors []int32
	// unusedArcs is memory for the lists of into.
	unusedArcs []arc
	// linked counts the calls of link.
	linked uint
}

// arc says that from comes before to.
type arc struct {
	from, to int32
	// why is the reason: a literal of the search (learn.go), which is never negative, or one of the
	// constants below.
	why literal
}

// The reasons for an arc that the search did not choose.
const (
	byInference literal = -3 // this and each lower number stand for one entry of eventGraph.inferences
	byHardOrder literal = -2 // hard order
	byValue     literal = -1 // the values that were read
)

func newGraph(nodes int, b *workMeter) graph { return graph{into: make([][]arc, nodes), workMeter: b} }

func (g *graph) newNode() int32 {
	if n := len(g.into); n == cap(g.into) {
		g.into = slices.Grow(g.into, n+1) // this doubles the room, whereas append grows a long list in small steps
	}
	g.into = append(g.into, nil)
	return int32(len(g.into) - 1)
}

// link adds an arc without looking at the order. The caller must sort the graph afterward, unless
// the arc is known to agree with the order.
func (g *graph) link(from, to int32, why literal) {
	const usual = 6 // arcs into a node; room for so many is cut from a shared block
	// Asking the budget takes longer than adding an arc.
	g.linked++
	if g.linked%64 == 0 {
		g.budget.Check()
	}
	if g.into[to] == nil {
		if len(g.unusedArcs) == 0 {
			g.unusedArcs = make([]arc, usual*min(len(g.into), 4096)) // a block for up to 4096 nodes
		}
		g.into[to] = g.unusedArcs[:0:usual]
		g.unusedArcs = g.unusedArcs[usual:]
	}
	g.into[to] = append(g.into[to], arc{from: from, to: to, why: why})
}

// sortFrom makes a new order by depth-first search: the roots in turn, each after its ancestors. So
// the order is as close to that of roots as the arcs allow. It returns the arcs that point backward
// in the order. Each closes a cycle, and each cycle has one.
func (g *graph) sortFrom(roots []int32) (back []arc) {
	n := len(g.into)
	// By node: the index of its next arc to follow, whether it is on the current path, and whether
	// it is in the order.
	next := make([]int32, n)
	onPath := make([]bool, n)
	done := make([]bool, n)
	g.sorted = make([]int32, 0, n)
	g.firstChanged = 0
	g.work += int64(n)
	stack := slices.Clone(roots)
	slices.Reverse(stack)
	for len(stack) > 0 {
		x := stack[len(stack)-1]
		if int(next[x]) < len(g.into[x]) {
			a := g.into[x][next[x]]
			onPath[x] = true
			if onPath[a.from] {
				back = append(back, a)
			} else if !done[a.from] {
				stack = append(stack, a.from)
			}
			next[x]++
			continue
		}
		stack = stack[:len(stack)-1]
		if !done[x] {
			g.sorted = append(g.sorted, x)
			onPath[x] = false
			done[x] = true
		}
	}
	g.place = order.Places(g.sorted, n)
	return back
}

// nodesBelow returns the nodes 0 to n-1, in the current order.
func (g *graph) nodesBelow(n int) []int32 {
	return slices.DeleteFunc(slices.Clone(g.sorted), func(x int32) bool { return int(x) >= n })
}

// shortestCycles returns up to most of the cycles that the backward arcs back close, the shortest
// first. It starts with the arcs whose ends are closest, and stops after about the work of 16
// passes over the graph, plus a fixed allowance for small graphs.
func (g *graph) shortestCycles(back []arc, most int) (cycles [][]arc) {
	span := func(a arc) int32 { return g.place[a.from] - g.place[a.to] }
	algo.SortStableFunc(back, func(a, b arc) int { return int(span(a) - span(b)) })
	for limit := g.work + 16*int64(len(g.into)) + 100_000; len(back) > 0 && g.work < limit; back = back[1:] {
		cycles = append(cycles, g.findCycle(back[0], true))
	}
	// The length is what an explanation has to say: hard order is free, and an inference counts
	// twice.
	length := func(cycle []arc) (n int) {
		for _, a := range cycle {
			if a.why <= byInference {
				n += 2
			} else if a.why != byHardOrder {
				n++
			}
		}
		return n
	}
	algo.SortStableFunc(cycles, func(a, b []arc) int { return length(a) - length(b) })
	return cycles[:min(most, len(cycles))]
}

// path returns a shortest path of arcs that were known before the inference until was made. Later inferences have
// lower numbers. It uses no arc of the search.
func (g *graph) path(from, to int32, until literal) (path []arc) {
	if from == to {
		return nil
	}
	g.report()
	// The search goes against the arcs. It labels each step with the index of its arc in into.
	back := algo.ShortestPath(to, from, func(x int32, visit func(y, label int32)) {
		g.work++
		for i, a := range g.into[x] {
			if until < a.why && a.why < 0 {
				visit(a.from, int32(i))
			}
		}
	})
	for _, a := range slices.Backward(back) {
		path = append(path, g.into[a.From][a.Label])
	}
	return path
}

// findCycle returns a cycle that the arc a closes, ending with a, or nil. It takes the cycle with
// the fewest literals or, with countAll, with the fewest arcs other than hard order. If there is
// none, it has marked in visitedBy a.from and its ancestors that are placed after a.to.
func (g *graph) findCycle(a arc, countAll bool) (cycle []arc) {
	g.report() // one step of a search may call this for each of its arcs
	g.searchNumber++
	if g.visitedBy == nil {
		g.visitedBy = make([]int64, len(g.into))
		g.via = make([]arc, len(g.into))
	}
	// A breadth-first search backward from a.from. Arcs that do not count stay at the current
	// distance.
	for g.near = append(g.near[:0], a); len(g.near) > 0; g.near, g.far = g.far, g.near {
		g.far = g.far[:0]
		for i := 0; i < len(g.near); i++ {
			x := g.near[i].from
			if g.visitedBy[x] == g.searchNumber {
				continue
			}
			g.work++
			g.visitedBy[x] = g.searchNumber
			g.via[x] = g.near[i]
			if x == a.to {
				for ; x != a.from; x = g.via[x].to {
					cycle = append(cycle, g.via[x])
				}
				cycle = append(cycle, a)
				g.assertIsCycle(cycle)
				return cycle
			}
			for _, b := range g.into[x] {
				switch {
				case g.place[b.from] < g.place[a.to]:
					// No path from a.to leads to a node that is placed before it.
				case b.why >= 0 || countAll && b.why != byHardOrder:
					g.far = append(g.far, b)
				default:
					g.near = append(g.near, b)
				}
			}
		}
	}
	return nil
}

// insert adds an arc and repairs the order. If the arc would close a cycle, it returns that cycle
// and changes nothing.
func (g *graph) insert(a arc) []arc {
	low := g.place[a.to]
	high := g.place[a.from]
	if low < high {
		if cycle := g.findCycle(a, false); cycle != nil {
			return cycle
		}
		// Between the two ends, the ancestors of a.from move to the front. Both parts keep their
		// order.
		span := g.sorted[low : high+1]
		ancestors := span[:0]
		others := g.nonAncestors[:0]
		for _, x := range span {
			if g.visitedBy[x] == g.searchNumber {
				ancestors = append(ancestors, x)
			} else {
				others = append(others, x)
			}
		}
		copy(span[len(ancestors):], others)
		for i, x := range span {
			g.place[x] = low + int32(i)
		}
		g.nonAncestors = others
		g.firstChanged = min(g.firstChanged, low)
		turn.AfterScan(&g.budget, len(span))
	}
	g.link(a.from, a.to, a.why)
	g.assertIsSorted()
	return nil
}
