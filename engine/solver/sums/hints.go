package sums

// This file turns hints into an interval order, which the search needs.
//
// A hint such as a log index orders the completed operations far better than real time does. But a pending operation
// has no hint, and by the hints alone it could come anywhere. Hard order is transitive, though. If the operation with
// the index 7 returned before a pending one was called, then everything up to the index 7 precedes the pending one.
// In this way every operation without the hint gets an interval of indexes.

import (
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/solver/internal/turn"
	"pinyon/internal/algo"
)

// impliedClock returns an interval order that follows from r.Hard and includes the order of one hint. It returns nil
// if no hint gives each operation that has it a single number.
func impliedClock(r *order.Rules) *order.Clock {
	for _, s := range r.Hard {
		hint, isClock := s.Relation.(*order.Clock)
		if !isClock || !s.Hint {
			continue
		}
		if line := newNumberLine(hint, r.View.Info); line != nil {
			for _, other := range r.Hard {
				if c, ok := other.Relation.(*order.Clock); ok && c != hint {
					line.narrow(c)
				}
			}
			return &line.Clock
		}
	}
	return nil
}

// numberLine is an interval order in the making. The operations with the k-th smallest hint are at the point 2k. Any
// other operation is an interval, which at first spans the whole line.
type numberLine struct {
	order.Clock
	hinted  []bool // by operation: it has the hint
	alone   []bool // by operation: it has the hint, and no other operation has the same number
	pending []bool
}

// newNumberLine returns nil unless the clock compares all operations that have the hint, by one number each.
func newNumberLine(hint *order.Clock, pending []bool) *numberLine {
	n := len(pending)
	l := &numberLine{hinted: make([]bool, n), alone: make([]bool, n), pending: pending}
	l.In = make([]int64, n)
	l.Out = slices.Repeat([]int64{order.OutNever}, n)
	var ops []int32 // those with the hint
	for x := range int32(n) {
		if hint.In[x] == order.InNever && hint.Out[x] == order.OutNever {
			continue
		}
		ops = append(ops, x)
		incomparable := hint.Within != nil && (hint.Within[x] < 0 || hint.Within[x] != hint.Within[ops[0]])
		if incomparable || pending[x] || hint.In[x] != hint.Out[x] {
			return nil
		}
	}
	if len(ops) == 0 {
		return nil
	}
	order.SortBy(ops, hint.In)
	point := int64(0)
	for i, x := range ops {
		first := i == 0 || hint.In[ops[i-1]] != hint.In[x]
		last := i == len(ops)-1 || hint.In[ops[i+1]] != hint.In[x]
		if first {
			point += 2
		}
		l.In[x] = point
		l.Out[x] = point
		l.hinted[x] = true
		l.alone[x] = first && last
	}
	return l
}

// margin returns how far beyond the point of x its predecessors end and its successors start. If x shares its point,
// they may come before or after the other operations there, so they must overlap the point.
func (l *numberLine) margin(x int32) int64 { return int64(algo.OneIf(l.alone[x])) }

// narrow shortens the interval of each operation without the hint: it starts no earlier than its predecessors by the
// clock c, and ends no later than its successors.
func (l *numberLine) narrow(c *order.Clock) {
	// A clock orders only operations of the same group, such as one client's session, and none in a negative group.
	for _, byIn := range algo.Partition(len(l.In), c.GroupOf) {
		byOut := slices.DeleteFunc(slices.Clone(byIn), func(x int32) bool { return l.pending[x] })
		order.SortBy(byIn, c.In)
		order.SortBy(byOut, c.Out)
		start := int64(0)
		next := 0
		for _, x := range byIn {
			for ; next < len(byOut) && c.Out[byOut[next]] < c.In[x]; next++ {
				start = max(start, l.In[byOut[next]]+l.margin(byOut[next]))
			}
			if !l.hinted[x] {
				l.In[x] = max(l.In[x], start)
			}
		}
		end := int64(order.OutNever)
		next = len(byIn) - 1
		for _, x := range slices.Backward(byOut) {
			for ; next >= 0 && c.Out[x] < c.In[byIn[next]]; next-- {
				end = min(end, l.Out[byIn[next]]-l.margin(byIn[next]))
			}
			if !l.hinted[x] {
				l.Out[x] = min(l.Out[x], end)
			}
		}
	}
}

// delayCalls returns an interval order that follows from the hard order g and includes the interval order in, out, which
// is a part of g. It also returns all operations in an order that obeys g, and in which the new calls ascend. Both are
// nil if g has a cycle.
//
// It serves hints that are no single number, such as a version for each account. An operation cannot take effect before
// the call of one that precedes it, so its own call may as well be that late. The operations are sorted topologically,
// the earliest call first. If one is passed over, it waits for another whose call is no earlier than the chosen one.
func delayCalls(g *order.Graph, in, out []int64, b budget.Budget) (delayed *order.Clock, sorted []int32) {
	delayed = &order.Clock{In: make([]int64, g.N), Out: out}
	sorted = algo.Identity(g.N)
	order.SortBy(sorted, in)
	frontier := g.NewFrontier()
	latestCall := int64(order.InNever)
	for rest := sorted; len(rest) > 0; rest = rest[1:] {
		b.Check()
		at := slices.IndexFunc(rest, frontier.Ready)
		if at < 0 {
			return nil, nil
		}
		turn.AfterScan(&b, at)
		next := rest[at]
		copy(rest[1:], rest[:at])
		rest[0] = next
		frontier.Place(next)
		latestCall = max(latestCall, in[next])
		delayed.In[next] = latestCall
	}
	return delayed, sorted
}
