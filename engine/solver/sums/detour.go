package sums

// This file helps the search past a read whose numbers are far from those of the reads around it, such as a stale
// read. With enough pending additions, such a history may still have a linearization: some of them lead from the
// current numbers to what the read saw, and others lead back. That is a detour, and the two sets are its legs. For
// example, if a counter is read as 100, 93 and 100, a pending add(-7) can be the outbound leg, and a pending
// add(3) and add(4) the inbound leg.
//
// The search of search.go would choose the first set without regard to the second, and both are too large for it.
// So here they are guessed together, by tabu search (Glover, "Tabu Search", 1989): a local search that moves one
// addition at a time, and does not move the same one again for a few steps. A detour becomes one more child of a
// node of the search. Failing to find one proves nothing.
//
// Only old pending additions are used (node.oldPending), because a later read may well need a recent one.

import (
	"math"
	"math/rand/v2"
	"slices"

	"pinyon/engine/solver/internal/turn"
)

// Where a pending addition can be assigned.
const (
	outbound = iota // before the read
	inbound         // after the read
	unused          // on neither leg
)

const (
	maxDetourStarts = 16 // the number of nodes at which a detour may begin
	tabuSteps       = 4  // an addition stays where it was moved for one to two times so many steps
	openGapCost     = 2  // the cost of a gap that is not zero, in addition to its size
)

// tryDetours queues children that get past the most outlying read near the point where the search has stalled. It
// reports whether it found any within the limit work. It supports only hard order that is one interval order.
func (s *search) tryDetours(work int64, random *rand.Rand) (found bool) {
	if len(s.otherOrder) > 0 {
		return false
	}
	starts := s.detourStarts()
	r := s.outlier(s.wholeReadsAt(starts), work)
	if r < 0 {
		return false
	}
	var routes []*route
	for _, n := range starts {
		// Of successive nodes with equal numbers, one is enough.
		if len(routes) == 0 || !slices.Equal(n.state, routes[len(routes)-1].from.state) {
			if t := s.newRoute(n, r); t != nil {
				routes = append(routes, t)
			}
		}
	}
	for _, t := range routes {
		if t.solve(work/int64(len(routes)), random) {
			// Both legs are applied to the numbers at once. The child then records which additions precede and
			// follow r. Its score is its depth, with nothing taken off, so that it is tried next. enqueue reports
			// false if an equal node is known.
			child := s.child(t.from, slices.Concat(t.early, t.additionsOn(outbound, inbound)), r)
			child.adds = slices.Concat(t.early, t.additionsOn(outbound))
			child.after = t.additionsOn(inbound)
			child.score = child.depth
			found = s.enqueue(child) || found
		}
	}
	return found
}

// detourStarts lists the nodes at which a detour may begin: the node that has got furthest in time, and its
// nearest ancestors. If the search has spent old pending additions on the way there, it was probably already
// bending toward the outlying read. The list then starts with the node before that.
func (s *search) detourStarts() (nodes []*node) {
	// A detour cannot begin at a root whose numbers are unknown.
	for n := s.farthest; n != nil && !s.numbersUnknown(n) && len(nodes) < maxDetourStarts; n = n.parent {
		nodes = append(nodes, n)
		if n.parent != nil && len(n.oldPending) < len(n.parent.oldPending) {
			nodes = nodes[:0]
		}
	}
	return nodes
}

// wholeReadsAt lists the operations that read all cells, change nothing, and may come next at one of the nodes.
func (s *search) wholeReadsAt(nodes []*node) (reads []int32) {
	isListed := map[int32]bool{}
	for _, n := range nodes {
		for _, r := range s.nextAnchors(n) {
			e := &s.effects[r]
			if len(e.reads) == len(s.initial) && len(e.adds) == 0 && !e.resets && !isListed[r] {
				isListed[r] = true
				reads = append(reads, r)
			}
		}
		turn.AfterScan(&s.budget, len(n.open))
	}
	return reads
}

// outlier returns the one of the reads whose numbers are farthest from those of the most similar read that was called
// at about the same time. It returns -1 if there is none, or if the comparisons take more than the limit work. That
// limit matters if reads may be arbitrarily late, since all reads of the history may then come next.
func (s *search) outlier(reads []int32, work int64) int32 {
	limit := s.work + work
	best := int32(-1)
	farthest := 0.0
	for _, r := range reads {
		if s.work > limit || s.outOfBudget() {
			return -1
		}
		s.work += int64(len(reads) * len(s.initial) / 8)
		nearest := math.Inf(1)
		for _, other := range reads {
			if apart := int(s.position[other] - s.position[r]); apart != 0 && max(apart, -apart) <= s.oldAfter/2 {
				nearest = min(nearest, s.distance(r, other))
			}
		}
		if nearest > farthest && !math.IsInf(nearest, 1) {
			best = r
			farthest = nearest
		}
	}
	return best
}

// distance adds up the differences between two reads of all cells.
func (s *search) distance(a, b int32) (sum float64) {
	for cell, t := range s.effects[b].reads {
		sum += math.Abs(float64(t.amount - s.effects[a].reads[cell].amount))
	}
	return sum
}

// route is the state of the tabu search for one detour.
type route struct {
	search *search
	from   *node      // the node at which the detour begins
	pool   []int32    // the old pending additions that may come next, by rank
	leg    []int      // by index in pool: outbound, inbound or unused
	early  []int32    // completed additions that go before the read, because they must or to narrow a gap
	byCell [][]int    // for each cell, the indexes in pool of the additions to it
	gap    [2][]int64 // by leg and cell: what is still to be added; all zero for a complete detour
}

// newRoute prepares the search for a detour from n over the read r. It returns nil unless r may be the next anchor
// after n, and each cell has enough increases and decreases for both legs.
func (s *search) newRoute(n *node, r int32) *route {
	if !slices.Contains(n.open, r) {
		return nil
	}
	// n.open[:forced] precede r.
	forced := slices.IndexFunc(n.open, func(x int32) bool { return x == r || s.out[x] >= s.in[r] })
	if slices.ContainsFunc(n.open[:forced], func(x int32) bool { return s.isAnchor[x] }) {
		return nil
	}
	t := &route{search: s, from: n, byCell: make([][]int, len(n.state))}
	// An addition can be on the detour only if it was called before any other open operation returned.
	deadline := s.out[n.open[forced]]
	available := make([]signedSums, len(n.state)) // by cell: the sums of the increases and the decreases in the pool
	for _, x := range n.oldPending {
		if s.in[x] <= deadline {
			for _, a := range s.effects[x].adds {
				t.byCell[a.cell] = append(t.byCell[a.cell], len(t.pool))
				available[a.cell].add(a.amount)
			}
			t.pool = append(t.pool, x)
			t.leg = append(t.leg, unused)
		}
	}
	gaps := make([]int64, len(n.state))
	for cell, seen := range s.effects[r].reads {
		gaps[cell] = seen.amount - n.state[cell]
	}
	// One leg needs increases as large as the gap, and the other leg decreases.
	tooWide := func(cell int32) bool {
		return max(gaps[cell], -gaps[cell]) > min(available[cell].up, -available[cell].down)
	}
	helps := func(a term) bool { return (a.amount < 0) == (gaps[a.cell] < 0) && tooWide(a.cell) }
	for i, x := range n.open {
		mayGoEarly := !s.v.Info[x] && !s.isAnchor[x] && s.in[x] <= deadline
		if i < forced || mayGoEarly && slices.ContainsFunc(s.effects[x].adds, helps) {
			for _, a := range s.effects[x].adds {
				gaps[a.cell] -= a.amount
			}
			t.early = append(t.early, x)
		}
	}
	for cell, gap := range gaps {
		if tooWide(int32(cell)) {
			return nil
		}
		t.gap[outbound] = append(t.gap[outbound], gap)
		t.gap[inbound] = append(t.gap[inbound], -gap)
	}
	return t
}

// additionsOn lists the additions that are assigned to one of the legs, by rank.
func (t *route) additionsOn(legs ...int) (ops []int32) {
	for i, x := range t.pool {
		if slices.Contains(legs, t.leg[i]) {
			ops = append(ops, x)
		}
	}
	return ops
}

// solve runs the tabu search, and reports whether it closed all gaps within the limit work. Each step picks a
// random gap that is not zero. It then makes the best move of an addition to that cell, onto or off that leg.
func (t *route) solve(work int64, random *rand.Rand) bool {
	frozenUntil := make([]int, len(t.pool)) // by index in pool: the step before which the addition must not be moved
	var open [][2]int                       // the leg and the cell of each gap that is not zero
	for step, limit := 0, t.search.work+work; t.search.work < limit && !t.search.outOfBudget(); step++ {
		open = open[:0]
		for leg, gaps := range t.gap {
			for cell, gap := range gaps {
				if gap != 0 {
					open = append(open, [2]int{leg, cell})
				}
			}
		}
		if len(open) == 0 {
			return true
		}
		gap := open[random.IntN(len(open))]
		best := -1
		bestLeg := 0
		least := math.Inf(1)
		for _, i := range t.byCell[gap[1]] {
			for to := range unused + 1 {
				if frozenUntil[i] <= step && to != t.leg[i] && (to == gap[0] || t.leg[i] == gap[0]) {
					// The random fraction breaks ties.
					cost := t.costChange(i, t.leg[i], -1) + t.costChange(i, to, 1) + random.Float64()
					if cost < least {
						best = i
						bestLeg = to
						least = cost
					}
				}
			}
		}
		t.search.work += int64(len(t.byCell[gap[1]]) + len(t.byCell))
		if best >= 0 {
			t.applyToGaps(best, -1)
			t.leg[best] = bestLeg
			frozenUntil[best] = step + tabuSteps + random.IntN(tabuSteps)
			t.applyToGaps(best, 1)
		}
	}
	return false
}

// costChange returns by how much the gaps of a leg get worse if pool[i] joins the leg (sign 1) or leaves it (sign
// -1).
func (t *route) costChange(i, leg int, sign int64) (cost float64) {
	badness := func(gap int64) float64 {
		if gap == 0 {
			return 0
		}
		return openGapCost + math.Abs(float64(gap))
	}
	if leg != unused {
		for _, a := range t.search.effects[t.pool[i]].adds {
			cost += badness(t.gap[leg][a.cell]-sign*a.amount) - badness(t.gap[leg][a.cell])
		}
	}
	return cost
}

// applyToGaps counts pool[i] in the gaps of its leg (sign 1), or takes it out of them (sign -1).
func (t *route) applyToGaps(i int, sign int64) {
	if t.leg[i] != unused {
		for _, a := range t.search.effects[t.pool[i]].adds {
			t.gap[t.leg[i]][a.cell] -= sign * a.amount
		}
	}
}
