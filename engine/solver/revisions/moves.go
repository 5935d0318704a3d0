package revisions

// This file lists the moves that the search (search.go) can make from a node, and says why a move
// is illegal in the current state. Illegal moves are listed too, since a dead end must give a
// reason for every move that some other state would allow.

import (
	"cmp"
	"slices"
	"sort"

	"pinyon/engine/solver/internal/turn"
	"pinyon/internal/algo"
)

// pendingClass holds the pending operations that have the same description. They differ only in how
// early they can run, so the cases of the first cover those of the others.
type pendingClass struct {
	// ops are sorted by the least revision from which they can start.
	ops []int32
	// counterKey is an extra key in search.keyStates, whose version counts the operations that are
	// used. In this way a dead end can depend on that number as on any key.
	counterKey int32
}

// move is one case of one operation.
type move struct {
	*opCase
	// op is none if all ready operations of the class are used.
	op int32
	// class is nil for a completed operation.
	class *pendingClass
	// illegal says why the move is illegal in the current state. It is nil if the move is legal.
	illegal *deadEnd
	// rank estimates how promising the move is. sortMoves puts the lowest first.
	rank rank
}

// formClasses groups the pending operations among ops, which are sorted by least revision, into
// classes.
func (s *search) formClasses(ops []int32) {
	index := map[string]int32{}
	for _, x := range ops {
		o := &s.store.ops[x]
		if !s.store.Rules.View.Info[x] || len(o.cases) == 0 {
			continue
		}
		// classKey is the description of a pending operation, as a text.
		i, isNew := algo.Number(index, o.classKey)
		if isNew {
			s.classes = append(s.classes, pendingClass{counterKey: int32(len(s.keyStates))})
			s.keyStates = append(s.keyStates, keyState{})
		}
		s.classes[i].ops = append(s.classes[i].ops, x)
	}
}

// pendingMovesNear lists a move, without an operation yet, for each case of a class that can start
// near a revision. The lists are cached for blocks of 128 revisions, so that a node need not look
// at all classes.
func (s *search) pendingMovesNear(revision int64) []move {
	const block = 128
	from := revision - revision%block
	moves, ok := s.pendingMoveCache[from]
	if ok {
		return moves
	}
	for i := range s.classes {
		cases := s.store.ops[s.classes[i].ops[0]].cases
		for j := range cases {
			if w := &cases[j]; w.lo < from+block && w.hi >= from {
				moves = append(moves, move{opCase: w, class: &s.classes[i]})
			}
		}
	}
	turn.AfterScan(&s.store.Budget, len(s.classes))
	s.pendingMoveCache[from] = moves
	s.bytes += 64 * int64(len(moves)) // about the size of a move
	return moves
}

// moves lists the moves that the position of n allows in some state, the most promising first.
func (s *search) moves(n node) (moves []move) {
	for _, x := range n.open {
		if !s.frontier.Ready(x) {
			continue
		}
		for i := range s.store.ops[x].cases {
			if w := &s.store.ops[x].cases[i]; s.positionAllows(n, w, x) {
				moves = append(moves, move{opCase: w, op: x, illegal: s.whyIllegal(w, x)})
			}
		}
	}
	for _, m := range s.pendingMovesNear(n.revision) {
		if !s.positionAllows(n, m.opCase, none) {
			continue
		}
		if ops := s.readyOps(m.class, n.revision, 1); len(ops) > 0 {
			m.op = ops[0]
			m.illegal = s.whyIllegal(m.opCase, none)
		} else if used := s.keyStates[m.class.counterKey][version]; used > 0 {
			// The class is used up. The move stays illegal in every state that has used at least as
			// many: where the counter is outside the range that ends at used-1.
			m.op = none
			m.illegal = &deadEnd{conditions: []condition{{
				key:     m.class.counterKey,
				field:   version,
				hi:      used - 1,
				lo:      -infinity,
				outside: true,
				by:      none,
			}}}
		} else {
			continue
		}
		moves = append(moves, m)
	}
	s.sortMoves(moves, n.revision)
	return moves
}

// positionAllows reports whether x can take the case w at the position of n, whatever the state.
// The case must not carry the revision beyond the last at which an unplaced completed operation can
// start, nor write a key that is observed to stay the same. x is none for a pending operation.
func (s *search) positionAllows(n node, w *opCase, x int32) bool {
	s.work++
	s.chargeWork()
	if !w.canStartFrom(n.revision) {
		return false
	}
	to := n.revision + w.adds
	passed := func(y int32) bool {
		s.work++
		_, hi, _ := s.store.ops[y].bounds()
		return hi < to && y != x
	}
	if slices.ContainsFunc(n.open, passed) {
		return false
	}
	for i := n.next; i < len(s.completed) && s.leastRevision[s.completed[i]] < to; i++ {
		if passed(s.completed[i]) {
			return false
		}
	}
	return !slices.ContainsFunc(w.writes, func(wr write) bool {
		ahead := s.store.keys[wr.key].observationsFrom(to)
		return len(ahead) > 0 && ahead[0].from < to && !wr.isExpiry()
	})
}

// readyOps returns the unused operations of a class that may run at a revision, the newest first,
// and no more than most.
func (s *search) readyOps(class *pendingClass, revision int64, most int) (ops []int32) {
	// The first i operations can start by this revision. If as many are used, none is left.
	i := sort.Search(len(class.ops), func(i int) bool { return s.leastRevision[class.ops[i]] > revision })
	if int64(i) == s.keyStates[class.counterKey][version] {
		return nil
	}
	for i--; i >= 0 && len(ops) < most; i-- {
		s.work++
		// Dropped means that a successor of x is placed. Order that leads out of a pending
		// operation is ignored, so x may still run.
		if x := class.ops[i]; !s.used[x] && (s.frontier.Ready(x) || s.frontier.Dropped(x)) {
			ops = append(ops, x)
		}
	}
	return ops
}

// movesByOperation replaces the legal move of each class by a move for each of its ready
// operations, as the model may tell these apart. Of those it keeps the newest, as many as the width
// allows. It sets truncated if it leaves any out, since a failure of the search then proves nothing.
// n.pendingAtRevision counts the pending operations placed since the revision last grew.
func (s *search) movesByOperation(n node, moves []move) (all []move) {
	var pending []move
	for _, m := range moves {
		if m.class == nil || m.illegal != nil {
			all = append(all, m)
			continue
		}
		// Pending moves that keep the revision get only a sixth of the width. Their orders
		// multiply, and rarely matter.
		if m.adds == 0 && n.pendingAtRevision >= s.width/6 {
			s.truncated = true
			continue
		}
		for _, m.op = range s.readyOps(m.class, n.revision, s.width+1) {
			pending = append(pending, m)
		}
	}
	slices.SortStableFunc(pending, func(a, b move) int {
		return cmp.Compare(s.leastRevision[b.op], s.leastRevision[a.op])
	})
	if len(pending) > s.width {
		pending = pending[:s.width]
		s.truncated = true
	}
	return append(all, pending...)
}

// whyIllegal returns the conditions under which x cannot take the case w, if the current state does
// not allow it. Otherwise it returns nil.
func (s *search) whyIllegal(w *opCase, x int32) *deadEnd {
	var end deadEnd
	fails := func(cond condition) bool { return !cond.holds(&s.keyStates[cond.key]) }
	isMiscounted := func(c keyCount) bool { return !c.allows(s.countExisting(c)) }
	if i := slices.IndexFunc(w.conditions, fails); i >= 0 {
		end.conditions = []condition{w.conditions[i].negated()}
	} else if i := slices.IndexFunc(w.counts, isMiscounted); i >= 0 {
		// Too many keys are absent (0), or too many exist (1). The count stays wrong while those
		// keys stay so.
		c := w.counts[i]
		excess := int64(algo.OneIf(s.countExisting(c) > c.n))
		for _, k := range c.keys {
			if s.keyStates[k][exists] == excess {
				end.conditions = append(end.conditions, fieldEquals(k, exists, excess, x))
			}
		}
	} else {
		return nil
	}
	end.involve(x)
	return new(end)
}

func (s *search) countExisting(c keyCount) (n int64) {
	for _, k := range c.keys {
		n += s.keyStates[k][exists]
	}
	turn.AfterScan(&s.store.Budget, len(c.keys))
	return n
}
