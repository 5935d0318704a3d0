package fifo

// This file merges the two sequences of a configuration into one legal order.

import (
	"cmp"
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// linearization returns the placed operations of node i in an order in which they can have taken effect. It includes
// the other completed enqueues, and the operations that do nothing, up to the deadline of the front. So if no
// operation at the front is left, the order is complete.
func (s *Search) linearization(i int32) []int32 {
	p := s.problem
	c := s.configurationOf(i)
	ops := make([]int32, 0, len(p.In))
	for at := c.lastStep; at != none; at = s.steps[at].previous {
		ops = append(ops, s.steps[at].op)
	}
	slices.Reverse(ops)

	// Each operation takes effect as early as it can.
	instant := make([]int64, len(p.In))
	isPlaced := make([]bool, len(p.In))
	nextAdd := int64(order.InNever) // the earliest instant for the next enqueue
	latest := int64(order.InNever)
	for _, x := range ops {
		isPlaced[x] = true
		latest = max(latest, p.In[x])
		instant[x] = latest
		switch p.Accesses.Kind[x] {
		case spec.AccessAdd:
			nextAdd = max(nextAdd, p.In[x])
			instant[x] = nextAdd
		case spec.AccessEmpty:
			nextAdd = latest
		}
	}
	deadline := s.boundsOf(&c).front
	for x, kind := range p.Accesses.Kind {
		if isPlaced[x] || p.Pending[x] || p.In[x] > deadline {
			continue
		}
		switch kind {
		case spec.AccessAdd:
			instant[x] = max(nextAdd, p.In[x])
			ops = append(ops, int32(x))
		case spec.AccessNothing:
			instant[x] = p.In[x]
			ops = append(ops, int32(x))
		}
	}
	// At one instant, the order of the moves is legal.
	algo.Sort32StableFunc(ops, func(x, y int32) int { return cmp.Compare(instant[x], instant[y]) })
	return ops
}
