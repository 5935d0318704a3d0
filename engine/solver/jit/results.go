package jit

// This file says how far a search has come.

import (
	"slices"
	"sort"
)

// Progress returns how many completed operations, in the order of their ends, some configuration has placed.
func (s *Search) Progress() int { return int(s.stage) }

// Stuck returns the next of those operations. The search must not have passed.
func (s *Search) Stuck() int32 { return s.opAt[s.stage] }

// Ended returns the operations that Progress counts, and the pending ones that have ended by then.
func (s *Search) Ended() []int32 {
	return slices.Concat(s.opAt[:s.stage], s.opAt[s.completed:s.firstUnexpired(s.stage)])
}

// firstUnexpired returns the first pending operation that has not ended before a stage.
func (s *Search) firstUnexpired(stage rank) rank {
	if s.goal == 0 {
		return s.completed
	}
	now := s.Out[s.opAt[min(stage, s.goal-1)]]
	pending := s.opAt[s.completed:]
	return s.completed + rank(sort.Search(len(pending), func(i int) bool { return s.Out[pending[i]] >= now }))
}

// HasOvertaken reports whether any pending operation has lost its chance, as it does after its deadline.
func (s *Search) HasOvertaken() bool { return s.hasOvertaken }

// Bytes estimates the memory that the search holds.
func (s *Search) Bytes() int64 { return s.bytes + s.states.Bytes() }

// Steps returns the work so far, in choices that were tried. Testing a read or comparing two configurations counts as
// a fraction of that.
func (s *Search) Steps() int64 { return s.choicesTried + s.smallSteps/smallStepsPerChoice }

const smallStepsPerChoice = 8

// Configurations returns those that have come farthest, in the order in which they were found. If there are several
// keys, each has the state of the key at which the search is stuck.
func (s *Search) Configurations() (list []Configuration) {
	// Merge the configurations that differ only in pending operations that have ended.
	var distinct layer
	unexpired := s.firstUnexpired(s.stage)
	for _, n := range s.farthest {
		s.load(n)
		for s.at.ofPending.first < unexpired {
			s.at.ofPending.setDone(s.at.ofPending.first)
		}
		s.insert(&distinct, n, noChoice)
	}
	for _, n := range distinct.nodes {
		if !n.isRedundant {
			placed := slices.Concat(s.doneFrom(n.ofCompleted, s.stage), s.doneFrom(n.ofPending, unexpired))
			list = append(list, Configuration{State: s.stateFor(n.state, min(s.stage, s.goal-1)), Placed: placed})
		}
	}
	return list
}

// doneFrom returns the operations that are done in w, from a rank on that is at most w.first.
func (s *Search) doneFrom(w savedWindow, from rank) []int32 {
	ops := slices.Clone(s.opAt[from:w.first])
	for each := w.words; each != nil; each = each.next {
		for done := each.done; done != 0; done &= done - 1 {
			if x := firstIn(each.index, done); x > w.first {
				ops = append(ops, s.opAt[x])
			}
		}
	}
	return ops
}

// best returns the node to which Order leads.
func (s *Search) best() *node {
	return slices.MinFunc(s.farthest, func(a, b *node) int { return int(a.pendingCount - b.pendingCount) })
}

// Placed returns the length of Order.
func (s *Search) Placed() int {
	n := s.best()
	return int(n.writeCount + n.readCount + n.pendingCount)
}

// Order returns a legal order that leads as far as any. After a pass, that is a linearization.
func (s *Search) Order() []int32 {
	var path []*node
	for n := s.best(); n.parent != nil; n = n.parent {
		path = append(path, n)
	}
	ops := make([]int32, 0, s.Placed())
	target := newWindow(len(s.opAt))
	for _, n := range slices.Backward(path) {
		target.load(n.ofCompleted)
		s.load(n.parent)
		if n.choice != noChoice {
			s.place(n.choice)
			ops = append(ops, s.opAt[n.choice])
		}
		// A node has only the set of its reads, so they are placed again, as hard order releases them.
		for s.at.readCount < n.readCount {
			for x := range s.at.ofCompleted.readyOps() {
				if target.isDone(x) && !s.isBlocked(x) {
					s.place(x)
					ops = append(ops, s.opAt[x])
				}
			}
		}
	}
	return ops
}
