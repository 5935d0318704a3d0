package jit

// This file lists the open operations of each stage. Each has a small number, its slot, so that a set of open
// operations is a bit set.

import (
	"slices"
	"sort"

	"pinyon/engine/spec"
)

// maxSlots is how many operations may be open at once, pending ones included.
const maxSlots = 256

// slotSet is a bit set of slots.
type slotSet [maxSlots / 64]uint64

func (s *slotSet) add(i uint8)      { s[i/64] |= 1 << (i % 64) }
func (s *slotSet) remove(i uint8)   { s[i/64] &^= 1 << (i % 64) }
func (s *slotSet) has(i uint8) bool { return s[i/64]>>(i%64)&1 == 1 }

func (s slotSet) without(t slotSet) slotSet {
	for i := range s {
		s[i] &^= t[i]
	}
	return s
}

func (s slotSet) subsetOf(t slotSet) bool { return s.without(t) == slotSet{} }

// stage is the moment before an operation ends. There is one more stage after the last end.
type stage struct {
	open    []int32 // sorted by their ends
	pending slotSet // the slots of the pending ones
	// buckets is a hash table of the configurations, which are chained by node.next. It has count members.
	buckets []int32
	count   int
}

// schedule hands out the slots.
type schedule struct {
	ends   []int32 // the operation that ends at each stage
	stages []stage // as far as any configuration has come

	byCall []int32 // the operations that have not been called yet
	isOpen []bool  // by operation: it has a slot, or has had one
	slotOf []uint8 // by operation
	class  []int32 // by operation: equal for those that step alike
	taken  slotSet
	// predecessors has the completed operations that overlap an operation, but that Problem.Precedes puts before it.
	predecessors map[int32][]int32
	isTooWide    bool // there were too few slots
}

// addStage appends the next stage. early are operations to open even if they have not been called yet.
func (s *Search) addStage(early []int32) {
	var next stage
	at := len(s.stages)
	if at > 0 {
		ended := s.ends[at-1]
		next.open = slices.DeleteFunc(slices.Clone(s.stages[at-1].open), func(op int32) bool { return op == ended })
		next.pending = s.stages[at-1].pending
		next.pending.remove(s.slotOf[ended])
		s.taken.remove(s.slotOf[ended])
	}
	for _, op := range early {
		s.open(&next, op)
	}
	for at < len(s.ends) && len(s.byCall) > 0 && s.In[s.byCall[0]] <= s.Out[s.ends[at]] && !s.isTooWide {
		s.open(&next, s.byCall[0])
		s.byCall = s.byCall[1:]
	}
	if at == cap(s.stages) { // doubling leaves less garbage than append does
		s.stages = slices.Grow(s.stages, min(at, len(s.ends)+1-at))
	}
	s.stages = append(s.stages, next)
	s.bytes += bytesPerStage + 4*int64(len(next.open))
}

// open gives op a slot in the stage.
func (s *Search) open(in *stage, op int32) {
	if s.isOpen[op] {
		return
	}
	if len(in.open) == maxSlots {
		s.isTooWide = true
		return
	}
	for s.taken.has(s.slotOf[op]) {
		s.slotOf[op]++
	}
	s.isOpen[op] = true
	s.class[op] = spec.ClassOf(s.Machine, op)
	s.taken.add(s.slotOf[op])
	if s.Pending[op] {
		in.pending.add(s.slotOf[op])
	}
	if s.Precedes != nil {
		s.findPredecessors(op, in.open)
	}
	at := sort.Search(len(in.open), func(i int) bool { return s.Out[in.open[i]] > s.Out[op] })
	in.open = slices.Insert(in.open, at, op)
}

// findPredecessors looks among the open operations, and those that will be called before op ends.
func (s *Search) findPredecessors(op int32, open []int32) {
	overlapping := sort.Search(len(s.byCall), func(i int) bool { return s.In[s.byCall[i]] > s.Out[op] })
	for _, others := range [][]int32{open, s.byCall[:overlapping]} {
		for _, other := range others {
			if other != op && !s.Pending[other] && s.Precedes(other, op) {
				s.predecessors[op] = append(s.predecessors[op], other)
			}
		}
	}
}

// isReady reports whether the open operation op may come next in the configuration n.
func (s *Search) isReady(n *node, op int32) bool {
	now := s.Out[s.ends[n.stage]]
	if n.placed.has(s.slotOf[op]) || s.In[op] > now {
		return false
	}
	for _, other := range s.predecessors[op] {
		if slices.Contains(s.stages[n.stage].open, other) {
			if !n.placed.has(s.slotOf[other]) {
				return false
			}
		} else if s.In[other] > now { // it has not been called yet
			return false
		}
	}
	return true
}
