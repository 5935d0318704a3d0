package jit

// This file keeps the set of configurations of each stage.

import (
	"slices"

	"pinyon/internal/algo"
)

// node is a configuration, with the way to it. Nodes are named by their index in Search.nodes, and 0 stands for none.
type node struct {
	placed slotSet // the open operations that have taken effect
	state  int32
	stage  int32
	// parent is the configuration from which this one follows by placing op.
	parent, op int32
	cost       int32 // how many pending operations were placed on the way
	next       int32 // in the same bucket
	isDropped  bool  // a configuration that has placed fewer pending operations has replaced it
}

// Estimates of the memory that a search holds.
const (
	bytesPerNode  = 96
	bytesPerStage = 120
)

// enter adds a configuration that has just reached its stage, or has just placed the operation that ends there. It
// moves on to the first stage whose operation it must still place.
func (s *Search) enter(n node) {
	for int(n.stage) < len(s.ends) && !s.isTooWide {
		ending := s.ends[n.stage]
		if !n.placed.has(s.slotOf[ending]) {
			if !s.Pending[ending] {
				break
			}
			s.add(n) // this is the last chance to place the pending operation, but it may also be left out
		}
		n.placed.remove(s.slotOf[ending])
		n.stage++
		if int(n.stage) == len(s.stages) {
			s.addStage(nil)
		}
	}
	s.add(n)
}

// add inserts n into the set of its stage, unless it is redundant, and drops the members that n makes redundant. A
// pending operation need never be placed, so having placed fewer of them allows every continuation.
func (s *Search) add(n node) {
	at := &s.stages[n.stage]
	if at.count >= len(at.buckets) {
		s.grow(at)
	}
	bucket := at.bucketOf(&n)
	for link := bucket; *link != 0; {
		other := &s.nodes[*link]
		isComparable := other.state == n.state && other.placed.without(at.pending) == n.placed.without(at.pending)
		switch {
		case isComparable && other.placed.subsetOf(n.placed):
			return
		case isComparable && n.placed.subsetOf(other.placed):
			other.isDropped = true
			*link = other.next
			at.count--
		default:
			link = &other.next
		}
	}
	n.next = *bucket
	*bucket = int32(len(s.nodes))
	at.count++
	if len(s.nodes) == cap(s.nodes) { // doubling leaves less garbage than append does
		s.nodes = slices.Grow(s.nodes, len(s.nodes))
	}
	s.nodes = append(s.nodes, n)
	s.bytes += bytesPerNode
	if int(n.stage) < len(s.ends) {
		s.postpone(task{node: *bucket})
	}
}

// bucketOf hashes n without its pending operations, so that it meets the configurations that may make it redundant.
func (at *stage) bucketOf(n *node) *int32 {
	const golden = 0x9e3779b97f4a7c15
	hash := uint64(n.state) * golden
	for _, word := range n.placed.without(at.pending) {
		hash = (hash ^ hash>>29 ^ word) * golden
	}
	return &at.buckets[hash>>32&uint64(len(at.buckets)-1)]
}

// grow enlarges the hash table of a stage.
func (s *Search) grow(at *stage) {
	members := s.members(at)
	at.buckets = make([]int32, max(4, 4*len(at.buckets)))
	for _, member := range members {
		bucket := at.bucketOf(&s.nodes[member])
		s.nodes[member].next = *bucket
		*bucket = member
	}
}

func (s *Search) members(at *stage) []int32 {
	members := make([]int32, 0, at.count)
	for _, first := range at.buckets {
		for member := first; member != 0; member = s.nodes[member].next {
			members = append(members, member)
		}
	}
	return members
}

// Configuration is a state, with the open operations that have been placed.
type Configuration struct {
	State  int32
	Placed []int32
}

// Configurations returns those of the farthest stage, in the order in which they were found.
func (s *Search) Configurations() []Configuration {
	at := &s.stages[s.Progress()]
	return algo.Map(algo.SortedSet(s.members(at)), func(member int32) Configuration {
		n := &s.nodes[member]
		c := Configuration{State: n.state}
		for _, op := range at.open {
			if n.placed.has(s.slotOf[op]) {
				c.Placed = append(c.Placed, op)
			}
		}
		return c
	})
}

// Order returns a legal order that leads to the farthest stage. After a pass, that is a linearization.
func (s *Search) Order() (ops []int32) {
	first := slices.Min(s.members(&s.stages[s.Progress()]))
	for n := &s.nodes[first]; n.parent != 0; n = &s.nodes[n.parent] {
		ops = append(ops, n.op)
	}
	slices.Reverse(ops)
	return ops
}
