package paths

import (
	"slices"

	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// Where no operation both finds a value and leaves another, a chain is one block: a
// write, or the start, with its reads. Such blocks need no places and fewer passes.

// plainBlocks are the blocks of such a history: that of the start first, then by
// the places of their writes in the order of the operations.
func (r *register) plainBlocks() *blocks {
	b := &blocks{register: r, chain: make([]int32, r.v.N), start: r.readsInitial}
	count := int32(algo.OneIf(b.start))
	for _, x := range r.rank {
		chain := int32(-1)
		if r.live[x] {
			// As a test of its own, this compiles without a jump, which the processor would often mispredict.
			if r.write[x] >= 0 {
				chain = count
			}
			count = max(count, chain+1)
		}
		b.chain[x] = chain
	}
	members := algo.NewBuilder(int(count))
	for _, x := range r.rank {
		if r.reads(x) {
			if b.chain[x] = 0; r.from[x] >= 0 {
				b.chain[x] = b.chain[r.from[x]]
			}
		}
		members.Count(b.chain[x])
	}
	members.Allocate()
	for _, x := range r.rank {
		members.Add(b.chain[x], x)
	}
	b.members, b.from = members.Lists().All, members.Lists().From
	b.writesFirst()
	return b
}

// writesFirst puts the write of each block before those of its reads that were
// called earlier.
func (b *blocks) writesFirst() {
	for k := range len(b.from) - 1 {
		ops := b.members[b.from[k]:b.from[k+1]]
		if i := slices.IndexFunc(ops, func(x int32) bool { return b.register.write[x] >= 0 }); i > 0 {
			write := ops[i]
			copy(ops[1:i+1], ops[:i])
			ops[0] = write
		}
	}
}

// reads reports whether x finds a value and leaves it.
func (r *register) reads(x int32) bool { return r.live[x] && r.demand[x] >= 0 && r.write[x] < 0 }

// readTooSoon is backOn for plain blocks: a read that comes before its write.
func (b *blocks) readTooSoon(c *order.Clock) (bad []int32) {
	for k := range len(b.from) - 1 {
		ops := b.members[b.from[k]:b.from[k+1]]
		w, soonest := ops[0], int32(-1)
		if b.register.write[w] < 0 {
			continue // the start
		}
		for _, x := range ops[1:] {
			if c.Precedes(x, w) && (soonest < 0 || c.Out[x] < c.Out[soonest]) {
				soonest = x
			}
		}
		if soonest >= 0 {
			return []int32{w, soonest}
		}
	}
	return nil
}
