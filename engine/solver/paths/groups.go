package paths

import (
	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// group are the entries of chains on one clock, or on one group of it.
type group struct {
	clock     *order.Clock
	number    int32   // of the group on the clock; -1: the clock has none
	chain     []int32 // by entry, ascending; nil: entry k is that of chain k
	out, in   []int64 // by entry: the least Out, the greatest In
	byOut     []int32 // entries by out
	byIn      []int32 // entries by in
	open      []bool
	skip      []int32 // by place in byOut: where the next entry may be that is left
	least, at int     // how far byOut and byIn are used up
}

// of is the chain of an entry.
func (g *group) of(e int32) int32 {
	if g.chain == nil {
		return e
	}
	return g.chain[e]
}

// addWhole makes the entries of a clock without groups: one for each chain.
func (a *arranger) addWhole(c *order.Clock) {
	n := len(a.from) - 1
	g := &group{clock: c, number: -1, out: make([]int64, n), in: make([]int64, n)}
	for k := range n {
		g.out[k], g.in[k] = a.zone(c, int32(k))
		a.wait[k]++
	}
	g.sort()
	a.whole = append(a.whole, g)
}

// addGroups makes the entries of a clock, group by group.
func (a *arranger) addGroups(c *order.Clock) {
	number, made := filled(groupsOf(c), -1), []*group(nil)
	for k := range int32(len(a.from) - 1) {
		for _, x := range a.members[a.from[k]:a.from[k+1]] {
			w := c.Within[x]
			if w < 0 {
				continue
			}
			if number[w] < 0 {
				number[w] = int32(len(made))
				made = append(made, &group{clock: c, number: w})
			}
			g := made[number[w]]
			if e := len(g.chain) - 1; e >= 0 && g.chain[e] == k {
				g.out[e], g.in[e] = min(g.out[e], c.Out[x]), max(g.in[e], c.In[x])
				continue
			}
			g.chain, g.out, g.in = append(g.chain, k), append(g.out, c.Out[x]), append(g.in, c.In[x])
		}
	}
	for _, g := range made {
		g.sort()
	}
	a.groups = append(a.groups, made...)
}

func (g *group) sort() {
	n := len(g.out)
	g.open, g.byOut, g.byIn, g.skip = make([]bool, n), algo.Identity(n), algo.Identity(n), algo.Identity(n + 1)[1:]
	order.SortBy(g.byOut, g.out)
	order.SortBy(g.byIn, g.in)
}

// passed reports whether the chain at a place in byOut was taken.
func (g *group) passed(gone []bool, i int) bool {
	return i < len(g.byOut) && gone[g.of(g.byOut[i])]
}

// left is the first place in byOut from i on whose chain is left. The places
// that it passed lead there from now on.
func (g *group) left(gone []bool, i int) int {
	for g.passed(gone, i) {
		next := int(g.skip[i])
		if g.passed(gone, next) {
			g.skip[i] = g.skip[next]
		}
		i = next
	}
	return i
}

// advance opens the entries of a group that nothing left holds back: those
// whose In is at most the least Out of the others.
func (a *arranger) advance(g *group) {
	g.least = g.left(a.gone, g.least)
	if g.least == len(g.byOut) {
		return
	}
	first := g.byOut[g.least]
	least := g.out[first]
	for ; g.at < len(g.byIn) && g.in[g.byIn[g.at]] <= least; g.at++ {
		a.openEntry(g, g.byIn[g.at])
	}
	if g.open[first] {
		return
	}
	if second := g.second(a.gone); second < 0 || g.in[first] <= g.out[second] {
		a.openEntry(g, first)
	}
}

// second is the entry with the least Out but one of those left; -1: none.
func (g *group) second(gone []bool) int32 {
	if i := g.left(gone, g.least+1); i < len(g.byOut) {
		return g.byOut[i]
	}
	return -1
}

func (a *arranger) openEntry(g *group, e int32) {
	if !g.open[e] {
		g.open[e] = true
		a.addWait(g.of(e), -1)
	}
}

// before is the edge that holds back an entry that is not open, from the least Out
// that is left on another chain to its own greatest In.
func (a *arranger) before(g *group, entry int32) (from, to int32) {
	other := g.byOut[g.least]
	if other == entry {
		other = g.second(a.gone)
	}
	return a.at(g, other, func(x int32) bool { return g.clock.Out[x] == g.out[other] }),
		a.at(g, entry, func(x int32) bool { return g.clock.In[x] == g.in[entry] })
}

// at is the first operation of an entry that is as wanted.
func (a *arranger) at(g *group, entry int32, wanted func(x int32) bool) int32 {
	k := g.of(entry)
	for _, x := range a.members[a.from[k]:a.from[k+1]] {
		if (g.number < 0 || g.clock.Within[x] == g.number) && wanted(x) {
			return x
		}
	}
	panic("an entry has no operation")
}
