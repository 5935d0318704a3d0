package engine

// This file has the search in call order, which is Porcupine's algorithm: the depth-first search of Wing and Gong
// ("Testing and Verifying Concurrent Objects", 1993) with the memo of Lowe ("Testing for linearizability", 2017). It
// decides one object under one interval order. callorder_strategy.go makes a strategy of it, and first_try.go runs it
// before any strategy.
//
// The search keeps the unplaced operations in a linked list, sorted by call. An operation may come next if it was
// called no later than the earliest return in the list. The search places the first such operation that is legal, and
// starts again at the head of the list. If there is none, the configuration is a dead end. The search then takes the
// last operation back, and tries the next one in its place.
//
// For example, let write(1), write(2) and a read of 1 be called in this order, and let the read start after both
// writes have returned. The search places both writes, fails at the read, takes both back, and succeeds with
// write(2), write(1), read.
//
// The memo has only the dead ends, since no configuration can recur while it is part of the current order. And two states
// are compared only if the same operations have led to both. So an easy history needs hardly more than its steps.
//
// The worst case is exponential in the number of concurrent operations. Unlike the general search, this one takes the
// first legal step without evaluating the others, and so places a pending operation as early as it can. Neither
// approach wins on every history. Of the rules in the package comment that prune the search, it has the memo and
// rule 3: a legal read is placed without branching.

import (
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// Calls is the history of one object, as the search in call order takes it.
type Calls struct {
	Ops     []int32 // the operations to order; the search sorts this list by call
	In, Out []int64 // by operation: its call and its return; a precedes b if Out[a] < In[b]
	// Pending and Read are the columns Info and Read of a history.View. Nil means false for every operation.
	Pending, Read []bool
	// Trail performs the operations, and has the initial state at depth 0.
	Trail spec.Trail
	// MaxAlike is how many dead ends with the same operations are told apart by Trail.Same alone. The states of further
	// ones are hashed.
	MaxAlike int
	// Lateness, if positive, is a guess of how long after its call a pending operation may take effect. The search then
	// tries such operations last, and leaves them out after that time, so a failure proves nothing.
	Lateness int64
	// StepWork is the work of one step, or 0 if the Trail charges the budget itself.
	StepWork int64
}

// CallOrder is a search in call order. It can begin again, and then reuses its memory. The rank of an operation is its
// index in Ops.
type CallOrder struct {
	Calls
	unplaced  algo.Ring // the ranks of the unplaced operations; its End is len(Ops)
	remaining int       // completed operations that are not placed
	cursor
	placed []placement // in order
	// readsChangeState says that a legal read has changed the state, as happens in a model that learns an unknown
	// state from reads. From then on the search also branches on reads.
	readsChangeState bool
	deadEnds         deadEnds
	visited          int64 // configurations so far
	visitedAtDeepest int64 // when the longest order was found
	steps            int64 // of the Trail so far

	// The longest order so far, for explanations.
	deepest         []int32 // the order that left the fewest completed operations
	fewestRemaining int     // the number that it left
	commonPrefix    int     // placed and deepest agree up to this length, so only the rest needs copying

	finalResult *Result // set by release; nil while the search can go on
}

// cursor is the current configuration, and how far the search has come in trying the operations that may follow it.
type cursor struct {
	placedHash uint64 // the sum of a pseudo-random number for each placed operation
	deadline   int64  // the earliest return among the unplaced operations before nextRank
	memoHash   uint32 // under which the configuration goes into the memo, if it proves to be a dead end
	depth      int32  // of its state in the Trail
	rankLimit  int32  // one more than the highest rank that is placed
	nextRank   int32  // the rank to try next; -1 before the search has begun
	// hasTriedCompleted says that, under Lateness, only the pending candidates are left to try.
	hasTriedCompleted bool
}

// placement is a placed operation, with the cursor to restore when the operation is taken back.
type placement struct {
	cursor
	rank        int32
	isForced    bool // it was placed without branching, so no alternative is to be tried
	isUnchanged bool // it left the state as it was
}

// Begin makes s a new search of c.
func (s *CallOrder) Begin(c Calls) {
	order.SortBy(c.Ops, c.In)
	*s = CallOrder{
		Calls: c, unplaced: s.unplaced, deadEnds: s.deadEnds, cursor: cursor{nextRank: -1},
		placed: slices.Grow(s.placed[:0], len(c.Ops)), deepest: s.deepest[:0],
	}
	s.unplaced.Fill(len(c.Ops))
	s.deadEnds.clear()
	s.remaining = len(c.Ops)
	if c.Pending != nil {
		s.remaining -= algo.Count(c.Ops, func(x int32) bool { return c.Pending[x] })
	}
	s.fewestRemaining = s.remaining + 1 // so that even the empty order is recorded
}

// isSet reports whether column, which may be nil, is true for operation x.
func isSet(column []bool, x int32) bool { return column != nil && column[x] }

// isSlowerThan reports whether the search has visited more than statesPerOp configurations for each operation of its
// longest order.
func (s *CallOrder) isSlowerThan(statesPerOp int64) bool {
	const headStart = 50 // operations; without it, a little backtracking at the start would count as slow
	return s.visited > statesPerOp*int64(headStart+max(len(s.deepest), len(s.placed)))
}

// retreat returns how far the search has had to go back from the end of its longest order.
func (s *CallOrder) retreat() int { return len(s.deepest) - s.commonPrefix }

// isSteady reports whether the search moves at a pace at which it soon ends, be it forward or back. To prove a
// violation, it must go back to the start, and visits every configuration on the way.
func (s *CallOrder) isSteady() bool {
	const statesPerOp, statesPerOpOfRetreat = 16, 256
	return !s.isSlowerThan(statesPerOp) ||
		s.visited <= statesPerOp*int64(len(s.deepest))+statesPerOpOfRetreat*int64(s.retreat())
}

// longRetreat is the number of operations beyond which a retreat is unlikely to be for a wrong choice, which shows soon.
const longRetreat = 100

// run starts or continues the search, until it has a verdict, the budget runs out, or pause returns true. A pause is
// reported as running out of states.
func (s *CallOrder) run(b budget.Budget, pause func() bool) (_ spec.Kind, ranOut string) {
	if s.nextRank < 0 {
		s.enterConfiguration()
	}
	const workPerTry = 2 // the step may be cached, and then reaches no model
	// Unless it takes turns, the search asks the budget only now and then, since that costs as much as a cheap step.
	const stepsPerQuestion = 16
	charged := s.steps
	takesTurns := b.TakesTurns()
	// It always asks first, since an interrupted step has cost the search a candidate, after which it must not go on.
	for isFirst := true; s.remaining > 0; isFirst = false {
		asksBudget := isFirst || takesTurns || s.steps >= charged+stepsPerQuestion
		if asksBudget {
			b.Charge((s.steps - charged) * (workPerTry + s.StepWork))
			charged = s.steps
		}
		// After a long retreat at a steady pace, a violation is about to be proved, which other searches would only delay.
		if takesTurns && (s.retreat() < longRetreat || !s.isSteady()) {
			b.Advance(len(s.placed), len(s.Ops))
			b.Pause()
		}
		switch {
		case asksBudget && b.Stopped():
			return spec.Unknown, b.Why(0)
		case b.States > 0 && s.visited >= b.States || pause():
			return spec.Unknown, budget.States
		case s.deadEnds.full():
			return spec.Unknown, budget.Memory
		}
		if !s.placeNext() {
			s.deadEnds.add(s.memoHash, s.Trail.Keep(s.depth), s.key())
		} else if s.enterConfiguration() {
			continue
		}
		if !s.backtrack() {
			return spec.Violation, ""
		}
	}
	return spec.Consistent, ""
}

// nextCandidate returns the next operation that hard order allows to be placed, and moves the cursor past it. It
// returns -1 if there is none. Unless the caller places the operation, it must lower the deadline to its return.
func (s *CallOrder) nextCandidate() (x, rank int32) {
	rank = s.nextRank
	if int(rank) == len(s.Ops) || s.In[s.Ops[rank]] > s.deadline {
		return -1, -1
	}
	s.nextRank = s.unplaced.Next(rank)
	return s.Ops[rank], rank
}

// placeNext places the next legal candidate, and reports whether there is one.
func (s *CallOrder) placeNext() bool {
	for x, rank := s.nextCandidate(); x >= 0; x, rank = s.nextCandidate() {
		s.deadline = min(s.deadline, s.Out[x])
		if isSet(s.Read, x) && !s.readsChangeState {
			continue // placeReads has found it illegal in this state
		}
		if s.Lateness > 0 && s.Pending[x] != s.hasTriedCompleted {
			continue
		}
		s.steps++
		if isLegal, isUnchanged := s.Trail.Step(s.depth, x); isLegal {
			s.place(placement{rank: rank, isUnchanged: isUnchanged})
			s.depth++
			return true
		}
	}
	if s.Lateness == 0 || s.hasTriedCompleted {
		return false
	}
	s.rewindCursor()
	s.hasTriedCompleted = true
	return s.placeNext()
}

// enterConfiguration places the reads that are legal, and reports false if that gives a known dead end.
func (s *CallOrder) enterConfiguration() bool {
	if s.Read != nil {
		s.rewindCursor()
		s.placeReads()
	}
	if s.Lateness > 0 && s.rankLimit > 0 {
		s.leaveOutCallsBefore(s.In[s.Ops[s.rankLimit-1]] - s.Lateness)
	}
	s.rewindCursor()
	s.memoHash = uint32(s.placedHash >> 32)
	isDead, alike := false, 0
	if s.MaxAlike > 0 {
		isDead, alike = s.findDeadEnd()
	}
	if !isDead && alike >= s.MaxAlike {
		s.memoHash += uint32(algo.Scramble(s.Trail.Hash(s.depth)) >> 32)
		isDead, _ = s.findDeadEnd()
	}
	if !isDead {
		s.visited++
	}
	return !isDead
}

// leaveOutCallsBefore takes the pending operations that were called before a time out of the list.
func (s *CallOrder) leaveOutCallsBefore(time int64) {
	for rank := s.unplaced.First(); rank < s.rankLimit && s.In[s.Ops[rank]] < time; rank = s.unplaced.Next(rank) {
		if isSet(s.Pending, s.Ops[rank]) {
			s.place(placement{rank: rank, isForced: true, isUnchanged: true})
		}
	}
}

// findDeadEnd looks for the current configuration among the dead ends with its memoHash. alike counts those that differ
// only in their state.
func (s *CallOrder) findDeadEnd() (isFound bool, alike int) {
	var key []int32
	for kept, other := range s.deadEnds.withHash(s.memoHash) {
		if key == nil {
			key = s.key()
		}
		if !slices.Equal(key, other) {
			continue
		}
		if s.Trail.Same(s.depth, kept) {
			return true, alike
		}
		alike++
	}
	return false, alike
}

// key returns the set of placed operations, in a buffer that the next call reuses. They are all ranks below rankLimit,
// except those that are still in the list. These are few, so the key stays short however long the history is.
func (s *CallOrder) key() []int32 {
	key := append(s.deadEnds.scratch[:0], s.rankLimit)
	for rank := s.unplaced.First(); rank < s.rankLimit; rank = s.unplaced.Next(rank) {
		key = append(key, rank)
	}
	s.deadEnds.scratch = key
	return key
}

// rewindCursor moves the cursor to the first unplaced operation.
func (s *CallOrder) rewindCursor() {
	s.nextRank = s.unplaced.First()
	s.deadline = order.OutNever
	s.hasTriedCompleted = false
}

// placeReads places every candidate that is a legal read and leaves the state unchanged.
func (s *CallOrder) placeReads() {
	for x, rank := s.nextCandidate(); x >= 0; x, rank = s.nextCandidate() {
		if s.Read[x] {
			s.steps++
			isLegal, isUnchanged := s.Trail.Step(s.depth, x)
			if isLegal && isUnchanged {
				s.place(placement{rank: rank, isForced: true, isUnchanged: true})
				continue
			}
			s.readsChangeState = s.readsChangeState || isLegal
		}
		s.deadline = min(s.deadline, s.Out[x])
	}
}

// place moves an operation from the list to the order. Its own links stay, so that backtrack can put it back.
func (s *CallOrder) place(p placement) {
	p.cursor = s.cursor
	s.placed = append(s.placed, p)
	s.unplaced.Remove(p.rank)
	s.placedHash += algo.Scramble(uint64(p.rank))
	s.rankLimit = max(s.rankLimit, p.rank+1)
	if !isSet(s.Pending, s.Ops[p.rank]) {
		s.remaining--
	}
}

// backtrack takes back the last operation that was a choice, with the reads after it. It reports false if there is
// none, which ends the search.
func (s *CallOrder) backtrack() bool {
	s.recordIfDeepest()
	for len(s.placed) > 0 {
		last := &s.placed[len(s.placed)-1]
		s.placed = s.placed[:len(s.placed)-1]
		s.unplaced.Restore(last.rank)
		if !isSet(s.Pending, s.Ops[last.rank]) {
			s.remaining++
		}
		s.cursor = last.cursor
		s.commonPrefix = min(s.commonPrefix, len(s.placed))
		if !last.isForced {
			return true
		}
	}
	return false
}

// recordIfDeepest copies the order if it has more completed operations than any order before it.
func (s *CallOrder) recordIfDeepest() {
	if s.remaining < s.fewestRemaining {
		s.deepest = s.appendOrder(slices.Grow(s.deepest[:s.commonPrefix], len(s.Ops)-s.commonPrefix), s.commonPrefix)
		s.commonPrefix = len(s.placed)
		s.fewestRemaining = s.remaining
		s.visitedAtDeepest = s.visited
	}
}

// appendOrder appends the placed operations, from this index on. A pending one that changed nothing is given as
// needless.
func (s *CallOrder) appendOrder(ops []int32, from int) []int32 {
	for i := from; i < len(s.placed); i++ {
		x := s.Ops[s.placed[i].rank]
		if s.placed[i].isUnchanged && isSet(s.Pending, x) {
			x = needless
		}
		ops = append(ops, x)
	}
	return ops
}

// needless stands in an order for an operation that can be left out.
const needless = -1

func withoutNeedless(ops []int32) []int32 {
	return slices.DeleteFunc(ops, func(x int32) bool { return x == needless })
}

// release frees the memory of a search that will not go on, and keeps only its result. Dropping the pointer would not
// be enough, because the search may still be reachable from a context: a first try, which starts this search before any
// Task is made, hands it over in one.
func (s *CallOrder) release(res Result) {
	res.Deepest = slices.Clone(res.Deepest) // an explanation renumbers the caller's copy in place
	*s = CallOrder{finalResult: &res}
}

// result returns what run has found. ranOut names the limit that stopped it, if any.
func (s *CallOrder) result(kind spec.Kind, ranOut string) Result {
	if kind == spec.Consistent {
		witness := s.appendOrder(make([]int32, 0, len(s.placed)), 0)
		return Result{Kind: kind, States: s.visited, Witness: withoutNeedless(witness)}
	}
	s.recordIfDeepest()
	return Result{
		Kind:     kind,
		Budget:   ranOut,
		States:   s.visited,
		Deepest:  withoutNeedless(append([]int32{}, s.deepest...)),
		Hopeless: -1, // this search does not single out a read that no write explains
	}
}
