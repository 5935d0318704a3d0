package order

import (
	"cmp"
	"math"
	"slices"
	"sort"

	"pinyon/internal/algo"
)

// Lengths bounds where operations may stand, by what precedes and follows them
// under a Graph without cycles: Least[x] is a length that x needs before it and
// Most[x] one that may stand before it at the most. own gives the bounds that x
// has by itself, and an operation that grows adds one to what comes after it.
// From names the operation that a bound came from, along hard order; x itself
// where it is its own.
//
// Operations are bounded by required ones, and by the optional ones that must
// happen. These may precede nothing themselves.
type Lengths struct {
	Least, Most         []int64
	LeastFrom, MostFrom []int32
}

// Lengths computes the bounds in O((n + starts) log n).
func (g *Graph) Lengths(own func(x int32) (least, most int64), grows, must func(x int32) bool) (l *Lengths, ok bool) {
	line, ok := g.Linear()
	if !ok {
		return nil, false
	}
	l = &Lengths{make([]int64, g.N), make([]int64, g.N), make([]int32, g.N), make([]int32, g.N)}
	for x := range int32(g.N) {
		l.Least[x], l.Most[x] = own(x)
		l.LeastFrom[x], l.MostFrom[x] = x, x
	}
	g.spreadLeast(l, line, grows)
	for x := range int32(g.N) {
		if g.Optional[x] && must(x) {
			line = append(line, x)
		}
	}
	g.spreadMost(l, line, grows)
	return l, true
}

// bound is a length, its Key, with the operation that has it, its Value.
type bound = algo.Entry

// spreadLeast goes along the line: what precedes x was bounded before it.
func (g *Graph) spreadLeast(l *Lengths, line []int32, grows func(x int32) bool) {
	clocks := make([][]algo.Maxima, len(g.clocks))
	for i, c := range g.clocks {
		for _, ops := range c.groups {
			clocks[i] = append(clocks[i], algo.NewMaxima(len(ops)))
		}
	}
	// Along a chain the bounds only grow, so the last one stands for all.
	raise := func(x int32, b bound) {
		if b.Value >= 0 && b.Key > l.Least[x] {
			l.Least[x], l.LeastFrom[x] = b.Key, b.Value
		}
	}
	after := func(x int32) bound {
		if grows(x) {
			return bound{Key: l.Least[x] + 1, Value: x}
		}
		return bound{Key: l.Least[x], Value: x}
	}
	visit := func(x int32) {
		for i, c := range g.clocks {
			if k := c.group[x]; k >= 0 {
				raise(x, clocks[i][k].Below(c.before(k, c.In[x])))
			}
		}
		for _, n := range g.needs(x) {
			raise(x, after(g.Chains[n.chain][n.count-1]))
		}
		if g.chain[x] >= 0 && g.pos[x] > 0 {
			raise(x, after(g.Chains[g.chain[x]][g.pos[x]-1]))
		}
	}
	for _, x := range line {
		visit(x)
		for i, c := range g.clocks {
			if k := c.group[x]; k >= 0 && c.rank[x] >= 0 {
				clocks[i][k].Raise(int(c.rank[x]), after(x))
			}
		}
	}
	for x := range int32(g.N) {
		if g.Optional[x] {
			visit(x)
		}
	}
}

// spreadMost goes back along the line.
func (g *Graph) spreadMost(l *Lengths, line []int32, grows func(x int32) bool) {
	// A clock's successors of x are those with an In above x's Out: a suffix by
	// In, kept as a prefix of the negated values.
	clocks := make([][]algo.Maxima, len(g.clocks))
	byIn := make([][][]int32, len(g.clocks))
	place := make([][]int32, len(g.clocks))
	for i, c := range g.clocks {
		byIn[i], place[i] = c.latestFirst(line)
		for _, ops := range byIn[i] {
			clocks[i] = append(clocks[i], algo.NewMaxima(len(ops)))
		}
	}
	// By chain: the least bound that successors give to the chain's operations up
	// to a position; what a later one must keep, an earlier one must too.
	limit := make([][]bound, len(g.Chains))
	for j, ch := range g.Chains {
		limit[j] = slices.Repeat([]bound{{Key: math.MaxInt64, Value: -1}}, len(ch))
	}
	lower := func(x int32, b bound) {
		if b.Value < 0 {
			return
		}
		if grows(x) {
			b.Key--
		}
		if b.Key < l.Most[x] {
			l.Most[x], l.MostFrom[x] = b.Key, b.Value
		}
	}
	for k := len(line) - 1; k >= 0; k-- {
		x := line[k]
		for i, c := range g.clocks {
			if gr := c.group[x]; gr >= 0 {
				if b := clocks[i][gr].Below(c.after(byIn[i][gr], c.Out[x])); b.Value >= 0 {
					lower(x, bound{Key: -b.Key, Value: b.Value})
				}
			}
		}
		if j, p := g.chain[x], g.pos[x]; j >= 0 {
			lower(x, limit[j][p])
			if int(p)+1 < len(g.Chains[j]) {
				next := g.Chains[j][p+1]
				lower(x, bound{Key: l.Most[next], Value: next})
			}
		}
		for i, c := range g.clocks {
			if gr := c.group[x]; gr >= 0 {
				clocks[i][gr].Raise(int(place[i][x]), bound{Key: -l.Most[x], Value: x})
			}
		}
		for _, n := range g.needs(x) {
			if l.Most[x] < limit[n.chain][n.count-1].Key {
				limit[n.chain][n.count-1] = bound{Key: l.Most[x], Value: x}
			}
		}
	}
}

// before is how many operations of group k have an Out below in.
func (c *clockIndex) before(k int32, in int64) int {
	ops := c.groups[k]
	return sort.Search(len(ops), func(i int) bool { return c.Out[ops[i]] >= in })
}

// after is how many operations of a group sorted by In, greatest first, have
// one above out.
func (c *clockIndex) after(ops []int32, out int64) int {
	return sort.Search(len(ops), func(i int) bool { return c.In[ops[i]] <= out })
}

// latestFirst sorts the operations of each group by In, greatest first, and
// gives each its place.
func (c *clockIndex) latestFirst(all []int32) (groups [][]int32, place []int32) {
	groups, place = make([][]int32, len(c.groups)), make([]int32, len(c.In))
	for _, x := range all {
		if k := c.group[x]; k >= 0 {
			groups[k] = append(groups[k], x)
		}
	}
	for _, ops := range groups {
		algo.Sort32StableFunc(ops, func(a, b int32) int { return cmp.Compare(c.In[b], c.In[a]) })
		for i, x := range ops {
			place[x] = int32(i)
		}
	}
	return groups, place
}
