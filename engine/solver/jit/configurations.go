package jit

// This file keeps the configurations of each layer, without the redundant ones.

import (
	"slices"

	"pinyon/internal/algo"
	"pinyon/internal/invariant"
)

// summary is the part of a configuration that has a fixed size.
type summary struct {
	state int32 // of all objects
	// How many completed writes, completed reads and pending operations are placed.
	writeCount, readCount, pendingCount int32
	writesHash                          uint32
	// lateness adds up, over the placed writes, how many operations were called earlier and how many ended earlier.
	// Only differences within a layer matter, so it may overflow.
	lateness    int32
	lastPending int32 // writeCount when the last pending operation was placed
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
	bytesPerNode  = 120
	bytesPerLayer = 120
)

// compare reports whether the cursor is redundant, because n can be completed whenever the cursor can, and whether n is
// redundant. If both have placed as many writes, and one has placed all that the other has, they differ only in reads.
func (c *cursor) compare(n *node) (isRedundant, replacesNode bool) {
	if c.state != n.state || c.writeCount != n.writeCount || c.writesHash != n.writesHash {
		return false, false
	}
	placedMore, placedLess := c.ofCompleted.compare(n.ofCompleted)
	usedMore, usedLess := c.ofPending.compare(n.ofPending)
	return !placedMore && !usedLess, !placedLess && !usedMore
}

// layer has the configurations that have placed the same number of completed writes.
type layer struct {
	nodes []*node
	// buckets is a hash table of the nodes that are not redundant. Like node.next, it has their indexes plus one.
	buckets []int32
	tasks   algo.Heap // see postpone
	bytes   int64     // of the nodes
}

// mix is a hash function.
func mix(x int32) uint32 {
	const golden = 0x9e3779b97f4a7c15
	hash := uint64(x+1) * golden
	return uint32((hash ^ hash>>29) * golden >> 32)
}

// bucketOf hashes only the state and the completed writes, so that n meets the nodes that may make it redundant.
func (l *layer) bucketOf(n *summary) *int32 {
	return &l.buckets[(n.writesHash+mix(^n.state))&uint32(len(l.buckets)-1)]
}

// insert adds the cursor to l, and marks the nodes that it replaces. It returns the new node, or nil if that would be
// redundant. The cursor must have been loaded from parent.
func (s *Search) insert(l *layer, parent *node, choice rank) *node {
	if len(l.nodes) == len(l.buckets) {
		l.grow()
	}
	bucket := l.bucketOf(&s.at.summary)
	for link := bucket; *link != 0; s.smallSteps++ {
		other := l.nodes[*link-1]
		switch isRedundant, replacesOther := s.at.compare(other); {
		case isRedundant:
			s.assertOneCanDoAllOfOther(other, true /* keepsNode */)
			// Of two ways to one configuration, keep the one whose last pending write comes later, since the search for
			// causes starts from Order. Both have placed as many operations, so the parents form no cycle.
			if replacesOther && s.at.pendingCount == other.pendingCount && s.at.lastPending > other.lastPending {
				other.parent = parent
				other.choice = choice
				other.lastPending = s.at.lastPending
			}
			return nil
		case replacesOther:
			s.assertOneCanDoAllOfOther(other, false /* keepsNode */)
			other.isRedundant = true
			*link = other.next
		default:
			link = &other.next
		}
	}
	n, bytes := s.save(parent, choice)
	l.bytes += bytes
	s.bytes += bytes
	n.next = *bucket
	l.nodes = append(l.nodes, n)
	*bucket = int32(len(l.nodes))
	return n
}

// grow makes room for more nodes.
func (l *layer) grow() {
	l.buckets = make([]int32, max(4, 4*len(l.buckets)))
	l.nodes = slices.Grow(l.nodes, len(l.buckets)-len(l.nodes))
	for i, n := range l.nodes {
		if !n.isRedundant {
			bucket := l.bucketOf(&n.summary)
			n.next = *bucket
			*bucket = int32(i + 1)
		}
	}
}

// load moves the cursor to n.
func (s *Search) load(n *node) {
	s.at.summary = n.summary
	s.at.ofCompleted.load(n.ofCompleted)
	s.at.ofPending.load(n.ofPending)
}

// save returns the cursor as a node, with the memory that this takes.
func (s *Search) save(parent *node, choice rank) (n *node, bytes int64) {
	completed, completedWords := s.at.ofCompleted.save(parent.ofCompleted)
	pending, pendingWords := s.at.ofPending.save(parent.ofPending)
	n = &node{parent: parent, choice: choice, summary: s.at.summary, ofCompleted: completed, ofPending: pending}
	return n, bytesPerNode + bytesPerWord*int64(completedWords+pendingWords)
}

// add puts the configuration of the cursor into its layer, unless it is redundant.
func (s *Search) add(parent *node, choice rank) {
	for len(s.layers) <= int(s.at.writeCount) {
		s.layers = algo.AppendDoubling(s.layers, &layer{})
		s.bytes += bytesPerLayer
	}
	s.assertNoneIsHeldBack()
	l := s.layers[s.at.writeCount]
	n := s.insert(l, parent, choice)
	if n == nil {
		return
	}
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
	l := s.layers[s.oldest]
	// A violation means that every task was done. The sweeps leave some for later, and must lose none.
	invariant.Assert(len(l.tasks) == 0 && s.followed == len(s.successors), "only a finished layer is freed")
	keptBytes := l.bytes / int64(max(1, len(l.nodes))) // about one node of each layer is such a parent
	s.bytes -= bytesPerLayer + l.bytes - keptBytes
	s.layers[s.oldest] = nil
	s.oldest++
}
