package walk

// This file answers questions about all predecessors of an operation on one clock, without visiting them.

import (
	"slices"

	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// backboneClock compares an operation with the prefixes of the backbone, on one clock.
type backboneClock struct {
	*order.Clock
	// latestOut and latestIn have, for each index i, the maximum over backbone[:i+1]. They are empty unless the whole
	// backbone is in one group of the clock.
	latestOut, latestIn []int64
	group               int32
	guess               int
}

func newBackboneClock(clock *order.Clock, backbone []int32) *backboneClock {
	c := &backboneClock{Clock: clock}
	if len(backbone) == 0 {
		return c
	}
	c.group = clock.GroupOf(backbone[0])
	if c.group < 0 || slices.ContainsFunc(backbone, func(op int32) bool { return clock.GroupOf(op) != c.group }) {
		return c
	}
	c.latestOut = make([]int64, len(backbone))
	c.latestIn = make([]int64, len(backbone))
	out, in := int64(order.InNever), int64(order.InNever)
	for i, op := range backbone {
		out = max(out, clock.Out[op])
		in = max(in, clock.In[op])
		c.latestOut[i] = out
		c.latestIn[i] = in
	}
	return c
}

// preceding returns the length of a prefix of the backbone all of which precedes op, or least if that is more.
func (c *backboneClock) preceding(op int32, least int) int {
	if c.GroupOf(op) != c.group || least >= len(c.latestOut) || c.latestOut[least] >= c.In[op] {
		return least
	}
	c.guess = algo.CountLess(c.latestOut, c.guess, c.In[op])
	return c.guess
}

// precedesAny reports whether op is known to precede one of the first n operations of the backbone.
func (c *backboneClock) precedesAny(op, n int32) bool {
	return n > 0 && c.latestIn != nil && c.GroupOf(op) == c.group && c.Out[op] < c.latestIn[n-1]
}

// predecessorMaxima finds the greatest value among the predecessors of an operation on one clock. It reads a value only
// when it is first needed, so the values may be computed along an order that obeys the clock.
type predecessorMaxima struct {
	clock  *order.Clock
	values []int64 // by operation
	group  []int32 // by operation; nil if the clock has one group
	// sorted has the operations of each group by their Out. outs and maxima have an entry for each of sorted.All: its
	// Out, and the greatest value in its group up to it.
	sorted       algo.Lists
	outs, maxima []int64
	// known counts, for each group, the entries of maxima that are set. guess is its last number of predecessors.
	known, guess []int
}

// newPredecessorMaxima considers only the predecessors that are among ops.
func newPredecessorMaxima(clock *order.Clock, ops []int32, values []int64) *predecessorMaxima {
	m := &predecessorMaxima{clock: clock, values: values}
	groups := 1
	if clock.Within != nil {
		m.group, groups = clock.DenseGroups()
	}
	ops = slices.DeleteFunc(slices.Clone(ops), func(op int32) bool { return clock.Out[op] == order.OutNever })
	m.sorted = algo.Group(groups, ops, m.groupOf)
	for group := range m.sorted.Len() {
		order.SortBy(m.sorted.Of(group), clock.Out)
	}
	m.outs = algo.Map(m.sorted.All, func(op int32) int64 { return clock.Out[op] })
	m.maxima = make([]int64, len(m.outs))
	m.known = make([]int, groups)
	m.guess = make([]int, groups)
	return m
}

func (m *predecessorMaxima) groupOf(op int32) int32 {
	if m.group == nil {
		return 0
	}
	return m.group[op]
}

// of returns the greatest value of a predecessor of op, or order.InNever if it has none.
func (m *predecessorMaxima) of(op int32) int64 {
	group := m.groupOf(op)
	if group < 0 {
		return order.InNever
	}
	from, to := m.sorted.From[group], m.sorted.From[group+1]
	predecessors := algo.CountLess(m.outs[from:to], m.guess[group], m.clock.In[op])
	m.guess[group] = predecessors
	if predecessors == 0 {
		return order.InNever
	}
	ops, maxima := m.sorted.All[from:to], m.maxima[from:to]
	for i := m.known[group]; i < predecessors; i++ {
		maxima[i] = m.values[ops[i]]
		if i > 0 {
			maxima[i] = max(maxima[i], maxima[i-1])
		}
	}
	m.known[group] = max(m.known[group], predecessors)
	return maxima[predecessors-1]
}
