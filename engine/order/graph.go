package order

import (
	"slices"

	"pinyon/internal/algo"
)

// Graph is hard order made ready for a search over placed sets. Operations are
// required (they have an answer) or optional (they may never happen).
//
// Clocks are kept as clocks: an operation is ready when its In is at most the
// smallest Out not yet placed, one pointer a clock. Every other relation
// becomes start arrays over a cover of the required operations by chains: for
// each operation, the last position of each chain that must be placed before
// it. A chain's order is hard order, so that one number per chain loses
// nothing, whatever the relation (see the package comment); it is found by asking
// every pair from the chain's end, never by galloping, so that relations which
// are not monotone along a chain stay exact.
type Graph struct {
	N        int
	Sources  []Source
	Optional []bool

	Chains     [][]int32 // required operations, each chain in hard order
	chain, pos []int32   // of a required operation; -1 for an optional one

	clocks   []*clockIndex
	general  []int    // positions of the sources that are no clocks
	interval bool     // the one clock is the whole order
	starts   [][]need // per operation; nil: there are none, as in an interval graph

	// A bridge is an optional operation that directly precedes another operation. Placing that other operation
	// drops the bridge for good, unless the bridge is placed already.
	bridges  [][]int32 // per operation: the bridges that directly precede it; nil: there are none
	isBridge []bool    // nil: there are none
}

// NewIntervalGraph is NewGraph where Intervals found that all of the sources
// together are the one interval order of in and out. That one clock is then all
// that a search asks.
func NewIntervalGraph(sources []Source, optional []bool, call, in, out []int64) *Graph {
	g := &Graph{N: len(in), Sources: sources, Optional: optional, interval: true}
	g.clocks = []*clockIndex{newClockIndex(&Clock{In: in, Out: out}, optional)}
	g.cover(call, nil)
	return g
}

// Interval is the interval order of a graph that NewIntervalGraph made; ok is
// false for any other.
func (g *Graph) Interval() (in, out []int64, ok bool) {
	if !g.interval {
		return nil, nil, false
	}
	return g.clocks[0].In, g.clocks[0].Out, true
}

// need is one start: chain must be placed up to pos (a count), as the source at
// position by says.
type need struct{ chain, count, by int32 }

// NewGraph prepares the hard order sources over n operations. It stops early,
// with a nil Graph, once stop (which may be nil) says so; it must say so ever after.
func NewGraph(n int, sources []Source, optional []bool, call []int64, stop func() bool) *Graph {
	if stop == nil {
		stop = func() bool { return false }
	}
	g := &Graph{N: n, Sources: sources, Optional: optional}
	for i, s := range sources {
		if c, ok := s.Relation.(*Clock); ok {
			g.clocks = append(g.clocks, newClockIndex(c, optional))
		} else {
			g.general = append(g.general, i)
		}
	}
	g.cover(call, stop)
	g.starts = make([][]need, n)
	b := &starter{Graph: g, stop: stop}
	b.direct()
	b.bridge()
	if stop() {
		return nil
	}
	return g
}

// needs are the starts of x.
func (g *Graph) needs(x int32) []need {
	if g.starts == nil {
		return nil
	}
	return g.starts[x]
}

// Precedes reports whether some source orders a before b directly.
func (g *Graph) Precedes(a, b int32) bool {
	for i := range g.Sources {
		if g.Sources[i].Precedes(a, b) {
			return true
		}
	}
	return false
}

// Edge returns the first source that orders a before b directly.
func (g *Graph) Edge(a, b int32) (Source, bool) {
	for _, s := range g.Sources {
		if s.Precedes(a, b) {
			return s, true
		}
	}
	return Source{}, false
}

// starter computes starts and bridges.
type starter struct {
	*Graph
	indexes [][]func(x, floor int32) int32 // by chain and general source
	stop    func() bool
}

// direct fills starts from the direct edges of the general sources. What
// precedes x through its own chain is placed before x anyway, so only what
// exceeds the start of x's predecessor is searched, from the end of each chain.
func (b *starter) direct() {
	if len(b.general) == 0 {
		return
	}
	b.prepare()
	floor := make([]int32, len(b.Chains))
	for j, chain := range b.Chains {
		clear(floor)
		for _, x := range chain {
			if b.stop() {
				return
			}
			floor[j] = b.pos[x] + 1
			b.starts[x] = b.find(x, floor)
			for _, n := range b.starts[x] {
				floor[n.chain] = max(floor[n.chain], n.count)
			}
		}
	}
	clear(floor)
	for y := range int32(b.N) {
		if b.Optional[y] && !b.stop() {
			b.starts[y] = b.find(y, floor)
		}
	}
}

// prepare makes an index of every chain for every general source.
func (b *starter) prepare() {
	b.indexes = make([][]func(x, floor int32) int32, len(b.Chains))
	for j, chain := range b.Chains {
		for _, i := range b.general {
			b.indexes[j] = append(b.indexes[j], index(b.Sources[i].Relation, chain))
		}
	}
}

// find returns the starts of x under the general sources that exceed floor.
func (b *starter) find(x int32, floor []int32) (needs []need) {
	for j, chain := range b.indexes {
		last, by := floor[j]-1, 0
		for k, find := range chain {
			if m := find(x, last+1); m > last {
				last, by = m, b.general[k]
			}
		}
		if last >= floor[j] {
			needs = append(needs, need{int32(j), last + 1, int32(by)})
		}
	}
	return needs
}

// bridge finds the bridges, and the operations that each one directly precedes. No order leads through a bridge:
// its successors do not wait for its predecessors, because it may never be placed.
func (b *starter) bridge() {
	for _, y := range b.bridging() {
		for x := range int32(b.N) {
			if b.stop() {
				return
			}
			if x == y || !b.Precedes(y, x) {
				continue
			}
			if b.bridges == nil {
				b.bridges = make([][]int32, b.N)
				b.isBridge = make([]bool, b.N)
			}
			b.isBridge[y] = true
			b.bridges[x] = append(b.bridges[x], y)
		}
	}
}

// bridging lists the optional operations that may precede something.
func (b *starter) bridging() (ys []int32) {
	general := b.optionalPrecede()
	for y := range int32(b.N) {
		if b.Optional[y] && (general || slices.ContainsFunc(b.clocks, func(c *clockIndex) bool { return c.Out[y] != OutNever })) {
			ys = append(ys, y)
		}
	}
	return ys
}

// optionalPrecede reports whether some optional operation precedes another by a
// source that is no clock.
func (b *starter) optionalPrecede() bool {
	list := slices.DeleteFunc(algo.Identity(b.N), func(x int32) bool { return !b.Optional[x] })
	if len(list) == 0 {
		return false
	}
	for _, i := range b.general {
		find := index(b.Sources[i].Relation, list)
		for x := range int32(b.N) {
			if b.stop() || find(x, 0) >= 0 {
				return true
			}
		}
	}
	return false
}

// clockIndex is a clock with its required operations sorted by Out, so that
// the smallest Out not yet placed is found by one pointer a group.
type clockIndex struct {
	*Clock
	rank   []int32   // of a required operation in its group; -1: precedes nothing
	group  []int32   // of any operation; -1: not in the clock
	groups [][]int32 // required operations by Out
}

func newClockIndex(c *Clock, optional []bool) *clockIndex {
	n := len(c.Out)
	ix := &clockIndex{Clock: c, rank: slices.Repeat([]int32{-1}, n), group: slices.Repeat([]int32{-1}, n)}
	for g, ops := range c.members() {
		kept := ops[:0]
		for _, op := range ops {
			ix.group[op] = int32(g)
			if !optional[op] && c.Out[op] != OutNever {
				kept = append(kept, op)
			}
		}
		SortBy(kept, c.Out)
		for r, op := range kept {
			ix.rank[op] = int32(r)
		}
		ix.groups = append(ix.groups, kept)
	}
	return ix
}

// Bridge reports whether the optional operation y precedes anything.
func (g *Graph) Bridge(y int32) bool { return g.isBridge != nil && g.isBridge[y] }

// Linear returns an order of the required operations that obeys the hard
// order; ok is false where there is none.
func (g *Graph) Linear() (line []int32, ok bool) {
	f := g.NewFrontier()
	f.placeReady(func(x int32) { line = append(line, x) })
	return line, f.Left == 0
}
