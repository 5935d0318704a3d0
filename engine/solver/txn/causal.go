package txn

// This file adds the arcs of the strength Causal, for visible.go. There, every write in the causal
// past of a transaction is visible to its reads. The causal past is what reaches the transaction
// through session order and through reads from writes. For example, T1 writes x, T2 reads that and
// writes y, and T3 reads y from T2. Then T1 is visible to T3, and must commit no later than the
// source of T3's read of x.
//
// The transactions are covered by chains, which are mostly whole sessions. A causal past is a
// vector clock: for each chain, the last place of it that the past includes. For each read and each
// chain, only the last visible write of the cell needs an arc, since the earlier ones precede that
// write anyway.
//
// Timeouts make sessions short and many. So the vectors are computed for one batch of chains at a
// time, and only over the stretch of the order in which the cells that these chains wrote are read.
// A batch takes one pass over that stretch, and a binary search for each read and chain.

import (
	"cmp"
	"slices"

	"pinyon/engine/solver/internal/turn"
	"pinyon/internal/algo"
)

// batchSize is how many chains share a pass.
const batchSize = 32

// vectorClock has, for each chain of a batch, one more than its last place in a causal past, or 0
// if none.
type vectorClock [batchSize]int32

// causality is the graph of session order and of who read from whom. Places in this file are those
// of its order. The embedded graph has link, into, sorted, place and sortFrom, as an eventGraph does.
type causality struct {
	graph
	// events is the graph that gets the resulting arcs.
	events *eventGraph
	// lastRead has, by cell, the last place at which it is read.
	lastRead []int32
	// pasts has the vectors of the current batch; that of place p is at index p-base.
	pasts []vectorClock
	// base is the first place of any chain of the batch.
	base int32
}

// linkCausalPast adds the arcs of Causal to e. startOrder is an order of the transactions to stay
// close to.
func (e *eventGraph) linkCausalPast(startOrder []int32) {
	c := &causality{graph: newGraph(e.view.N, e.workMeter), events: e, lastRead: make([]int32, len(e.h.Cells))}
	// An explanation must look in c for the path that makes a write visible.
	e.pathGraph = &c.graph
	chains := c.linkSessions()
	for x, reads := range e.h.Reads {
		for _, r := range reads {
			why := byValue
			// Sources may be choices of the search, so the arc must remember its read.
			if e.h.ambiguous != nil {
				why = e.addInference(inference{read: r})
			}
			// These are the source of r or, for a set, the writers of all its elements.
			for w := range e.h.readFrom(r) {
				c.link(w, int32(x), why)
			}
		}
	}
	if c.sortFrom(startOrder) != nil {
		// The arcs of e have the same cycle, which the caller will find.
		return
	}
	for place, x := range c.sorted {
		for _, r := range e.h.Reads[x] {
			c.lastRead[r.Cell] = int32(place)
		}
	}
	algo.SortFunc(chains, func(a, b []int32) int { return int(c.place[a[0]] - c.place[b[0]]) })
	for batch := range slices.Chunk(chains, batchSize) {
		if !e.spent() {
			c.linkBatch(batch)
		}
	}
}

// linkSessions adds the arcs of session order, and returns chains that cover all transactions.
func (c *causality) linkSessions() (chains [][]int32) {
	for _, session := range c.events.sessions() {
		var chain []int32
		for i, x := range session {
			if chain != nil {
				c.link(chain[len(chain)-1], x, byHardOrder)
			}
			// A pending transaction precedes nothing in its session, so it is a chain by itself.
			if c.events.view.Info[x] && i < len(session)-1 {
				chains = append(chains, []int32{x})
			} else {
				chain = append(chain, x)
			}
		}
		chains = append(chains, chain)
	}
	return chains
}

// chainWrite is a write of a cell, at a place, by the chain with this index in the batch.
type chainWrite struct{ cell, chain, place int32 }

// linkBatch makes the last write of each chain in the causal past of a read visible to the read.
// The chains are sorted by their first places.
func (c *causality) linkBatch(chains [][]int32) {
	var writes []chainWrite
	end := c.place[chains[0][0]]
	for i, chain := range chains {
		for _, x := range chain {
			for _, w := range c.events.h.Writes[x] {
				if last := c.lastRead[w.Cell]; last > c.place[x] {
					writes = append(writes, chainWrite{cell: w.Cell, chain: int32(i), place: c.place[x]})
					end = max(end, last+1)
				}
			}
		}
	}
	c.findPasts(chains, end)
	slices.SortFunc(writes, func(a, b chainWrite) int {
		return int(cmp.Or(a.cell-b.cell, a.chain-b.chain, a.place-b.place))
	})
	for len(writes) > 0 {
		n := 1
		for n < len(writes) && writes[n].cell == writes[0].cell && writes[n].chain == writes[0].chain {
			n++
		}
		c.linkChain(writes[:n])
		writes = writes[n:]
	}
}

// findPasts computes the vectors for the places from base up to end. The vector of a transaction
// includes that transaction itself.
func (c *causality) findPasts(chains [][]int32, end int32) {
	c.base = c.place[chains[0][0]]
	c.pasts = append(c.pasts[:0], make([]vectorClock, end-c.base)...)
	for i, chain := range chains {
		for _, x := range chain {
			if c.place[x] < end {
				c.pasts[c.place[x]-c.base][i] = c.place[x] + 1
			}
		}
	}
	for at, x := range c.sorted[c.base:end] {
		own := &c.pasts[at]
		for _, a := range c.into[x] {
			c.work++
			if c.place[a.from] >= c.base {
				for i, place := range &c.pasts[c.place[a.from]-c.base] {
					own[i] = max(own[i], place)
				}
			}
		}
	}
}

// pastEnd returns one more than the last place of a chain in the causal past of x, or 0.
func (c *causality) pastEnd(x, chain int32) int32 {
	if x == Initial || c.place[x] < c.base {
		return 0
	}
	return c.pasts[c.place[x]-c.base][chain]
}

// linkChain adds the arcs for the writes of one cell by one chain, which are sorted by place.
func (c *causality) linkChain(writes []chainWrite) {
	c.budget.Check()
	turn.AfterScan(&c.budget, len(c.events.h.Cells[writes[0].cell].Reads))
	chain := writes[0].chain
	for _, r := range c.events.h.Cells[writes[0].cell].Reads {
		// The writes before this place are in the past of the reader. Its own write does not count.
		known := min(c.pastEnd(r.Txn, chain), c.place[r.Txn])
		n, _ := slices.BinarySearchFunc(writes, known, func(w chainWrite, place int32) int {
			return int(w.place - place)
		})
		// No arc is needed if the write is already in the past of the source.
		if n > 0 && writes[n-1].place >= c.pastEnd(r.source, chain) {
			w := c.sorted[writes[n-1].place]
			// This adds the arc from w to the source of r. Its reason is the path from w to the reader.
			c.events.mustSee(w, inference{read: r, from: w, to: r.Txn})
		}
	}
}
