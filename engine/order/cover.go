package order

import (
	"math"
	"slices"

	"pinyon/internal/algo"
)

// cover splits the required operations into chains, greedily: each goes to the
// end of the first chain whose last operation precedes it. Any order of offering
// them gives valid chains; that of their calls gives few. Once stop says so the
// rest is left out.
func (g *Graph) cover(call []int64, stop func() bool) {
	g.chain = slices.Repeat([]int32{-1}, g.N)
	g.pos = slices.Clone(g.chain)
	offer := slices.DeleteFunc(algo.Identity(g.N), func(x int32) bool { return g.Optional[x] })
	SortBy(offer, call)
	ends := g.newChainEnds()
	for _, x := range offer {
		if stop != nil && stop() {
			return
		}
		j := g.firstChainBefore(x, ends)
		if j == len(g.Chains) {
			g.Chains = append(g.Chains, nil)
		}
		g.chain[x], g.pos[x] = int32(j), int32(len(g.Chains[j]))
		g.Chains[j] = append(g.Chains[j], x)
		for i := range ends {
			ends[i].set(j, x)
		}
	}
}

// newChainEnds returns the ends of the chains under each clock, or nil unless hard order is just clocks without groups.
// They avoid asking every chain. If reads are in no session, many of them need a chain of their own, and that would take
// quadratic time.
func (g *Graph) newChainEnds() []clockEnds {
	if len(g.general) > 0 || slices.ContainsFunc(g.clocks, func(c *clockIndex) bool { return c.Within != nil }) {
		return nil
	}
	ends := make([]clockEnds, len(g.clocks))
	for i, c := range g.clocks {
		ends[i].clock = c.Clock
	}
	return ends
}

// firstChainBefore returns the first chain whose end precedes x, or else the number of chains.
func (g *Graph) firstChainBefore(x int32, ends []clockEnds) int {
	first := len(g.Chains)
	for i := range ends {
		if chain := ends[i].first(x); chain >= 0 {
			first = min(first, chain)
		}
	}
	if ends == nil {
		for j, chain := range g.Chains {
			if g.Precedes(chain[len(chain)-1], x) {
				return j
			}
		}
	}
	return first
}

// clockEnds are ends under one clock without groups: a tree of the least Out
// below each node, as thousands of operations may overlap.
type clockEnds struct {
	clock *Clock
	size  int     // a power of two; leaf k is least[size+k]
	least []int64 // of nodes from 1 on
}

func (e *clockEnds) first(x int32) int {
	in := e.clock.In[x]
	if e.size == 0 || e.least[1] >= in {
		return -1
	}
	node := 1
	for node < e.size {
		if node *= 2; e.least[node] >= in {
			node++
		}
	}
	return node - e.size
}

func (e *clockEnds) set(chain int, x int32) {
	if chain >= e.size {
		e.grow()
	}
	node := e.size + chain
	e.least[node] = e.clock.Out[x]
	for node /= 2; node > 0; node /= 2 {
		e.least[node] = min(e.least[2*node], e.least[2*node+1])
	}
}

// grow doubles the number of leaves.
func (e *clockEnds) grow() {
	old := e.least[e.size:]
	e.size = max(2*e.size, 1)
	e.least = slices.Repeat([]int64{math.MaxInt64}, 2*e.size)
	copy(e.least[e.size:], old)
	for node := e.size - 1; node > 0; node-- {
		e.least[node] = min(e.least[2*node], e.least[2*node+1])
	}
}
