package jit

// This file keeps the configurations of each layer, without the redundant ones.

import (
	"slices"

	"pinyon/internal/algo"
)

// summary is the part of a configuration that has a fixed size.
type summary struct {
	state int32 // of all objects
	// How many completed writes, completed reads and pending operations are placed.
	writeCount, readCount, pendingCount int32
	writesHash                          uint32
	// lateness adds up, over the placed writes, how many operations were called earlier and how many ended earlier.
	// Only differences within a layer matter, so it may overflow.
	lateness int32
}

// node is a configuration, with the way to it.
type node struct {
	// The node follows from parent by placing choice, and then the reads that fit.
	parent *node
	choice rank
	summary
	ofCompleted, ofPending savedWindow
	next                   int32 // in the same bucket of its layer
	isRedundant            bool
}

// Estimates of the memory that a search holds.
const (
	bytesPerNode  = 160
	bytesPerLayer = 120
)

func (n *node) bytes() int64 {
	return bytesPerNode + 8*int64(len(n.ofCompleted.words)+len(n.ofPending.words))
}

// dominates reports whether other is redundant, because n can be completed whenever other can. If both have placed as
// many writes, and n has placed all that other has, they differ only in reads.
func (n *node) dominates(other *node) bool {
	return n.state == other.state && n.writeCount == other.writeCount &&
		n.ofCompleted.covers(&other.ofCompleted) && other.ofPending.covers(&n.ofPending)
}

// layer has the configurations that have placed the same number of completed writes.
type layer struct {
	nodes []*node
	// buckets is a hash table of the nodes that are not redundant. Like node.next, it has their indexes plus one.
	buckets []int32
	tasks   algo.Heap // see postpone
}

// mix is a hash function.
func mix(x int32) uint32 {
	const golden = 0x9e3779b97f4a7c15
	hash := uint64(x+1) * golden
	return uint32((hash ^ hash>>29) * golden >> 32)
}

// bucketOf hashes only the state and the completed writes, so that n meets the nodes that may dominate it.
func (l *layer) bucketOf(n *node) *int32 {
	return &l.buckets[(n.writesHash+mix(^n.state))&uint32(len(l.buckets)-1)]
}

// insert adds a copy of n, and marks the nodes that it dominates. It returns that copy, or nil if n is redundant.
func (l *layer) insert(n *node) *node {
	if len(l.nodes) == len(l.buckets) {
		l.grow()
	}
	bucket := l.bucketOf(n)
	for link := bucket; *link != 0; {
		switch other := l.nodes[*link-1]; {
		case other.dominates(n):
			return nil
		case n.dominates(other):
			other.isRedundant = true
			*link = other.next
		default:
			link = &other.next
		}
	}
	added := *n
	words := slices.Concat(n.ofCompleted.words, n.ofPending.words)
	added.ofCompleted.words = words[:len(n.ofCompleted.words)]
	added.ofPending.words = words[len(n.ofCompleted.words):]
	added.next = *bucket
	l.nodes = append(l.nodes, &added)
	*bucket = int32(len(l.nodes))
	return &added
}

// grow makes room for more nodes.
func (l *layer) grow() {
	l.buckets = make([]int32, max(4, 4*len(l.buckets)))
	l.nodes = slices.Grow(l.nodes, len(l.buckets)-len(l.nodes))
	for i, n := range l.nodes {
		if !n.isRedundant {
			bucket := l.bucketOf(n)
			n.next = *bucket
			*bucket = int32(i + 1)
		}
	}
}

// load moves the cursor to n.
func (s *Search) load(n *node) {
	s.at.summary = n.summary
	s.at.ofCompleted.load(&n.ofCompleted)
	s.at.ofPending.load(&n.ofPending)
}

// save returns the cursor as a node, which is valid until the next call.
func (s *Search) save(parent *node, choice rank) *node {
	n := &s.saved
	n.parent = parent
	n.choice = choice
	n.summary = s.at.summary
	n.ofCompleted = s.at.ofCompleted.save(n.ofCompleted.words)
	n.ofPending = s.at.ofPending.save(n.ofPending.words)
	return n
}

// add puts the configuration of the cursor into its layer, unless it is redundant.
func (s *Search) add(parent *node, choice rank) {
	for len(s.layers) <= int(s.at.writeCount) {
		s.layers = algo.AppendDoubling(s.layers, &layer{})
		s.bytes += bytesPerLayer
	}
	l := s.layers[s.at.writeCount]
	n := l.insert(s.save(parent, choice))
	if n == nil {
		return
	}
	s.bytes += n.bytes()
	stage := min(n.ofCompleted.first, s.goal)
	if stage > s.stage {
		s.stage = stage
		s.farthest = s.farthest[:0]
	}
	if stage == s.stage {
		s.farthest = append(s.farthest, n)
	}
	if stage < s.goal || n.ofPending.first < s.pendingGoal {
		l.postpone(task{index: int32(len(l.nodes) - 1)})
	}
}

// forgetOldestLayer frees a layer that can get no more nodes. Those on the way to later nodes stay alive as parents.
func (s *Search) forgetOldestLayer() {
	for i, n := range s.layers[s.oldest].nodes {
		if i > 0 { // about one node of each layer is such a parent
			s.bytes -= n.bytes()
		}
	}
	s.bytes -= bytesPerLayer
	s.layers[s.oldest] = nil
	s.oldest++
}
