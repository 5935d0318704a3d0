package sums

// This file enumerates the sets of additions that lead from the current numbers to those that a read saw.
// search.go calls start and then each, for one read at a time. A set must include every operation that precedes
// the read, or that precedes one of the set's members.
//
// The gap of a cell is the value read minus the cell's value with the set so far. While a gap is not zero, the set
// needs at least one more undecided addition to that cell. The enumeration takes each of these in turn and goes on
// recursively. Afterwards it excludes that addition, so that no set is found twice. For example, with a gap of 5
// and the additions 1, 2 and 4, it tries 1+2+4, finds 1+4, and then sees that 2 and 4 cannot give 5 without the 1.
//
// These sets are left out, which loses no linearization:
//
//   - Those that extend a set that already fits. The surplus can follow the read instead.
//   - Those with v but not u, where both add the same, u has no unplaced predecessor, and whatever follows v also
//     follows u. In a linearization the two can be swapped.
//   - Those that cannot close a gap. That is seen from the least and the most that the undecided additions can
//     add, or from a table of the sums that the last few of them can reach. The table grows with the work done,
//     which amounts to meeting in the middle (Horowitz and Sahni, 1974): k different amounts cost about 2^(k/2)
//     steps, and small amounts no more steps than they have sums.

import (
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/solver/internal/turn"
	"pinyon/internal/algo"
)

// limits bound one enumeration.
type limits struct {
	cost int   // of a set: the sum of subsets.cost over its members
	work int64 // of the whole enumeration
}

// limitsHit is a set of reasons why an enumeration is incomplete. It is 0 if all sets were found.
type limitsHit uint8

const (
	hitCost limitsHit = 1 << iota
	hitWork
	hitEnough // the caller stopped it
)

// status says what has been decided about an operation of the pool.
type status uint8

const (
	free     status = iota // undecided
	taken                  // in the set
	excluded               // not in the set
)

// column is the state of one cell during an enumeration.
type column struct {
	gap       int64    // what is still to be added
	low, high int64    // the least and the most that the free additions can add
	free      int      // the number of free additions to the cell
	largest   int64    // the greatest magnitude among addends
	addends   []addend // the additions to the cell that were free at the start, by rank

	// sums lists the sums of all subsets of the last covered addends. fewest gives, for each such sum, the length
	// of the shortest suffix of addends that has a subset with this sum.
	sums   []int64
	fewest map[int64]int32
	// visits counts the calls of tabulate since the table last grew.
	covered, visits int
}

// addend is an operation with the amount that it adds to one cell.
type addend struct {
	op     int32
	amount int64
}

// subsets is the state of an enumeration. One value is used for all enumerations of a search.
type subsets struct {
	*problem
	stop    func() bool // reports whether the budget has run out
	pool    []int32     // the operations from which sets are drawn, by rank
	read    int32       // the anchor that is to follow the set
	reads   []term      // the values that it read
	columns []column    // by cell
	status  []status    // by operation
	trail   []int32     // the operations that were decided since start, in order, for undo
	progress

	limits limits // its work is converted into a limit on problem.work
	hit    limitsHit
	yield  func() bool // is called for each set, and returns false to stop
	bytes  int64       // the memory of the tables of sums
}

// progress is a point of the enumeration to which undo can return.
type progress struct {
	settled   int // the length of the trail
	forced    int // pool[:forced] is taken, because it precedes the read or a member of the set
	costSoFar int // the cost of the operations taken
}

const (
	pendingCost    = 4       // of a pending addition; a completed one costs 1
	oldPendingCost = 6       // of an old one; see problem.oldAfter
	fewSums        = 128     // the size from which a table of sums is large; see closeGap
	maxSums        = 1 << 21 // the size at which a table stops growing
	sumBytes       = 48      // the approximate memory of one sum in a table
)

// cost says how unlikely it is that x takes effect just before the read. Cheap sets are tried first.
func (e *subsets) cost(x int32) int {
	switch {
	case !e.v.Info[x]:
		return min(1, len(e.effects[x].adds))
	case int(e.position[e.read]-e.position[x]) < e.oldAfter:
		return pendingCost
	}
	return oldPendingCost
}

// start prepares the enumeration of the subsets of pool that lead from the numbers in state to what r read.
// forbidden marks, by operation, those that no set may have; it may be nil. start takes the predecessors of r, and
// reports false if one of them is forbidden.
func (e *subsets) start(state []int64, pool []int32, r int32, forbidden []bool) bool {
	e.budget.Check()
	e.pool = pool
	e.read = r
	e.reads = e.effects[r].reads
	e.trail = e.trail[:0]
	e.progress = progress{}
	e.bytes = 0
	for _, t := range e.reads {
		e.columns[t.cell].gap = t.amount - state[t.cell]
	}
	for _, x := range pool {
		e.status[x] = free
		if x == r || forbidden != nil && forbidden[x] {
			e.status[x] = excluded
		}
	}
	// Here and below, a cheap look at an operation counts as a fraction of a unit of work.
	e.work += int64(len(pool)/8 + len(e.reads))
	return e.takeBefore(r)
}

// each calls yield for each set, until yield returns false or a limit is hit. During the call, taken lists the
// set.
func (e *subsets) each(l limits, yield func() bool) limitsHit {
	e.limits = l
	e.hit = 0
	e.yield = yield
	if e.tooCostly() {
		return hitCost
	}
	// start has changed the columns by taking operations. Only the gaps are valid; the rest is computed here.
	for i := range e.columns {
		c := &e.columns[i]
		*c = column{gap: c.gap, addends: c.addends[:0]}
	}
	for _, x := range e.pool {
		if e.status[x] == free {
			e.account(x, 1)
			for _, t := range e.effects[x].adds {
				c := &e.columns[t.cell]
				c.addends = append(c.addends, addend{op: x, amount: t.amount})
				c.largest = max(c.largest, t.amount, -t.amount)
			}
		}
	}
	e.work += int64(len(e.pool))
	e.limits.work += e.work
	e.walk()
	return e.hit
}

// eachUnconstrained is like each, for the first read of a history with unknown initial numbers. Any set fits that
// read. A pending addition before it would leave no trace, so none is taken.
func (e *subsets) eachUnconstrained(l limits, yield func() bool) limitsHit {
	e.limits = l
	e.hit = 0
	e.yield = yield
	e.limits.work += e.work
	e.extend(e.pool)
	return e.hit
}

// extend yields the current set, and then each set that adds some completed additions of rest to it.
func (e *subsets) extend(rest []int32) {
	switch {
	case e.costSoFar > e.limits.cost:
		e.hit |= hitCost
		return
	case !e.yield():
		e.hit |= hitEnough
	}
	turn.AfterScan(&e.budget, len(rest))
	start := e.progress
	for i, x := range rest {
		if e.status[x] != free || e.v.Info[x] || len(e.effects[x].adds) == 0 {
			continue
		}
		if e.halted() {
			break
		}
		before := e.progress
		if e.take(x) {
			e.extend(rest[i+1:])
		}
		e.undo(before)
		e.setStatus(x, excluded)
	}
	e.undo(start)
}

// taken lists the current set by rank.
func (e *subsets) taken() []int32 {
	return algo.Filter(e.pool, func(x int32) bool { return e.status[x] == taken })
}

// account adds x to the free additions of its cells (sign 1), or removes it from them (sign -1). If x is taken, it
// also adjusts the gaps.
func (e *subsets) account(x int32, sign int64) {
	for _, t := range e.effects[x].adds {
		c := &e.columns[t.cell]
		c.low = c.low + sign*min(t.amount, 0)
		c.high = c.high + sign*max(t.amount, 0)
		c.free = c.free + int(sign)
		if e.status[x] == taken {
			c.gap += sign * t.amount
		}
	}
}

// setStatus decides the free operation x.
func (e *subsets) setStatus(x int32, to status) {
	e.status[x] = to
	e.trail = append(e.trail, x)
	e.account(x, -1)
	e.settled++
	e.work++
}

// undo makes all operations free again that were decided after the point to.
func (e *subsets) undo(to progress) {
	for _, x := range e.trail[to.settled:] {
		e.account(x, 1)
		e.status[x] = free
	}
	e.trail = e.trail[:to.settled]
	e.progress = to
}

// take adds x and its predecessors to the set. It reports false if one of them is excluded; the caller must then
// undo.
func (e *subsets) take(x int32) bool {
	if e.status[x] != free {
		return e.status[x] == taken
	}
	e.setStatus(x, taken)
	e.costSoFar += e.cost(x)
	return e.takeBefore(x)
}

// takeBefore adds the predecessors of x to the set, and reports false if one of them is excluded.
func (e *subsets) takeBefore(x int32) bool {
	// The pool is sorted by return, so the predecessors in the interval order are a prefix of it.
	for e.forced < len(e.pool) && e.out[e.pool[e.forced]] < e.in[x] {
		e.forced++
		if !e.take(e.pool[e.forced-1]) {
			return false
		}
	}
	if len(e.otherOrder) == 0 {
		return true
	}
	e.work += int64(len(e.pool)-e.forced) / 4
	// One call of take can come here for every operation of the pool, which takes seconds in a long history.
	e.charge()
	e.budget.Pause()
	e.budget.Check()
	for _, y := range e.pool[e.forced:] {
		precedes := func(s order.Source) bool { return s.Precedes(y, x) }
		if y != x && !e.v.Info[y] && slices.ContainsFunc(e.otherOrder, precedes) && !e.take(y) {
			return false
		}
	}
	return true
}

// tooCostly reports whether closing all gaps must exceed the limit on the cost. One more addition costs at least
// 1, and closes at most maxCellsPerOp gaps.
func (e *subsets) tooCostly() bool {
	openGaps := algo.Count(e.reads, func(t term) bool { return e.columns[t.cell].gap != 0 })
	return openGaps > (e.limits.cost-e.costSoFar)*e.maxCellsPerOp
}

// halted reports whether the whole enumeration must end. Hitting the limit on the cost ends only one branch.
func (e *subsets) halted() bool {
	if e.work > e.limits.work || e.stop() {
		e.hit |= hitWork
	}
	return e.hit&^hitCost != 0
}

// walk yields the current set if it closes all gaps. Otherwise it extends the set, for the cell with a gap that
// has the fewest free additions.
func (e *subsets) walk() {
	e.assertColumnsMatchStatus()
	var next *column
	for _, t := range e.reads {
		switch c := &e.columns[t.cell]; {
		case c.gap == 0:
		case !c.gapInRange():
			return
		case next == nil || c.free < next.free:
			next = c
		}
	}
	switch {
	case e.tooCostly() || next != nil && max(next.gap, -next.gap)/next.largest > int64(e.limits.cost-e.costSoFar):
		e.hit |= hitCost
	case next != nil:
		e.closeGap(next)
	case !e.yield():
		e.hit |= hitEnough
	}
}

// gapInRange reports whether the gap lies between the least and the most that the free additions can add.
func (c *column) gapInRange() bool { return c.low <= c.gap && c.gap <= c.high }

// closeGap tries each free addition to the cell of c, whose gap is not zero.
func (e *subsets) closeGap(c *column) {
	if e.halted() {
		return
	}
	e.tabulate(c)
	turn.AfterScan(&e.budget, len(c.addends)/8) // the loop skips most of them
	start := e.progress
	skipped := false
	for i, a := range c.addends {
		if e.status[a.op] != free {
			continue
		}
		// The table of sums is about the addends from i on, so it applies only if no earlier one is still free.
		if e.hit&^hitCost != 0 || !c.gapInRange() || !skipped && !c.reachable(len(c.addends)-i) {
			break
		}
		// Some addend must have the sign of the gap, so it is enough to branch on these. But a large table of sums
		// saves more, and it needs the addends to be decided in order.
		if (a.amount < 0) != (c.gap < 0) && len(c.sums) < fewSums {
			skipped = true
			continue
		}
		before := e.progress
		ok := e.take(a.op)
		// True if taking the addition took no predecessor with it.
		waitsForNothing := ok && e.settled == before.settled+1
		if ok {
			e.walk()
		}
		e.undo(before)
		e.setStatus(a.op, excluded)
		if waitsForNothing {
			e.excludeEquals(a, c.addends[i+1:])
		}
	}
	e.undo(start)
}

// excludeEquals is called once u has been tried and excluded. It excludes those of the later additions that add
// the same as u, because any set with one of them has been found with u in its place. Under otherOrder a completed
// addition may have successors that u lacks, so then only pending ones are excluded.
func (e *subsets) excludeEquals(u addend, later []addend) {
	e.work += int64(len(later) / 16)
	for _, v := range later {
		if v.amount == u.amount && e.status[v.op] == free && e.effects[v.op].class == e.effects[u.op].class &&
			(len(e.otherOrder) == 0 || e.v.Info[v.op]) {
			e.setStatus(v.op, excluded)
		}
	}
}

// reachable reports false if the table shows that no subset of the last k addends closes the gap.
func (c *column) reachable(k int) bool {
	if k > c.covered {
		return true
	}
	fewest, ok := c.fewest[c.gap]
	isReachable := ok && int(fewest) <= k
	if !isReachable {
		c.assertUnreachable(k)
	}
	return isReachable
}

// tabulate extends the table of sums of c by one more addend, once the visits to c have cost as much as that does.
func (e *subsets) tabulate(c *column) {
	c.visits++
	if c.visits <= len(c.sums) || c.covered == len(c.addends) || len(c.sums) >= maxSums {
		return
	}
	if c.sums == nil {
		c.sums = []int64{0}
		c.fewest = map[int64]int32{0: 0}
	}
	c.covered = c.covered + 1
	c.visits = 0
	e.work += int64(len(c.sums))
	for _, sum := range c.sums {
		sum += c.addends[len(c.addends)-c.covered].amount
		if _, ok := c.fewest[sum]; !ok {
			c.sums = append(c.sums, sum)
			c.fewest[sum] = int32(c.covered)
			e.bytes += sumBytes
		}
	}
}
