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
	c.group = groupOf(clock, backbone[0])
	if c.group < 0 || slices.ContainsFunc(backbone, func(op int32) bool { return groupOf(clock, op) != c.group }) {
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

// groupOf returns the group of op on the clock, which is negative if the clock does not order op.
func groupOf(c *order.Clock, op int32) int32 {
	if c.Within == nil {
		return 0
	}
	return c.Within[op]
}

// preceding returns the length of a prefix of the backbone all of which precedes op.
func (c *backboneClock) preceding(op int32) int {
	if groupOf(c.Clock, op) != c.group {
		return 0
	}
	c.guess = algo.CountLess(c.latestOut, c.guess, c.In[op])
	return c.guess
}

// precedesAny reports whether op is known to precede one of the first n operations of the backbone.
func (c *backboneClock) precedesAny(op, n int32) bool {
	return n > 0 && c.latestIn != nil && groupOf(c.Clock, op) == c.group && c.Out[op] < c.latestIn[n-1]
}

// predecessorMaxima finds the greatest value among the predecessors of an operation on one clock. It reads a value only
// when it is first needed, so the values may be computed along an order that obeys the clock.
type predecessorMaxima struct {
	clock  *order.Clock
	values []int64 // by operation
	groups map[int32]*sortedGroup
	last   *sortedGroup // the group that was looked up last
}

// sortedGroup has the operations of one group of a clock, sorted by Out.
type sortedGroup struct {
	number int32
	ops    []int32
	outs   []int64
	maxima []int64 // for each index i so far, the greatest value among ops[:i+1]
	guess  int
}

// newPredecessorMaxima considers only the predecessors that are among ops.
func newPredecessorMaxima(clock *order.Clock, ops []int32, values []int64) *predecessorMaxima {
	m := &predecessorMaxima{clock: clock, values: values, groups: map[int32]*sortedGroup{}}
	sorted := slices.DeleteFunc(slices.Clone(ops), func(op int32) bool {
		return clock.Out[op] == order.OutNever || groupOf(clock, op) < 0
	})
	order.SortBy(sorted, clock.Out)
	for _, op := range sorted {
		group := m.groupOf(op)
		group.ops = append(group.ops, op)
		group.outs = append(group.outs, clock.Out[op])
	}
	return m
}

func (m *predecessorMaxima) groupOf(op int32) *sortedGroup {
	number := groupOf(m.clock, op)
	if m.last != nil && m.last.number == number {
		return m.last
	}
	if m.groups[number] == nil {
		m.groups[number] = &sortedGroup{number: number}
	}
	m.last = m.groups[number]
	return m.last
}

// of returns the greatest value of a predecessor of op, or order.InNever if it has none.
func (m *predecessorMaxima) of(op int32) int64 {
	group := m.groupOf(op)
	predecessors := algo.CountLess(group.outs, group.guess, m.clock.In[op])
	group.guess = predecessors
	if predecessors == 0 {
		return order.InNever
	}
	for i := len(group.maxima); i < predecessors; i++ {
		greatest := m.values[group.ops[i]]
		if i > 0 {
			greatest = max(greatest, group.maxima[i-1])
		}
		group.maxima = append(group.maxima, greatest)
	}
	return group.maxima[predecessors-1]
}
