package paths

import (
	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// blocks are a register's live operations, cut into chains of blocks: a write
// that finds no value (or the start), its reads, the compare-and-set that read
// it, the reads of that, and so on.
type blocks struct {
	register *register
	chain    []int32 // by operation: its chain; -1: not live
	place    []int32 // by operation: 2k for the write of the chain's block k, 2k+1 for its reads; nil: each chain is one block
	members  []int32 // chain by chain, each by place
	from     []int32 // chain c is members[from[c]:from[c+1]]
	start    bool    // chain 0 begins with the initial value
}

// blocks cuts; bad is closed under what is read, and impossible: two
// compare-and-sets of one write, or a circle of them.
func (r *register) blocks() (b *blocks, bad []int32) {
	if !r.hasReadModifyWrite {
		return r.plainBlocks(), nil
	}
	b = &blocks{register: r, chain: filled(r.v.N, -1), place: make([]int32, r.v.N), from: []int32{0}}
	next, readers, bad := r.consumers()
	if bad != nil {
		return nil, bad
	}
	walk := func(root int32) { // a write, or fromStart
		for k, w := int32(0), root; ; k++ {
			if w >= 0 {
				b.put(w, 2*k)
			}
			for _, x := range readers.Of(w + 1) {
				b.put(x, 2*k+1)
			}
			if w = next[w+1]; w < 0 {
				break
			}
		}
	}
	walk(fromStart)
	if b.start = len(b.members) > 0; b.start {
		b.from = append(b.from, int32(len(b.members)))
	}
	for x := range int32(r.v.N) {
		if r.live[x] && r.write[x] >= 0 && r.demand[x] < 0 {
			walk(x)
			b.from = append(b.from, int32(len(b.members)))
		}
	}
	for x := range int32(r.v.N) {
		if r.live[x] && b.chain[x] < 0 {
			return nil, []int32{x} // with what it read: a circle without a beginning
		}
	}
	return b, nil
}

func (b *blocks) put(x, place int32) {
	b.chain[x], b.place[x] = int32(len(b.from)-1), place
	b.members = append(b.members, x)
}

// consumers finds, at w+1 for write w, the compare-and-set that read it (-1: none),
// and its reads in an order that hard order allows.
func (r *register) consumers() (next []int32, readers algo.Lists, bad []int32) {
	next = filled(r.v.N+1, -1)
	var reads []int32
	for _, x := range r.rank {
		w := r.from[x]
		switch {
		case !r.live[x] || r.demand[x] < 0:
		case r.write[x] < 0:
			reads = append(reads, x)
		case next[w+1] >= 0:
			return nil, readers, []int32{next[w+1], x}
		default:
			next[w+1] = x
		}
	}
	return next, algo.Group(r.v.N+1, reads, func(x int32) int32 { return r.from[x] + 1 }), nil
}

// byRank lists the operations so that none stands before one that precedes it.
func (r *register) byRank() []int32 {
	if line := r.p.Line(); line != nil {
		return line
	}
	if c := r.hard.interval(); c != nil {
		ops := algo.Identity(r.v.N)
		order.SortBy(ops, c.In)
		return ops
	}
	each := &blocks{register: r, chain: algo.Identity(r.v.N), members: algo.Identity(r.v.N), from: algo.Identity(r.v.N + 1)}
	line, _ := each.arrange() // the caller has seen that hard order has no circle
	return line
}

// backwards looks for a hard edge that leads back within a chain, from a later
// place to an earlier one.
func (b *blocks) backwards() (bad []int32) {
	back := b.backOn
	if b.place == nil {
		back = b.readTooSoon
	}
	for _, c := range b.register.hard.clocks {
		if bad = back(c); bad != nil {
			return bad
		}
	}
	for _, e := range b.register.hard.edges {
		for x, to := range e.To {
			for _, y := range to {
				if c := b.chain[x]; c >= 0 && c == b.chain[y] && b.placeOf(int32(x)) > b.placeOf(y) {
					return []int32{int32(x), y}
				}
			}
		}
	}
	return nil
}

// placeOf is the place of an operation in its chain.
func (b *blocks) placeOf(x int32) int32 {
	switch {
	case b.place != nil:
		return b.place[x]
	case b.register.write[x] < 0:
		return 1
	}
	return 0
}

// backOn is backwards on one clock: from the end of each chain on, it keeps the
// least Out of strictly later places, for each group of the clock.
func (b *blocks) backOn(c *order.Clock) (bad []int32) {
	least := newByGroup(c)
	for k := range len(b.from) - 1 {
		least.forget()
		ops := b.members[b.from[k]:b.from[k+1]]
		for end := len(ops); end > 0; {
			begin := end
			for begin > 0 && b.place[ops[begin-1]] == b.place[ops[end-1]] {
				begin--
			}
			for _, x := range ops[begin:end] {
				if y := least.get(x); y >= 0 && c.Out[y] < c.In[x] {
					return []int32{x, y}
				}
			}
			for _, x := range ops[begin:end] {
				least.offer(x)
			}
			end = begin
		}
	}
	return nil
}

// byGroup keeps an operation for each group of a clock, and forgets all at once.
type byGroup struct {
	clock *order.Clock
	op    []int32
	round []int32
	now   int32
}

func newByGroup(c *order.Clock) *byGroup {
	n := groupsOf(c)
	return &byGroup{clock: c, op: make([]int32, n), round: make([]int32, n), now: 1}
}

func (g *byGroup) forget() { g.now++ }

// get is the operation kept for x's group; -1: none.
func (g *byGroup) get(x int32) int32 {
	k := g.clock.GroupOf(x)
	if k < 0 || g.round[k] != g.now {
		return -1
	}
	return g.op[k]
}

// offer keeps x for its group, unless the operation kept there has no greater Out.
func (g *byGroup) offer(x int32) {
	k := g.clock.GroupOf(x)
	if k >= 0 && (g.round[k] != g.now || g.clock.Out[x] < g.clock.Out[g.op[k]]) {
		g.op[k], g.round[k] = x, g.now
	}
}
