package fifo

// This file has the moves from one configuration to the next. The package comment states them, and numbers the rules
// that leave some of them out.

import (
	"cmp"

	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// configuration says which operations are placed.
type configuration struct {
	next []int32 // by chain: the index of its first entry that is not placed
	used []int32 // by pool: how many of its operations are placed
	progress
}

// progress is the part of a configuration that has a fixed size.
type progress struct {
	latest    int64 // the greatest in of the placed operations
	head      int32 // the element that is enqueued and not yet dequeued, or none
	completed int32 // the number of completed operations that are placed
	pending   int32 // the same for pending operations
	frontLeft int32 // the number of completed operations at the front that are not placed
	lastStep  int32 // the index in Search.steps of the operation that was placed last, or none
}

// move places the next operation of a chain, or if chain is none, of a pool.
type move struct {
	chain, pool int32
	// slack guesses how long the move could wait. It only decides which move is tried first.
	slack float64
}

// bounds are the instants that decide which moves a configuration has.
type bounds struct {
	adds, front int64 // the deadlines of the two sequences
	// harmless is an instant up to which an in cannot rule out any empty result, because the enqueues have no earlier
	// deadline, or because every empty result that is left will come after an in that is at least as great.
	harmless int64
}

func (s *Search) boundsOf(c *configuration) bounds {
	b := bounds{adds: order.OutNever, front: order.OutNever}
	for _, i := range c.next[:s.addChains] {
		b.adds = min(b.adds, s.entries[i].out)
	}
	firstEmpty := int64(order.OutNever)
	for _, i := range c.next[s.addChains:] {
		b.front = min(b.front, s.entries[i].out)
		firstEmpty = min(firstEmpty, s.entries[i].nextEmpty)
	}
	b.harmless = min(b.front, max(b.adds, c.latest, firstEmpty))
	s.assertIsHarmless(c, b)
	return b
}

// place makes a move in c.
func (s *Search) place(c *configuration, m move) {
	var op int32
	if m.chain == none {
		op = s.pools[m.pool][c.used[m.pool]]
		c.used[m.pool]++
		c.pending++
	} else {
		op = s.entries[c.next[m.chain]].op
		c.next[m.chain]++
		c.completed++
	}
	if int(m.chain) >= s.addChains {
		c.frontLeft--
	}
	switch s.problem.Accesses.Kind[op] {
	case spec.AccessAdd:
		c.head = s.problem.Accesses.Value[op]
	case spec.AccessTake, spec.AccessUnknown:
		c.head = none
	}
	c.latest = max(c.latest, s.problem.In[op])
	s.steps = append(s.steps, step{op: op, previous: c.lastStep})
	c.lastStep = int32(len(s.steps) - 1)
}

// placeReads places the empty results and the peeks that need no choice (rules 2 and 3). It returns the bounds
// afterwards.
func (s *Search) placeReads(c *configuration) bounds {
	for {
		b := s.boundsOf(c)
		before := c.completed
		for chain := s.addChains; chain < len(c.next); chain++ {
			e := &s.entries[c.next[chain]]
			isEmpty := e.kind == spec.AccessEmpty && c.head == none && max(c.latest, e.in) <= min(b.adds, b.front)
			isPeek := e.kind == spec.AccessPeek && e.element == c.head && e.in <= b.harmless
			if isEmpty || isPeek {
				s.place(c, move{chain: int32(chain)})
			}
		}
		if c.completed == before {
			return b
		}
	}
}

// movesOf appends the moves of c that are to be tried, the most promising last.
func (s *Search) movesOf(c *configuration, moves []move) []move {
	b := s.boundsOf(c)
	if c.head == none {
		moves = s.enqueues(c, b, moves)
	} else {
		moves = s.frontMoves(c, b, moves)
	}
	if len(moves) > 1 {
		algo.SortStableFunc(moves, func(x, y move) int { return cmp.Compare(y.slack, x.slack) })
	}
	return moves
}

// poolIsReady reports whether the pool has an operation left whose in is at most deadline.
func (s *Search) poolIsReady(c *configuration, pool int32, deadline int64) bool {
	return pool != none && int(c.used[pool]) < len(s.pools[pool]) &&
		s.problem.In[s.pools[pool][c.used[pool]]] <= deadline
}

// enqueues appends one enqueue for each element that can be the next head (rule 1). Some operation at the front must
// be ready for that element. A pending dequeue is ready for any element, but it is of no use to enqueue an element by
// a pending operation only to remove it by another.
func (s *Search) enqueues(c *configuration, b bounds, moves []move) []move {
	deadline := min(b.adds, b.front)
	// s.enqueuer and s.observer are filled for this call only.
	for chain, i := range c.next {
		switch e := &s.entries[i]; {
		case e.kind == spec.AccessAdd && e.in <= deadline:
			s.keepEarlier(c, &s.enqueuer[e.element], chain)
		case (e.kind == spec.AccessTake || e.kind == spec.AccessPeek) && e.in <= b.front:
			s.keepEarlier(c, &s.observer[e.element], chain)
		}
	}
	slackOf := func(chain int32, deadline int64) float64 {
		return float64(s.entries[c.next[chain]].out) - float64(deadline)
	}
	anyElementCanLeave := s.poolIsReady(c, dequeuePool, b.front)
	for chain, i := range c.next {
		element := s.entries[i].element
		if element == none {
			continue
		}
		enqueuer, observer := s.enqueuer[element], s.observer[element]
		switch chain := int32(chain); {
		case chain == enqueuer && observer != none:
			moves = append(moves, move{chain: chain, slack: slackOf(enqueuer, b.adds) + slackOf(observer, b.front)})
		case chain == enqueuer && anyElementCanLeave:
			moves = append(moves, move{chain: chain, slack: order.OutNever})
		case chain == observer && enqueuer == none && s.poolIsReady(c, s.poolOf[element], deadline):
			moves = append(moves, move{chain: none, pool: s.poolOf[element], slack: order.OutNever})
		}
	}
	for _, i := range c.next {
		if element := s.entries[i].element; element != none {
			s.enqueuer[element] = none
			s.observer[element] = none
		}
	}
	return moves
}

// keepEarlier sets *best to chain, unless *best is a chain whose next operation has no greater out.
func (s *Search) keepEarlier(c *configuration, best *int32, chain int) {
	if *best == none || s.entries[c.next[chain]].out < s.entries[c.next[*best]].out {
		*best = int32(chain)
	}
}

// frontMoves appends the peeks at the head, and the dequeues of it that rule 4 leaves.
func (s *Search) frontMoves(c *configuration, b bounds, moves []move) []move {
	entryOf := func(chain int32) *entry { return &s.entries[c.next[chain]] }
	dequeues := s.chainBuffer[:0]
	for chain := int32(s.addChains); int(chain) < len(c.next); chain++ {
		switch e := entryOf(chain); {
		case e.element != c.head || e.in > b.front:
		case e.kind == spec.AccessPeek:
			moves = append(moves, move{chain: chain})
		default:
			dequeues = append(dequeues, chain)
		}
	}
	algo.Sort32StableFunc(dequeues, func(x, y int32) int { return cmp.Compare(entryOf(x).out, entryOf(y).out) })
	// A dequeue with a greater out is tried only if its in is less than those of all that are tried before it.
	latestUseful := b.front
	for _, chain := range dequeues {
		e := entryOf(chain)
		if e.in > latestUseful {
			continue
		}
		moves = append(moves, move{chain: chain, slack: float64(e.out) - float64(b.front)})
		if e.in <= b.harmless {
			return moves
		}
		latestUseful = e.in - 1
	}
	if s.poolIsReady(c, dequeuePool, latestUseful) {
		moves = append(moves, move{chain: none, pool: dequeuePool, slack: order.OutNever})
	}
	return moves
}
