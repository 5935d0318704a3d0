package paths

import (
	"slices"

	"pinyon/internal/algo"
)

// arranger puts chains into an order, each taken as one: Kahn's algorithm in
// which the edges of a clock are never listed. Where the groups of a clock are
// sequences, they are queues. On any other clock, and each group of it, a chain has
// an entry with its least Out and its greatest In. An entry is open when no other
// chain that is left has an Out less than its In, and a chain may come next when
// all its entries are open. The least Out that is left only grows, so one pointer
// for each group is enough.
type arranger struct {
	*blocks
	queues  []*queues
	whole   []*group   // of clocks without groups
	groups  []*group   // of clocks with groups
	entered algo.Lists // by chain: the indexes of the groups in which it has an entry; unset without groups
	wait    []int32    // by chain: entries, operations in queues and explicit edges that hold it back
	after   [][]int32  // by chain: chains that explicit edges put behind it
	gone    []bool
	ready   []int32
}

// arrange returns all operations in an order, or operations that form a circle
// of chains. Once it has returned an order, b is of no further use.
func (b *blocks) arrange() (line, circle []int32) {
	if c := b.register.hard.interval(); c != nil {
		if chains := b.sortByZone(c); chains != nil {
			return b.concatenate(chains), nil
		}
	}
	n := len(b.from) - 1
	a := &arranger{blocks: b, wait: make([]int32, n), gone: make([]bool, n), ready: make([]int32, 0, n)}
	for _, c := range b.register.hard.clocks {
		if q := newQueues(c, b.register.rank, b.chain); q != nil {
			a.queues = append(a.queues, q)
			a.addWaitsBehind(q, b.members, 1)
		} else if c.Within == nil {
			a.addWhole(c)
		} else {
			a.addGroups(c)
		}
		b.register.p.Budget.Check()
	}
	a.index()
	a.explicit()
	return a.run()
}

// concatenate lists the operations of the chains. To save memory, the list takes the place of b.chain.
func (b *blocks) concatenate(chains []int32) []int32 {
	line := b.chain[:0]
	b.chain = nil
	for _, k := range chains {
		line = append(line, b.members[b.from[k]:b.from[k+1]]...)
	}
	return line
}

// index counts the entries of each chain, and lists their groups.
func (a *arranger) index() {
	if a.groups == nil {
		return
	}
	entered := algo.NewBuilder(len(a.wait))
	for _, g := range a.groups {
		for _, c := range g.chain {
			a.wait[c]++
			entered.Count(c)
		}
	}
	entered.Allocate()
	for i, g := range a.groups {
		for _, c := range g.chain {
			entered.Add(c, int32(i))
		}
	}
	a.entered = entered.Lists()
}

// explicit counts the explicit edges from chain to chain.
func (a *arranger) explicit() {
	for _, e := range a.register.hard.edges {
		for x, to := range e.To {
			for _, y := range to {
				if from, into := a.chain[x], a.chain[y]; from >= 0 && into >= 0 && from != into {
					if a.after == nil {
						a.after = make([][]int32, len(a.from)-1)
					}
					a.after[from] = append(a.after[from], into)
					a.wait[into]++
				}
			}
		}
	}
}

func (a *arranger) run() (line, circle []int32) {
	for _, g := range slices.Concat(a.whole, a.groups) {
		a.advance(g)
	}
	if a.start && a.wait[0] > 0 { // nothing comes before the initial value
		before, first := a.holding(0)
		a.assertHoldsBack(before, first, 0)
		return nil, []int32{before, first}
	}
	a.ready = a.ready[:0]
	for k, w := range a.wait {
		if w == 0 {
			a.ready = append(a.ready, int32(k))
		}
	}
	for i := 0; i < len(a.ready); i++ {
		a.register.p.Budget.Check()
		a.remove(a.ready[i])
	}
	if len(a.ready) < len(a.wait) {
		return nil, a.circle()
	}
	return a.concatenate(a.ready), nil
}

// remove takes a chain out and opens what it held back.
func (a *arranger) remove(k int32) {
	a.gone[k] = true
	for _, q := range a.queues {
		a.addWaitsBehind(q, a.members[a.from[k]:a.from[k+1]], -1)
	}
	for _, g := range a.whole {
		a.advance(g)
	}
	if a.groups != nil {
		for _, i := range a.entered.Of(k) {
			a.advance(a.groups[i])
		}
	}
	if a.after != nil {
		for _, other := range a.after[k] {
			a.addWait(other, -1)
		}
	}
}

// addWait changes the number of things that hold chain k back. With none left, it is ready.
func (a *arranger) addWait(k, change int32) {
	if a.wait[k] += change; a.wait[k] == 0 {
		a.ready = append(a.ready, k)
	}
}

// circle follows what holds chains back until it comes round, and returns the
// operations at the ends of the edges. It begins with the chain that has the
// least Out on some clock: on one clock, that and the next hold each other back.
func (a *arranger) circle() (ops []int32) {
	holder := func(k int32) int32 { from, _ := a.holding(k); return a.chain[from] }
	for _, k := range algo.WalkToCycle(a.foremost(), holder) {
		from, to := a.holding(k)
		a.assertHoldsBack(from, to, k)
		ops = append(ops, from, to)
	}
	return algo.SortedSet(ops)
}

// foremost is a chain that is left, the first on some clock.
func (a *arranger) foremost() int32 {
	for _, g := range slices.Concat(a.whole, a.groups) {
		if g.least < len(g.byOut) {
			return g.of(g.byOut[g.least])
		}
	}
	return int32(slices.Index(a.gone, false))
}

// holding is an edge from a chain that is left to chain k, which is held back.
func (a *arranger) holding(k int32) (from, to int32) {
	for _, q := range a.queues {
		for _, x := range a.members[a.from[k]:a.from[k+1]] {
			if y := a.ahead(q, x); y >= 0 {
				return y, x
			}
		}
	}
	for _, g := range a.whole {
		if !g.open[k] {
			return a.before(g, k)
		}
	}
	if a.groups != nil {
		for _, i := range a.entered.Of(k) {
			g := a.groups[i]
			if entry, _ := slices.BinarySearch(g.chain, k); !g.open[entry] {
				return a.before(g, int32(entry))
			}
		}
	}
	for _, e := range a.register.hard.edges {
		for x, to := range e.To {
			for _, y := range to {
				if c := a.chain[x]; a.chain[y] == k && c >= 0 && c != k && !a.gone[c] {
					return int32(x), y
				}
			}
		}
	}
	panic("an unblocked chain was not scheduled")
}
