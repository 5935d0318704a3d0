package engine

// This file has the search in call order, which is Porcupine's algorithm: the depth-first search of Wing and Gong
// ("Testing and Verifying Concurrent Objects", 1993) with the memo of Lowe ("Testing for linearizability", 2017). It
// decides one object under one interval order. callorder_strategy.go makes a strategy of it.
//
// The search keeps the unplaced operations in a linked list, sorted by call. An operation may come next if it was
// called no later than the earliest return in the list. The search places the first such operation that is legal, and
// starts again at the head of the list. If there is none, or the configuration is in the memo, it takes the last
// operation back and tries the next one in its place.
//
// For example, let write(1), write(2) and a read of 1 be called in this order, and let the read start after both
// writes have returned. The search places both writes, fails at the read, takes both back, and succeeds with
// write(2), write(1), read.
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
	In, Out []int64 // by operation: its call and its return; a precedes b if Out[a] < In[b]
	Initial int32   // the state before any operation
	// Step performs an operation, as in a spec.Machine. Equal states need equal numbers only if the same set of
	// operations has led to them, because the memo compares no others.
	Step func(state, op int32) (next int32, ok bool)

	// The columns Info, Read and Idle of a history.View. Nil means false for every operation.
	pending, read, idle []bool
	// stepWork is the work of one call of Step, or 0 if Step charges the budget itself.
	stepWork int64
}

// pauseIfSlowerThan returns a pause condition for run. It holds once the search has visited more than statesPerOp
// configurations for each operation of its longest order.
func pauseIfSlowerThan(statesPerOp int64) func(*callOrderSearch) bool {
	const headStart = 50 // operations; without it, a little backtracking at the start would pause the search
	return func(s *callOrderSearch) bool {
		return s.memo.count > statesPerOp*int64(headStart+max(len(s.deepestTrail), len(s.trail)))
	}
}

// callOrderSearch is the state of a search in call order. The rank of an operation is its index in the order of calls.
type callOrderSearch struct {
	Calls
	byRank    []int32   // the operations, except the idle ones
	unplaced  algo.Ring // the ranks of the unplaced operations; its End is len(byRank)
	remaining int       // completed operations that are not placed
	cursor
	trail []placement // the placed operations, in order
	// readsChangeState says that a legal read has changed the state, as happens in a model that learns an unknown
	// state from reads. From then on the search also branches on reads.
	readsChangeState bool
	memo             callOrderMemo // the configurations visited; memo.count is their number
	steps            int64         // calls of Step so far

	// The longest order so far, for explanations.
	deepestTrail    []placement // the trail that left the fewest completed operations
	deepestState    int32       // the state after deepestTrail
	fewestRemaining int         // the number that it left
	commonPrefix    int         // trail and deepestTrail agree up to this length, so only the rest needs copying

	finalResult *Result // set by release; nil while the search can go on
}

// cursor is the current state, and how far the search has come in trying the operations that may follow it.
type cursor struct {
	state     int32
	rankLimit int32 // one more than the highest rank that is placed
	nextRank  int32 // the rank to try next; -1 before the search has begun
	deadline  int64 // the earliest return among the unplaced operations before nextRank
}

// placement is a placed operation, with the cursor to restore when the operation is taken back.
type placement struct {
	cursor
	rank   int32
	forced bool // it is a read that was placed without branching, so no alternative is to be tried
}

func newCallOrderSearch(c Calls) *callOrderSearch {
	s := &callOrderSearch{Calls: c, byRank: make([]int32, 0, len(c.In))}
	for x := range int32(len(c.In)) {
		if !isSet(c.idle, x) {
			s.byRank = append(s.byRank, x)
		}
		if !isSet(c.pending, x) {
			s.remaining++
		}
	}
	order.SortBy(s.byRank, c.In)
	s.unplaced = algo.NewRing(len(s.byRank), nil)
	for rank := range s.unplaced.End {
		s.unplaced.Append(rank)
	}
	// A history may have thousands of short keys, whose searches would spend much of their time growing these slices.
	const maxPresized = 256
	presized := min(len(s.byRank)+1, maxPresized)
	s.trail = make([]placement, 0, presized)
	s.memo.reserve(presized)
	s.fewestRemaining = s.remaining + 1 // so that even the empty trail is recorded
	s.state = c.Initial
	s.nextRank = -1
	return s
}

// isSet reports whether column, which may be nil, is true for operation x.
func isSet(column []bool, x int32) bool { return column != nil && column[x] }

// run starts or continues the search, until it has a verdict, the budget runs out, or pause returns true. A pause is
// reported as running out of states.
func (s *callOrderSearch) run(b budget.Budget, pause func(*callOrderSearch) bool) Result {
	if s.nextRank < 0 {
		s.enterConfiguration()
	}
	const workPerTry = 2 // the step may be cached, and then reaches no model
	charged := s.steps
	for s.remaining > 0 {
		b.Charge((s.steps - charged) * (workPerTry + s.stepWork))
		charged = s.steps
		b.Advance(len(s.trail), len(s.byRank))
		b.Pause()
		switch {
		case b.Stopped():
			return s.result(spec.Unknown, b.Why(0))
		case b.States > 0 && s.memo.count >= b.States || pause(s):
			return s.result(spec.Unknown, budget.States)
		// The memo has as many entries as it can address.
		case s.memo.full():
			return s.result(spec.Unknown, budget.Memory)
		}
		if !s.advance() && !s.backtrack() {
			return s.result(spec.Violation, "")
		}
	}
	return Result{Kind: spec.Consistent, States: s.memo.count, Witness: s.linearization(s.trail, s.state)}
}

// nextCandidate returns the next operation that hard order allows to be placed, and moves the cursor past it. It
// returns -1 if there is none. Unless the caller places the operation, it must lower the deadline to its return.
func (s *callOrderSearch) nextCandidate() (x, rank int32) {
	rank = s.nextRank
	if int(rank) == len(s.byRank) || s.In[s.byRank[rank]] > s.deadline {
		return -1, -1
	}
	s.nextRank = s.unplaced.Next(rank)
	return s.byRank[rank], rank
}

// advance places the next legal candidate. It reports whether there is one, and it leads to a new configuration.
// If it leads to a known one, it stays placed, for backtrack to take back.
func (s *callOrderSearch) advance() bool {
	for x, rank := s.nextCandidate(); x >= 0; x, rank = s.nextCandidate() {
		s.deadline = min(s.deadline, s.Out[x])
		if isSet(s.read, x) && !s.readsChangeState {
			continue // placeReads has found it illegal in this state
		}
		s.steps++
		if next, ok := s.Step(s.state, x); ok {
			s.place(rank, false) // not forced: this is a choice
			s.state = next
			return s.enterConfiguration()
		}
	}
	return false
}

// enterConfiguration places the reads that are legal, and adds the resulting configuration to the memo. It reports
// whether the configuration is new.
func (s *callOrderSearch) enterConfiguration() bool {
	if s.read != nil {
		s.rewindCursor()
		s.placeReads()
	}
	s.rewindCursor()
	// The placed set is all ranks below rankLimit, except those that are still in the list. These are few, so the
	// key stays short however long the history is. memo.scratch is a buffer that saves an allocation.
	key := append(s.memo.scratch[:0], s.state, s.rankLimit)
	for rank := s.nextRank; rank < s.rankLimit; rank = s.unplaced.Next(rank) {
		key = append(key, rank)
	}
	return s.memo.insert(key)
}

// rewindCursor moves the cursor to the first unplaced operation.
func (s *callOrderSearch) rewindCursor() {
	s.nextRank = s.unplaced.First()
	s.deadline = order.OutNever
}

// placeReads places every candidate that is a legal read and leaves the state unchanged.
func (s *callOrderSearch) placeReads() {
	for x, rank := s.nextCandidate(); x >= 0; x, rank = s.nextCandidate() {
		if s.read[x] {
			s.steps++
			next, ok := s.Step(s.state, x)
			if ok && next == s.state {
				s.place(rank, true) // forced
				continue
			}
			s.readsChangeState = s.readsChangeState || ok
		}
		s.deadline = min(s.deadline, s.Out[x])
	}
}

// place moves an operation from the list to the trail. Its own links stay, so that backtrack can put it back.
func (s *callOrderSearch) place(rank int32, forced bool) {
	// roomy doubles a full slice, which leaves less garbage than append does.
	s.trail = append(roomy(s.trail), placement{cursor: s.cursor, rank: rank, forced: forced})
	s.unplaced.Remove(rank)
	s.rankLimit = max(s.rankLimit, rank+1)
	if !isSet(s.pending, s.byRank[rank]) {
		s.remaining--
	}
}

// backtrack takes back the last operation that was a choice, with the reads after it. It reports false if there is
// none, which ends the search.
func (s *callOrderSearch) backtrack() bool {
	s.recordIfDeepest()
	for len(s.trail) > 0 {
		last := s.trail[len(s.trail)-1]
		s.trail = s.trail[:len(s.trail)-1]
		s.unplaced.Restore(last.rank)
		if !isSet(s.pending, s.byRank[last.rank]) {
			s.remaining++
		}
		s.cursor = last.cursor
		s.commonPrefix = min(s.commonPrefix, len(s.trail))
		if !last.forced {
			return true
		}
	}
	return false
}

// recordIfDeepest copies the trail if it has more completed operations than any trail before it.
func (s *callOrderSearch) recordIfDeepest() {
	if s.remaining < s.fewestRemaining {
		s.deepestTrail = append(s.deepestTrail[:s.commonPrefix], s.trail[s.commonPrefix:]...)
		s.commonPrefix = len(s.trail)
		s.fewestRemaining = s.remaining
		s.deepestState = s.state
	}
}

// linearization lists the operations of a trail that ends in the given state. It leaves out the pending operations
// that changed nothing.
func (s *callOrderSearch) linearization(trail []placement, state int32) []int32 {
	ops := make([]int32, 0, len(trail))
	for _, step := range slices.Backward(trail) {
		// step.state is the state before the operation, and state the one after it.
		if x := s.byRank[step.rank]; step.state != state || !isSet(s.pending, x) {
			ops = append(ops, x)
		}
		state = step.state
	}
	slices.Reverse(ops)
	return ops
}

// release frees the memory of a search that will not go on, and keeps only its result. Dropping the pointer would not
// be enough, because the search may still be reachable from a context: FirstTry, which starts this search before any
// Task is made, hands it over in one.
func (s *callOrderSearch) release(res Result) {
	res.Deepest = slices.Clone(res.Deepest) // an explanation renumbers the caller's copy in place
	*s = callOrderSearch{finalResult: &res}
}

// result returns the Result of a search that has found no linearization. ranOut names the limit that stopped it, if any.
func (s *callOrderSearch) result(kind spec.Kind, ranOut string) Result {
	s.recordIfDeepest()
	return Result{
		Kind:     kind,
		Budget:   ranOut,
		States:   s.memo.count,
		Deepest:  s.linearization(s.deepestTrail, s.deepestState),
		Hopeless: -1, // this search does not single out a read that no write explains
	}
}
