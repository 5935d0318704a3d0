package paths

// This file orders the chains of a register or a lock by one sort, if hard order is one interval order. That takes a
// third of the memory of arrange.go, which remains for all other orders, and finds the cycle if there is no order.
//
// The zone of a chain lies between its least Out and its greatest In (Gibbons and Korach, "Testing Shared Memories",
// 1997). If that Out comes first, the chain occupies its whole zone. Otherwise it can take effect at any one instant
// of it. Either way, nothing is lost by taking the chains in the order in which their zones begin.

import (
	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// sortByZone returns the chains in an order that obeys c, or nil if sorting gives none.
func (b *blocks) sortByZone(c *order.Clock) (chains []int32) {
	chains = algo.Identity(len(b.from) - 1)
	begins := make([]int64, len(chains))
	for _, k := range chains {
		out, in := b.zone(c, k)
		begins[k] = in
		if out < in {
			begins[k] = out + 1 // a chain that can take effect at the instant out must get there first
		}
	}
	if b.start {
		begins[0] = order.InNever
	}
	order.SortBy(chains, begins)
	latest := int64(order.InNever)
	for _, k := range chains {
		b.register.p.Budget.Check()
		out, in := b.zone(c, k)
		if out < latest {
			return nil
		}
		latest = max(latest, in)
	}
	return chains
}

// zone returns the least Out and the greatest In of the operations of chain k.
func (b *blocks) zone(c *order.Clock, k int32) (out, in int64) {
	out, in = order.OutNever, order.InNever
	for _, x := range b.members[b.from[k]:b.from[k+1]] {
		out = min(out, c.Out[x])
		in = max(in, c.In[x])
	}
	return out, in
}
