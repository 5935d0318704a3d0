package fifo

// This file explores the configurations, and remembers those that it has seen.
//
// The order of exploration changes no verdict, but it decides how soon a linearization is found. The search continues
// from the configuration that has placed the most completed operations, which is nearly a depth-first search. Two
// penalties, whose sizes were found by experiment, modify that:
//
//   - One is for each placed pending operation. So the search looks for another way nearby before it spends one, which
//     may be needed much later.
//   - The other grows with the number of configurations that it has tried at the same depth. So where it is stuck, it
//     soon goes back further or spends a pending operation, and does not first try every order of the last few moves.

import (
	"math/bits"
	"slices"
	"unsafe"

	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// pendingPenalty is the number of completed operations that placing a pending one is worth.
const pendingPenalty = 8

// Search decides one Problem. It can pause, and continue later.
type Search struct {
	problem Problem
	layout

	nodes  []node
	nexts  []int32          // configuration.next of each node, one after the other
	useds  []int32          // the values of configuration.used, which nodes share
	steps  []step           // the placed operations, as lists that share their beginnings
	byHash map[uint64]int32 // the last node with this hash of next and head
	open   algo.Heap        // the nodes whose moves have not been tried, the best first
	// expanded counts the other nodes, by their numbers of completed and of pending operations.
	expanded map[[2]int32]uint64

	states           int64 // the work so far: the number of moves made
	farthest         int32 // the node with the latest deadline at the front
	farthestDeadline int64
	// scanned counts the numbers that were compared or copied, and not yet charged. With many pending operations, a
	// move is compared with many nodes, and each has a number for each pool.
	scanned int64

	// Space that is reused from move to move.
	current            configuration
	moves              []move
	chainBuffer        []int32
	enqueuer, observer []int32 // by element: a chain, or none; see enqueues
}

// node is a stored configuration.
type node struct {
	progress
	usedAt   int32 // where its configuration.used starts in Search.useds
	sameHash int32 // the previous node with the same hash that is not dropped, or none
	dropped  bool  // by rule 5
}

// step is a placed operation, and the index of the step before it, or none.
type step struct{ op, previous int32 }

// Result is the outcome of a Search so far.
type Result struct {
	Kind   spec.Kind
	States int64
	Budget string // if Kind is spec.Unknown: the limit that ran out
	// Order is the linearization of a pass. For a violation, it is a legal order that gets as far as any can.
	Order []int32
}

// New prepares the search of p, which must be Supported.
func New(p Problem) *Search {
	s := &Search{problem: p, layout: newLayout(p), farthestDeadline: order.InNever}
	s.byHash = map[uint64]int32{}
	s.expanded = map[[2]int32]uint64{}
	s.enqueuer = slices.Repeat([]int32{none}, p.Accesses.Count)
	s.observer = slices.Clone(s.enqueuer)
	s.chainBuffer = make([]int32, len(s.starts))
	s.current = configuration{
		next:     slices.Clone(s.starts),
		used:     make([]int32, len(s.pools)),
		progress: progress{latest: order.InNever, head: none, frontLeft: s.frontOps, lastStep: none},
	}
	s.store(&s.current, none, 0)
	return s
}

// chains returns the most enqueues that overlap, plus the most operations at the front that do. The time and memory
// that a state takes grow in proportion.
func (s *Search) chains() int { return len(s.starts) }

// Run searches until there is a verdict or b is spent. If only the states ran out, a later call continues the search,
// and counts the earlier states too.
func (s *Search) Run(b budget.Budget) Result {
	const reportInterval = 1024 // states between two reports of progress
	reported := s.states
	charged := s.states
	const numbersPerUnit = 64 // of the budget's Meter
	workPerState := 5 + int64(s.chains())/4
	for len(s.open) > 0 {
		b.Charge((s.states - charged) * workPerState)
		charged = s.states
		b.Charge(s.scanned / numbersPerUnit)
		s.scanned %= numbersPerUnit
		b.Advance(int(s.frontOps-s.nodes[s.farthest].frontLeft), int(s.frontOps))
		b.Pause()
		if b.Spent(s.states, s.bytes()) {
			return Result{Kind: spec.Unknown, States: s.states, Budget: b.Why(s.states)}
		}
		if s.states >= reported+reportInterval {
			b.Report(s.states-reported, 0)
			reported = s.states
		}
		switch i := s.open.Pop(); {
		case s.nodes[i].frontLeft == 0:
			return Result{Kind: spec.Consistent, States: s.states, Order: s.linearization(i)}
		case !s.nodes[i].dropped:
			s.expand(i)
		}
	}
	s.assertExhausted()
	return Result{Kind: spec.Violation, States: s.states, Order: s.linearization(s.farthest)}
}

// bytes estimates the memory that the stored configurations hold.
func (s *Search) bytes() int64 {
	const perNode = int(unsafe.Sizeof(node{})) + 64 // with its entries in the maps and the heap
	return int64(perNode*cap(s.nodes) + 4*(cap(s.nexts)+cap(s.useds)) + 8*cap(s.steps))
}

// configurationOf returns the configuration of node i. Its slices must not be changed.
func (s *Search) configurationOf(i int32) configuration {
	n := &s.nodes[i]
	chains := len(s.starts)
	return configuration{
		next:     s.nexts[int(i)*chains:][:chains],
		used:     s.useds[n.usedAt:][:len(s.pools)],
		progress: n.progress,
	}
}

// expand stores the configurations that the moves of node i lead to.
func (s *Search) expand(i int32) {
	from := s.configurationOf(i)
	level := [2]int32{from.completed, from.pending}
	s.expanded[level]++
	// The penalty grows by two whenever the count doubles.
	crowding := int64(bits.Len64(s.expanded[level]*s.expanded[level]) - 1)
	s.moves = s.movesOf(&from, s.moves[:0])
	for _, m := range s.moves {
		s.states++
		c := &s.current
		copy(c.next, from.next)
		copy(c.used, from.used)
		s.scanned += int64(len(c.used))
		c.progress = from.progress
		stepsBefore := len(s.steps)
		s.place(c, m)
		usedAt := s.nodes[i].usedAt
		if m.chain == none {
			usedAt = none
		}
		if !s.store(c, usedAt, crowding) {
			s.steps = s.steps[:stepsBefore]
		}
	}
}

// store places the reads of c that need no choice, and makes a node of it. It reports false, and makes none, if a
// configuration that is at least as good is known. usedAt is where s.useds already has c.used, or none. penalty
// makes the node wait for others.
func (s *Search) store(c *configuration, usedAt int32, penalty int64) bool {
	b := s.placeReads(c)
	hash := c.hash()
	first, found := s.byHash[hash]
	if !found {
		first = none
	}
	if s.isKnown(c, first) {
		return false
	}
	if usedAt == none {
		usedAt = int32(len(s.useds))
		s.useds = append(s.useds, c.used...)
	}
	i := int32(len(s.nodes))
	s.nodes = append(s.nodes, node{progress: c.progress, usedAt: usedAt, sameHash: first})
	s.nexts = append(s.nexts, c.next...)
	s.byHash[hash] = i
	s.dropWorseThan(i)
	rank := penalty + pendingPenalty*int64(c.pending) - int64(c.completed)
	s.open.Push(rank<<31-int64(i), i) // of nodes with one rank, the newest comes first
	if b.front > s.farthestDeadline {
		s.farthest = i
		s.farthestDeadline = b.front
	}
	return true
}

// isKnown reports whether node first, or an earlier node with the same hash, is at least as good as c.
func (s *Search) isKnown(c *configuration, first int32) bool {
	for i := first; i != none; i = s.nodes[i].sameHash {
		s.scanned += int64(len(c.used) + len(c.next))
		if other := s.configurationOf(i); other.isAsGoodAs(c) {
			other.assertCanDoAllOf(c)
			return true
		}
	}
	return false
}

// dropWorseThan drops the nodes that the new node i makes needless.
func (s *Search) dropWorseThan(i int32) {
	c := s.configurationOf(i)
	for link := &s.nodes[i].sameHash; *link != none; {
		n := &s.nodes[*link]
		if other := s.configurationOf(*link); c.isAsGoodAs(&other) {
			c.assertCanDoAllOf(&other)
			n.dropped = true
			*link = n.sameHash
		} else {
			link = &n.sameHash
		}
	}
}

// isAsGoodAs reports whether c equals other, except that it may have used fewer operations of some pools (rule 5).
func (c *configuration) isAsGoodAs(other *configuration) bool {
	for pool, used := range c.used {
		if used > other.used[pool] {
			return false
		}
	}
	return c.head == other.head && slices.Equal(c.next, other.next)
}

// hash is a hash of all that isAsGoodAs requires to be equal.
func (c *configuration) hash() uint64 {
	const oddMultiplier = 0x9e3779b97f4a7c15
	h := uint64(c.head)
	for _, i := range c.next {
		h = h*oddMultiplier + uint64(i)
	}
	return h
}
