package strategy

// This file sorts operations topologically under clocks and explicit edges, in time n log n (Kahn's algorithm). An
// order.Graph takes any relation, but its cost also grows with the number of sessions, and each timeout starts one.

import (
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// sorter places an operation once no edge and no clock makes it wait.
type sorter struct {
	waits    []int32 // by operation: the edges and clocks that still hold it back
	isPlaced []bool
	call     []int64
	ready    algo.Heap // by call
}

// clockQueue has the operations of a clock by group. An operation is released when no unplaced one has a lower Out than
// its In.
type clockQueue struct {
	order.Clock           // with dense numbers for its groups
	byOut, byIn [][]int32 // by group: from the first that is not placed, and the first that is not released
}

// sortSparse returns ops in an order that obeys r and the pairs, or nil if these have a cycle. applies is false if r
// has other relations than it takes.
func sortSparse(b budget.Budget, r *order.Rules, ops []int32, pairs [][2]int32) (sorted []int32, applies bool) {
	n := r.View.N
	s := &sorter{waits: make([]int32, n), isPlaced: make([]bool, n), call: r.View.Call}
	place := order.Places(ops, n)
	var queues []*clockQueue
	for _, source := range r.Hard {
		switch relation := source.Relation.(type) {
		case *order.Clock:
			if slices.ContainsFunc(ops, func(x int32) bool { return relation.Out[x] < relation.In[x] }) {
				return nil, false // that operation would wait for itself
			}
			queues = append(queues, s.newQueue(relation, ops))
		case *order.Edges:
			for _, from := range ops {
				for _, to := range relation.To[from] {
					if place[to] >= 0 {
						pairs = append(pairs, [2]int32{from, to})
					}
				}
			}
		default:
			return nil, false
		}
	}
	for _, pair := range pairs {
		s.waits[pair[1]]++
	}
	for _, x := range ops {
		if s.waits[x] == 0 {
			s.ready.Push(s.call[x], x)
		}
	}
	for _, q := range queues {
		for group := range q.byIn {
			s.advance(q, int32(group))
		}
	}
	successors := algo.GroupPairs(n, pairs)
	for sorted = make([]int32, 0, len(ops)); len(s.ready) > 0; {
		b.Check()
		x := s.ready.Pop()
		s.isPlaced[x] = true
		sorted = append(sorted, x)
		for _, later := range successors.Of(x) {
			s.release(later)
		}
		for _, q := range queues {
			s.advance(q, q.GroupOf(x))
		}
	}
	if len(sorted) < len(ops) {
		return nil, true
	}
	return sorted, true
}

func (s *sorter) newQueue(c *order.Clock, ops []int32) *clockQueue {
	q := &clockQueue{Clock: *c}
	groups := 1
	if c.Within != nil {
		q.Within, groups = c.DenseGroups()
	}
	listBy := func(column []int64, never int64) (lists [][]int32) {
		isUnordered := func(x int32) bool { return q.GroupOf(x) < 0 || column[x] == never }
		listed := slices.DeleteFunc(slices.Clone(ops), isUnordered)
		byGroup := algo.Group(groups, listed, q.GroupOf)
		for group := range byGroup.Len() {
			order.SortBy(byGroup.Of(group), column)
			lists = append(lists, byGroup.Of(group))
		}
		return lists
	}
	q.byOut = listBy(c.Out, order.OutNever)
	q.byIn = listBy(c.In, order.InNever)
	for _, waiting := range q.byIn {
		for _, x := range waiting {
			s.waits[x]++
		}
	}
	return q
}

// advance releases the operations of a group that the clock no longer holds back.
func (s *sorter) advance(q *clockQueue, group int32) {
	if group < 0 {
		return
	}
	unplaced := q.byOut[group]
	for len(unplaced) > 0 && s.isPlaced[unplaced[0]] {
		unplaced = unplaced[1:]
	}
	waiting := q.byIn[group]
	for len(waiting) > 0 && (len(unplaced) == 0 || q.In[waiting[0]] <= q.Out[unplaced[0]]) {
		s.release(waiting[0])
		waiting = waiting[1:]
	}
	q.byOut[group] = unplaced
	q.byIn[group] = waiting
}

func (s *sorter) release(x int32) {
	s.waits[x]--
	if s.waits[x] == 0 {
		s.ready.Push(s.call[x], x)
	}
}
