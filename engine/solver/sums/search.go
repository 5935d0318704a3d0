package sums

// This file has the main search, which orders the anchors. A node is a prefix of a linearization that ends in an
// anchor. Each child adds a set of additions (subsets.go) and then one more anchor. For example, with concurrent
// add(1), add(2) and reads of 1 and 3, the root has the child "add(1), read 1", which has the child "add(2), read
// 3".
//
// Three rules remove nodes, and never change the verdict:
//
//   - Nodes with the same placed operations and the same numbers have the same future, so only one is kept.
//   - A read that changes nothing, fits the current numbers and has no unplaced predecessor is the only child. In
//     any linearization it could be moved here.
//   - A node is dead if some unplaced read fits no set of the operations that may still come before it. And if the
//     only number only grows, the read of the least value comes first.
//
// The cost of a set says how unlikely it is: 1 for each completed addition, more for a pending one, and
// oldPendingCost for an old one. subsets.start prepares an enumeration of sets for one anchor, and takes the
// anchor's unplaced predecessors into the set. It fails if one of these is marked in its last argument.
// subsets.each then yields each set, which subsets.taken lists, and returns the limits that it hit, or 0.
//
// Everything else only decides what is tried first. The search is best-first. A node is expanded with limits on
// the cost of the sets and on the work, and returns to the queue with wider limits until it hits none. Deep nodes
// go first, but lose priority with the work that is spent on them, so that a wrong choice is abandoned before it
// is explored in full. The history is a violation if the queue becomes empty.

import (
	"container/heap"
	"math"
	"math/bits"
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/solver/internal/turn"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// node is a prefix of a linearization: the operations of its parent, then adds, anchor and after.
type node struct {
	parent *node   // nil for the root, which has no operations
	adds   []int32 // placed since the parent, before the anchor
	anchor int32
	after  []int32 // additions placed after the anchor; only detour.go makes these
	depth  int     // the number of anchors placed
	state  []int64 // by cell: its value
	// The operations byIn[:entered] follow no unplaced anchor, so they may come before the next one. open lists
	// those of them that are unplaced, by rank, apart from the old pending additions (see problem.oldAfter). These
	// are in oldPending, a list that can be long and that many nodes share.
	entered          int
	open, oldPending []int32
	pendingHash      uint64 // a hash of the set of pending operations that are placed

	unsatisfiable   int32  // the read that makes the node dead, or -1
	needsOldPending bool   // all sets without old pending additions have been tried
	limits          limits // for its next expansion
	children        int    // queued so far
	score           int    // depth, less the penalties for unlikely choices on the way from the root
	priority        int    // in the queue: score, less the penalties for its children and its work
	work            int64  // spent on expanding it
	lookAheadWork   int64  // the work that its last call of isDead allowed for each read
}

// nodeQueue is a heap of nodes, with the highest priority first.
type nodeQueue []*node

// Len implements heap.Interface.
func (q nodeQueue) Len() int { return len(q) }

// Less implements heap.Interface.
func (q nodeQueue) Less(i, j int) bool { return q[i].priority > q[j].priority }

// Swap implements heap.Interface.
func (q nodeQueue) Swap(i, j int) { q[i], q[j] = q[j], q[i] }

// Push implements heap.Interface.
func (q *nodeQueue) Push(n any) { *q = append(*q, n.(*node)) }

// Pop implements heap.Interface.
func (q *nodeQueue) Pop() any {
	n := (*q)[len(*q)-1]
	*q = (*q)[:len(*q)-1]
	return n
}

// search is the state of one search.
type search struct {
	*problem
	isAnchor    []bool             // by operation
	anchorCount int                // a node of this depth is a pass
	queue       nodeQueue          // the nodes that may have more children
	seen        map[uint64][]*node // all nodes, by a hash of their placed operations
	similar     map[uint64]int     // counts the nodes by a hash of their numbers and placed completed operations
	deepest     *node              // the node with the most anchors
	farthest    *node              // the node that has got furthest in time: the one with the greatest entered
	bytes       int64              // an estimate of the memory of all nodes
	subsets     *subsets           // enumerates the sets of additions
	pool        []int32            // a buffer for the operations given to subsets
	classCounts []int              // by effect.class; all zero between calls of candidatePool
}

// The penalties are subtracted from the score of a node, in which one more anchor is worth 1. They are heuristics.
const (
	firstWork       = 4096               // the initial limit on the work of one enumeration of sets
	pendingPenalty  = 2                  // for each pending addition that is placed, since a later read may need it
	similarPenalty  = 4                  // for each earlier node, up to 3, that differs only in its pending additions
	siblingPenalty  = 6                  // for each doubling of the number of children
	workPenalty     = 2                  // for each doubling of the work spent on a node
	oldPendingLimit = 16                 // once the cost of a set may exceed this, old pending additions are tried
	maxAhead        = 256                // the most operations that isDead looks ahead
	nodeBytes       = 300                // the approximate memory of a node, without its lists
	hashMultiplier  = 0x9e3779b97f4a7c15 // 2^64 divided by the golden ratio
)

// newSearch starts a search that checks only what the given operations read. Any other operation counts just as
// its additions. A reset is always an anchor.
func (p *problem) newSearch(reads []int32) *search {
	s := &search{
		problem:     p,
		isAnchor:    make([]bool, p.v.N),
		seen:        map[uint64][]*node{},
		similar:     map[uint64]int{},
		classCounts: make([]int, p.classCount+1),
	}
	for _, x := range reads {
		s.isAnchor[x] = len(p.effects[x].reads) > 0
	}
	for x, e := range p.effects {
		s.isAnchor[x] = s.isAnchor[x] || e.resets
		s.anchorCount += algo.OneIf(s.isAnchor[x])
	}
	turn.AfterScan(&p.budget, p.v.N)
	s.subsets = &subsets{problem: p, stop: s.outOfBudget, columns: make([]column, len(p.initial)),
		status: make([]status, p.v.N)}
	s.deepest = &node{state: p.initial}
	s.enqueue(s.deepest)
	return s
}

// outOfBudget reports whether the budget has run out.
func (s *search) outOfBudget() bool { return s.isSpent(s.bytes + s.subsets.bytes) }

// run starts or continues the search. It returns spec.Unknown if the budget runs out, or if it has done workLimit
// work without getting deeper.
func (s *search) run(workLimit int64) spec.Kind {
	for depth, since := s.deepest.depth, s.work; s.deepest.depth < s.anchorCount; {
		if s.deepest.depth > depth {
			depth = s.deepest.depth
			since = s.work
		}
		if len(s.queue) == 0 {
			s.assertExhausted()
			return spec.Violation
		}
		if s.work-since > workLimit || s.outOfBudget() {
			return spec.Unknown
		}
		n := heap.Pop(&s.queue).(*node)
		start := s.work
		if !s.expand(n) {
			n.work += s.work - start
			n.priority = n.nextScore() - workPenalty*bits.Len64(uint64(n.work/firstWork))
			heap.Push(&s.queue, n)
		}
	}
	return spec.Consistent
}

// nextScore returns the score from which the next child of n starts. Later children are less likely to be right.
func (n *node) nextScore() int { return n.score - siblingPenalty*bits.Len(uint(n.children)) }

// nextAnchors lists the anchors that may come next after n, by rank.
func (s *search) nextAnchors(n *node) []int32 {
	return algo.Filter(n.open, func(x int32) bool { return s.isAnchor[x] })
}

// numbersUnknown reports whether n is the root of a history with unknown initial numbers.
func (s *search) numbersUnknown(n *node) bool { return s.unknownInitial && n.parent == nil }

// expand queues more children of n, within the limits of n, and widens these limits. It reports whether n has no
// other children, and so is done.
func (s *search) expand(n *node) (done bool) {
	anchors := s.nextAnchors(n)
	turn.AfterScan(&s.budget, len(n.open))
	e := s.subsets
	each := s.subsets.each
	// Any set fits the first read if the initial numbers are unknown.
	if s.numbersUnknown(n) {
		each = e.eachUnconstrained
	}
	for _, r := range anchors {
		op := &s.effects[r]
		differs := func(t term) bool { return n.state[t.cell] != t.amount }
		fits := !s.numbersUnknown(n) && !slices.ContainsFunc(op.reads, differs)
		if fits && s.outOfBudget() {
			return false
		}
		// start takes the unplaced predecessors of r. If there are none, r is the only child.
		if fits && len(op.adds) == 0 && !op.resets && e.start(n.state, n.open, r, s.isAnchor) && len(e.taken()) == 0 {
			s.branch(n, nil, r)
			return true
		}
	}
	if !s.numbersUnknown(n) && s.isDead(n, anchors) {
		return true
	}
	within := n.limits
	within.cost += s.forcedCost(n, anchors)
	pool := s.candidatePool(n)
	hit := limitsHit(0)
	poolIsComplete := len(pool) == len(n.open)+len(n.oldPending)
	// One expansion about doubles the number of children, so that the new ones get their turn.
	maxChildren := 2*n.children + 1
	for _, r := range s.withoutGreaterReads(anchors) {
		if s.outOfBudget() {
			return false
		}
		if !e.start(n.state, pool, r, s.isAnchor) {
			continue
		}
		hit |= each(within, func() bool {
			s.branch(n, e.taken(), r)
			return n.children < maxChildren
		})
		if n.children == maxChildren {
			return false
		}
	}
	// The factors by which the limits grow are heuristics.
	n.limits.cost += 1 + n.limits.cost/6
	// hit has a bit for each limit that an enumeration reached; hitWork is that of the limit on work.
	if hit&hitWork != 0 {
		n.limits.cost = n.limits.cost * 3 / 2
		n.limits.work = 2 * n.limits.work
	}
	// No limit was hit, so only sets with additions from outside the pool can be left.
	if hit == 0 {
		n.needsOldPending = true
		n.limits.cost = max(n.limits.cost, oldPendingCost)
	}
	return hit == 0 && poolIsComplete
}

// candidatePool lists the operations from which the sets for n are drawn, by rank. The list is valid until the
// next call. Old pending additions are many and unlikely, so they join only once the others are exhausted or the
// sets are large. Of equal ones, it takes no more than a set within the limit can use.
func (s *search) candidatePool(n *node) []int32 {
	s.pool = append(s.pool[:0], n.open...)
	if n.needsOldPending || n.limits.cost > oldPendingLimit {
		for _, x := range n.oldPending {
			s.classCounts[s.effects[x].class]++
			if s.classCounts[s.effects[x].class] <= n.limits.cost {
				s.pool = append(s.pool, x)
			}
		}
		for _, x := range s.pool {
			s.classCounts[s.effects[x].class] = 0
		}
		s.work += int64(len(n.oldPending) / 8)
	}
	return s.pool
}

// withoutGreaterReads returns the anchors that are worth placing next, and overwrites the list. If the only number
// only grows, these are the reads of the least value, which would be impossible after any of the others.
func (s *search) withoutGreaterReads(anchors []int32) []int32 {
	if !s.onlyGrows {
		return anchors
	}
	least := int64(math.MaxInt64)
	for _, r := range anchors {
		least = min(least, s.effects[r].reads[0].amount)
	}
	return slices.DeleteFunc(anchors, func(r int32) bool { return s.effects[r].reads[0].amount > least })
}

// forcedCost returns the cost of the additions that precede all of the anchors. Every set has them, so they should
// not count against the limit.
func (s *search) forcedCost(n *node, anchors []int32) (cost int) {
	first := int64(order.OutNever)
	for _, r := range anchors {
		first = min(first, s.in[r])
	}
	for _, x := range n.open {
		if s.out[x] >= first {
			break
		}
		cost += s.subsets.cost(x)
	}
	return cost
}

// isDead looks ahead for one of the anchors that no set of additions can satisfy any more, even with other anchors
// placed before it. Any linearization through n would need such a set.
//
// It spends half of the work that n has cost so far. It does nothing until that is four times as much as last
// time, and enough to go through the old pending additions.
func (s *search) isDead(n *node, anchors []int32) bool {
	work := 1 + n.work/int64(2*len(anchors))
	if work < 4*n.lookAheadWork || work < int64(len(n.oldPending)) {
		return false
	}
	n.lookAheadWork = max(work, 64)
	for _, r := range anchors {
		later := s.byIn[n.entered:]
		if len(later) > maxAhead && s.in[later[maxAhead]] <= s.out[r] {
			continue
		}
		if s.outOfBudget() {
			return false
		}
		// The pool has every unplaced operation that is called before r returns.
		s.pool = append(append(s.pool[:0], n.open...), n.oldPending...)
		for ; len(later) > 0 && s.in[later[0]] <= s.out[r]; later = later[1:] {
			s.pool = append(s.pool, later[0])
		}
		s.sortTail(s.pool, len(n.open)+len(n.oldPending))
		// The enumeration stops at the first set. So if it is complete, which 0 says, there is none. The nil lets a
		// set include other anchors, which count just as their additions.
		stopAtFirst := func() bool { return false }
		anyCost := limits{cost: math.MaxInt32, work: work}
		if s.subsets.start(n.state, s.pool, r, nil) && s.subsets.each(anyCost, stopAtFirst) == 0 {
			n.unsatisfiable = r
			return true
		}
	}
	return false
}

// sortTail sorts ops by rank, given that ops[:sorted] is sorted already. It sorts the rest, and merges from the
// end.
func (p *problem) sortTail(ops []int32, sorted int) {
	tail := slices.Clone(ops[sorted:])
	algo.Sort32Func(tail, func(a, b int32) int { return int(p.rank[a] - p.rank[b]) })
	for k := len(tail); k > 0; {
		if at := sorted + k - 1; sorted > 0 && p.rank[ops[sorted-1]] > p.rank[tail[k-1]] {
			ops[at] = ops[sorted-1]
			sorted = sorted - 1
		} else {
			ops[at] = tail[k-1]
			k = k - 1
		}
	}
}

// branch queues a child of n, unless an equal node is known.
func (s *search) branch(n *node, adds []int32, r int32) {
	if s.enqueue(s.child(n, adds, r)) {
		n.children++
	}
}

// child returns the child of n that places the additions adds, which are sorted by rank, and then the anchor r.
// enqueue must still add the operations that become available.
func (s *search) child(n *node, adds []int32, r int32) *node {
	child := &node{
		parent:      n,
		adds:        adds,
		anchor:      r,
		depth:       n.depth + 1,
		state:       slices.Clone(n.state),
		entered:     n.entered,
		open:        make([]int32, 0, max(0, len(n.open)-len(adds))+4), // with room for a few new operations
		oldPending:  n.oldPending,
		pendingHash: n.pendingHash,
		score:       n.nextScore() + 1,
	}
	apply := func(x int32) {
		if s.effects[x].resets {
			clear(child.state)
		}
		for _, t := range s.effects[x].adds {
			child.state[t.cell] += t.amount
		}
		if s.v.Info[x] {
			// A sum does not depend on the order in which the operations were placed.
			h := uint64(x+1) * hashMultiplier
			child.pendingHash += h * (h>>32 | 1)
			child.score -= pendingPenalty
		}
	}
	for _, x := range n.open {
		if len(adds) > 0 && x == adds[0] {
			apply(x)
			adds = adds[1:]
		} else if x != r {
			child.open = append(child.open, x)
		}
	}
	// The remaining additions are old pending ones.
	if len(adds) > 0 {
		isPlaced := func(x int32) bool { return slices.Contains(adds, x) }
		child.oldPending = slices.DeleteFunc(slices.Clone(n.oldPending), isPlaced)
		s.bytes += 4 * int64(len(n.oldPending))
		turn.AfterScan(&s.budget, len(n.oldPending)*(1+len(adds)/8))
	}
	for _, x := range adds {
		apply(x)
	}
	// The first read says what the numbers are.
	if s.numbersUnknown(n) {
		for _, t := range s.effects[r].reads {
			child.state[t.cell] = t.amount
		}
	}
	apply(r)
	return child
}

// openOperations adds to n.open the operations that are called before any unplaced anchor returns. It moves the
// pending additions that have become old to n.oldPending.
func (s *search) openOperations(n *node) {
	deadline := int64(order.OutNever)
	sorted := len(n.open)
	if i := slices.IndexFunc(n.open, func(x int32) bool { return s.isAnchor[x] }); i >= 0 {
		deadline = s.out[n.open[i]]
	}
	for ; n.entered < s.v.N && s.in[s.byIn[n.entered]] <= deadline; n.entered++ {
		x := s.byIn[n.entered]
		if s.isAnchor[x] {
			deadline = min(deadline, s.out[x])
		}
		if !s.v.Info[x] || len(s.effects[x].adds) > 0 {
			n.open = append(n.open, x)
		}
	}
	s.sortTail(n.open, sorted)
	old := len(n.open)
	for old > 0 && s.v.Info[n.open[old-1]] && n.entered-int(s.position[n.open[old-1]]) > s.oldAfter {
		old--
	}
	if old < len(n.open) {
		n.oldPending = slices.Concat(n.open[old:], n.oldPending)
		n.open = n.open[:old]
		turn.AfterScan(&s.budget, len(n.oldPending)/8) // copying is faster than looking
		s.bytes += 4 * int64(len(n.oldPending))
	}
}

// enqueue completes the new node n and queues it, unless an equal node is known. It reports whether n was queued.
func (s *search) enqueue(n *node) bool {
	s.openOperations(n)
	s.assertNodeIsComplete(n)
	hash := uint64(n.entered)
	for _, x := range n.open {
		if !s.v.Info[x] {
			hash = hash*hashMultiplier + uint64(x)
		}
	}
	similarHash := hash
	for _, v := range n.state {
		similarHash = similarHash*hashMultiplier + uint64(v)
	}
	hash += n.pendingHash
	s.work += int64(len(n.open)) + workPerState
	if slices.ContainsFunc(s.seen[hash], func(m *node) bool {
		return m.entered == n.entered && slices.Equal(m.open, n.open) &&
			slices.Equal(m.oldPending, n.oldPending) && slices.Equal(m.state, n.state)
	}) {
		return false
	}
	n.score -= similarPenalty * min(s.similar[similarHash], 3)
	s.similar[similarHash]++
	s.seen[hash] = append(s.seen[hash], n)
	s.bytes += int64(nodeBytes + 4*(cap(n.open)+cap(n.adds)) + 8*len(n.state))
	n.unsatisfiable = -1
	n.priority = n.score
	n.limits = limits{cost: 1, work: firstWork}
	if s.farthest == nil || n.entered > s.farthest.entered ||
		n.entered == s.farthest.entered && n.depth > s.farthest.depth {
		s.farthest = n
	}
	heap.Push(&s.queue, n)
	if n.depth > s.deepest.depth {
		s.deepest = n
	}
	return true
}

// witness returns the linearization of the deepest node, followed by the completed additions that are still open.
// It builds the list backward. Each set of additions is put into an order that obeys hard order.
func (s *search) witness() (linearization []int32) {
	prepend := func(adds []int32) {
		algo.Sort32Func(adds, func(a, b int32) int { return int(s.position[b] - s.position[a]) })
		linearization = append(linearization, adds...)
	}
	prepend(slices.DeleteFunc(s.deepest.open, func(x int32) bool { return s.v.Info[x] }))
	for n := s.deepest; n.parent != nil; n = n.parent {
		prepend(n.after)
		linearization = append(linearization, n.anchor)
		prepend(n.adds)
	}
	slices.Reverse(linearization)
	return linearization
}
