package txn

import (
	"maps"
	"slices"
	"sort"

	"pinyon/engine/order"
)

// graph is an acyclic graph with a topological order that is repaired as arcs are
// added (Marchetti-Spaccamela, Nanni and Rohnert, 1996). Removing an arc leaves the
// order as it is. The first nodes are transactions, the others instants on clocks.
type graph struct {
	into        [][]arc
	line, place []int32 // the order, and its inverse
	moved       int32   // the first place that changed since the caller set it
	work        int64   // nodes visited

	visit   []int64 // by node: the last search that reached it
	via     []arc   // by node: the arc by which it did
	search  int64
	near    []arc // buffers
	far     []arc
	outside []int32
}

// arc says that from comes before to, because of a literal or one of the constants.
type arc struct {
	from, to int32
	why      literal
}

const (
	byHardOrder literal = -2
	byValue     literal = -1
)

func (g *graph) link(from, to int32, why literal) {
	g.into[to] = append(g.into[to], arc{from, to, why})
}

// unlink removes the last arc into a node.
func (g *graph) unlink(to int32) { g.into[to] = g.into[to][:len(g.into[to])-1] }

// linkHard adds a source of hard order, and reports whether it could.
func (g *graph) linkHard(r order.Relation) bool {
	switch r := r.(type) {
	case *order.Edges:
		for a, to := range r.To {
			for _, b := range to {
				g.link(int32(a), b, byHardOrder)
			}
		}
		return true
	case *order.Clock:
		groups := map[int32][]int32{}
		for x := range r.In {
			group := int32(0)
			if r.Within != nil {
				group = r.Within[x]
			}
			if r.Out[x] < r.In[x] { // the instants would put it before itself
				return false
			}
			if group >= 0 {
				groups[group] = append(groups[group], int32(x))
			}
		}
		for _, group := range slices.Sorted(maps.Keys(groups)) {
			g.linkClock(r, groups[group])
		}
		return true
	}
	return false
}

// linkClock orders ops through a chain of instants, one for each Out.
func (g *graph) linkClock(c *order.Clock, ops []int32) {
	order.SortBy(ops, c.Out)
	first := int32(len(g.into))
	for i, x := range ops {
		if instant := first + int32(i); c.Out[x] != order.OutNever {
			g.into = append(g.into, make([]arc, 0, 2))
			if g.link(x, instant, byHardOrder); i > 0 {
				g.link(instant-1, instant, byHardOrder)
			}
		}
		if k := sort.Search(len(ops), func(k int) bool { return c.Out[ops[k]] >= c.In[x] }); k > 0 {
			g.link(first+int32(k)-1, x, byHardOrder)
		}
	}
}

// arrange makes the first order: the roots in turn, each after its ancestors. It
// returns a cycle if there is one.
func (g *graph) arrange(roots []int32) []arc {
	n := len(g.into)
	g.place, g.visit, g.via = make([]int32, n), make([]int64, n), make([]arc, n)
	next, open, done := make([]int32, n), make([]bool, n), make([]bool, n)
	stack := slices.Clone(roots)
	slices.Reverse(stack)
	for len(stack) > 0 {
		x := stack[len(stack)-1]
		if int(next[x]) < len(g.into[x]) {
			a := g.into[x][next[x]]
			if open[x] = true; open[a.from] {
				return g.closes(a, byValue)
			}
			next[x]++
			stack = append(stack, a.from)
			continue
		}
		if stack = stack[:len(stack)-1]; !done[x] {
			g.line, open[x], done[x] = append(g.line, x), false, true
		}
	}
	g.place = order.Places(g.line, n)
	return nil
}

// closes returns the cycle that a closes with the fewest arcs whose reason is at
// least costly. If there is none, it has visited the ancestors of a.from that are
// placed after a.to.
func (g *graph) closes(a arc, costly literal) (cycle []arc) {
	g.search++
	for g.near = append(g.near[:0], a); len(g.near) > 0; g.near, g.far = g.far, g.near {
		g.far = g.far[:0]
		for i := 0; i < len(g.near); i++ {
			x := g.near[i].from
			if g.visit[x] == g.search {
				continue
			}
			g.work++
			if g.visit[x], g.via[x] = g.search, g.near[i]; x == a.to {
				for ; x != a.from; x = g.via[x].to {
					cycle = append(cycle, g.via[x])
				}
				return append(cycle, a)
			}
			for _, b := range g.into[x] {
				switch {
				case g.place[b.from] < g.place[a.to]:
				case b.why >= costly:
					g.far = append(g.far, b)
				default:
					g.near = append(g.near, b)
				}
			}
		}
	}
	return nil
}

// insert adds an arc, or returns the cycle that it would close.
func (g *graph) insert(a arc) []arc {
	if low, high := g.place[a.to], g.place[a.from]; low < high {
		if cycle := g.closes(a, 0); cycle != nil {
			return cycle
		}
		span := g.line[low : high+1]
		ancestors, others := span[:0], g.outside[:0]
		for _, x := range span {
			if g.visit[x] == g.search {
				ancestors = append(ancestors, x)
			} else {
				others = append(others, x)
			}
		}
		copy(span[len(ancestors):], others)
		for i, x := range span {
			g.place[x] = low + int32(i)
		}
		g.outside, g.moved = others, min(g.moved, low)
	}
	g.link(a.from, a.to, a.why)
	return nil
}
