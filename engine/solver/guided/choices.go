package guided

// This file decides which operation the search (guided.go) tries next from a node. It applies
// rules 1 to 5 of the package comment to the clues (clues.go). Nothing here needs to be right: a bad
// ranking only costs time.
//
// The waiting operations that hard order allows are sorted into classes, and within a class by
// urgency. For example, push(1) and push(2) overlap, and the pop that shows 1 is called before the
// pop that shows 2. If the clues suggest a queue, push(1) is the more urgent. If they suggest a
// stack, push(2) is. Ranking a node takes at most a few steps of the model for each operation in
// flight.

import (
	"cmp"
	"slices"
	"sort"

	"pinyon/engine/order"
	"pinyon/engine/solver/internal/turn"
	"pinyon/internal/algo"
	"pinyon/internal/govalue"
)

// nextChoice takes the next legal choice of n, which must be the current node. It returns the
// operation and the state after it; ok is false if none is left. A pending operation that changes
// nothing is skipped, since leaving it out does as well.
func (s *Search) nextChoice(n *node) (x, next int32, ok bool) {
	if !n.ranked {
		s.rankChoices(n)
	}
	for len(n.choices) > 0 {
		x = n.choices[0]
		next, ok = s.Machine.Step(n.state, x)
		if ok && n.tried == 0 {
			x, next = s.preferOverwritten(n, next)
		}
		n.choices = n.choices[1:]
		if ok && (next != n.state || !s.View.Info[x]) {
			return x, next, true
		}
	}
	// The choices are used up, which leaves the spares. There may be many, so each step that leads nowhere counts
	// as a state against the budget.
	n.onlySpares = true
	for i, spares := range s.spares {
		for n.spares[i] > 0 {
			n.spares[i]--
			if s.placed[spares[n.spares[i]]] {
				s.scanned++
				continue
			}
			x = spares[n.spares[i]]
			next, ok = s.Machine.Step(n.state, x)
			if ok && next != n.state {
				return x, next, true
			}
			s.States++
		}
	}
	return 0, 0, false
}

// choice is an operation that may come next. Choices are sorted by class and then by time; less is
// better.
type choice struct {
	class int
	// time is the result of urgency.
	time int64
	op   int32
}

// The classes of choices, the best first.
const (
	changesNothing = iota // it is legal and leaves the state equal
	confirmed             // it is a read or shows a value, so it is unlikely to be legal by chance
	enablesDue            // the due operation is legal after it, and not before
	ordinary
	premature // outputs suggest that some other operation comes first
)

// rankChoices fills in the choices and the spares of n, which must be the current node.
func (s *Search) rankChoices(n *node) {
	n.ranked = true
	due := s.byReturn[n.due]
	list := make([]choice, 0, 32)
	// The list is a ring, in which waiting.End is an extra entry between the last operation and the first.
	for x := s.waiting.First(); x != s.waiting.End && s.In[x] <= s.Out[due]; x = s.waiting.Next(x) {
		s.Budget.Check()
		c, ok := s.assess(n.state, x, due)
		// Rule 1, for a read. If the model cannot tell reads from updates, an operation that shows
		// a value and has never changed a state is taken for a read.
		if ok && c.class == changesNothing &&
			(s.isRead(x) || s.View.Read == nil && s.showsValue[x] && !s.changesState[x]) {
			n.choices = []int32{x}
			return
		}
		if ok {
			list = append(list, c)
		}
	}
	algo.SortStableFunc(list, func(a, b choice) int {
		return cmp.Or(a.class-b.class, cmp.Compare(a.time, b.time), cmp.Compare(s.Out[a.op], s.Out[b.op]))
	})
	n.choices = algo.Map(list, func(c choice) int32 { return c.op })
	// This count serves to estimate memory.
	s.choiceCount += int64(len(list))
	// Only the spares that were called by the return of the due operation can come next.
	for i, spares := range s.spares {
		n.spares[i] = int32(countCalledBy(&s.Problem, spares, s.Out[due]))
	}
}

// urgency returns a time that says how soon the update x should be placed, by rule 2. Less is
// sooner. reader is the nextReader of x, or -1, and due is the due operation.
func (s *Search) urgency(state, x, reader, due int32) int64 {
	// A stack is filled in reverse order of the reads, unless the due operation still waits for its
	// value.
	switch stacked := s.discipline == lastInFirstOut && s.isLegal(state, due); {
	case reader >= 0 && s.discipline == firstInFirstOut:
		return s.In[reader]
	case reader >= 0 && stacked:
		// The complement reverses the order: the last value to be shown goes first.
		return ^s.Out[reader]
	case reader >= 0:
		return min(s.Out[x], s.Out[reader])
	case !s.isUnread(x):
		// Its values give no clue, so its own return counts.
	case s.discipline == firstInFirstOut:
		return s.overtakenAt[x]
	case stacked:
		// A value that is never read belongs at the bottom of the stack.
		return order.InNever
	case s.outputsAreLists:
		// A value that no list shows was added as late as possible.
		return order.OutNever
	}
	return s.Out[x]
}

// isLegal reports whether x is legal in a state. The machine caches its steps, so it costs little to ask again. But the
// first step may copy a large state, so a rule should ask only if it needs the answer.
func (s *Search) isLegal(state, x int32) bool {
	_, ok := s.Machine.Step(state, x)
	return ok
}

// assess returns the class and the urgency of x in a state. due is the due operation. ok is false if
// x is known to be illegal.
func (s *Search) assess(state, x, due int32) (c choice, ok bool) {
	reader := s.nextReader(state, x)
	c = choice{class: ordinary, time: s.urgency(state, x, reader, due), op: x}
	if predecessor := s.predecessor[x]; predecessor >= 0 && !s.placed[predecessor] || s.blocksStack(state, x, reader) {
		c.class = premature
	}
	if slices.Contains(s.hurried, x) {
		c.class = confirmed
	}
	if reader >= 0 && !s.showsValue[x] {
		// Most such updates are never tried, so the step of the model can wait.
		return c, true
	}
	next, ok := s.Machine.Step(state, x)
	switch {
	case !ok:
		return c, false
	case next == state || !s.changesState[x] && s.sameState(state, next):
		c.class = changesNothing
		return c, true
	case s.isRead(x) || s.showsValue[x] && c.class != premature:
		c.class = confirmed
	case !s.isLegal(state, due) && s.isLegal(next, due):
		c.class = enablesDue
	}
	s.changesState[x] = true
	return c, true
}

// blocksStack reports whether x would push its value on top of one that must be popped first.
// reader is the nextReader of x, or -1.
func (s *Search) blocksStack(state, x, reader int32) bool {
	if s.discipline != lastInFirstOut || reader < 0 && !s.isUnread(x) {
		return false
	}
	return slices.ContainsFunc(s.contentOf(state).values, func(v int32) bool {
		readers := s.readers.Of(v)
		return len(readers) == 1 && !s.placed[readers[0]] && (reader < 0 || s.Out[readers[0]] < s.In[reader])
	})
}

// preferOverwritten applies rule 4 to the best choice of n, which leads to the state next. It looks
// among the choices for an update whose effect the best choice would erase, and that is unread or
// cannot wait until the value of the best choice is no longer needed. It moves that update to the
// front, and returns the choice that is then the best, and the state after that choice.
func (s *Search) preferOverwritten(n *node, next int32) (best, after int32) {
	x := n.choices[0]
	// A list that has grown long is seldom overwritten, and comparing its states would take quadratic time.
	if s.isLongList || !s.changesState[x] && s.sameState(n.state, next) || s.isUnread(x) {
		return x, next
	}
	turn.AfterScan(&s.Budget, len(n.choices))
	neededUntil := s.neededUntil(x)
	for i, y := range n.choices {
		if i == 0 || !s.isUnread(y) && !s.isShownBefore(n.state, y, neededUntil) {
			continue
		}
		if between, ok := s.Machine.Step(n.state, y); ok && between != n.state {
			if after, ok := s.Machine.Step(between, x); ok && s.sameState(after, next) {
				copy(n.choices[1:], n.choices[:i])
				n.choices[0] = y
				if s.isUnread(y) {
					return y, between
				}
				// The value of y is needed for a shorter time, but some update may have to precede y in turn.
				return s.preferOverwritten(n, between)
			}
		}
	}
	return x, next
}

// neededUntil returns the last call of a reader of the value that x alone writes. It returns order.InNever if there is
// none, or if the object keeps its values side by side, so that it would be a waste to look for overwritten ones.
func (s *Search) neededUntil(x int32) int64 {
	last := int64(order.InNever)
	if s.discipline != anyOrder || s.outputsAreLists {
		return last
	}
	for _, v := range s.written[x] {
		if readers := s.readers.Of(v); len(readers) > 0 && len(s.writers.Of(v)) == 1 {
			last = max(last, s.In[readers[len(readers)-1]])
		}
	}
	return last
}

// isShownBefore reports whether y has a reader, must take effect before the time t, and is not needed until then.
func (s *Search) isShownBefore(state, y int32, t int64) bool {
	if t == order.InNever || s.neededUntil(y) >= t {
		return false
	}
	reader := s.nextReader(state, y)
	return reader >= 0 && min(s.Out[y], s.Out[reader]) < t
}

// nextReader returns the unplaced operation that will first show a value that x writes, or -1. In a
// queue, the copies of the value that the state already holds are shown first, so as many readers
// are skipped.
func (s *Search) nextReader(state, x int32) int32 {
	best := int32(-1)
	for _, v := range s.written[x] {
		readers := s.fromOldestWaiting(s.readers.Of(v))
		copies := 0
		if len(readers) > 0 && s.discipline == firstInFirstOut && len(s.writers.Of(v)) > 1 {
			values := s.contentOf(state).values
			from, _ := slices.BinarySearch(values, v)
			to, _ := slices.BinarySearch(values, v+1)
			copies = to - from
		}
		scanned := 0
		for _, r := range readers {
			scanned++
			if s.placed[r] || r == x {
				continue
			}
			copies--
			if copies >= 0 {
				continue
			}
			if best < 0 || s.Out[r] < s.Out[best] {
				best = r
			}
			// No reader that was called later can return sooner. For a queue or a stack, the first
			// to be called is taken.
			if s.In[r] > s.Out[best] || s.discipline != anyOrder {
				break
			}
		}
		turn.AfterScan(&s.Budget, scanned)
	}
	return best
}

// fromOldestWaiting returns ops, which are in the order of their calls, without those that were
// called before every waiting operation. That skips a long prefix of placed operations; the rest
// may still have some.
func (s *Search) fromOldestWaiting(ops []int32) []int32 {
	oldest := s.In[s.waiting.First()]
	return ops[sort.Search(len(ops), func(i int) bool { return s.In[ops[i]] >= oldest }):]
}

// dropsNeededValue reports whether the step of x from state to next breaks rule 3: a value vanishes
// from the state, although an unplaced operation shows it and no unplaced writer can bring it back
// in time.
func (s *Search) dropsNeededValue(x, state, next int32) bool {
	if next == state || s.isLongList {
		return false
	}
	before := s.contentOf(state).values
	after := s.contentOf(next).values
	if s.statesTooLarge || s.isLongList {
		return false
	}
	isUnplaced := func(y int32) bool {
		s.scanned++
		return y != x && !s.placed[y]
	}
	for _, v := range before {
		for len(after) > 0 && after[0] < v {
			after = after[1:]
		}
		if len(after) > 0 && after[0] == v {
			continue
		}
		readers := s.fromOldestWaiting(s.readers.Of(v))
		writers := s.fromOldestWaiting(s.writers.Of(v))
		if r := slices.IndexFunc(readers, isUnplaced); r >= 0 {
			if u := slices.IndexFunc(writers, isUnplaced); u < 0 || s.In[writers[u]] > s.Out[readers[r]] {
				return true
			}
		}
	}
	return false
}

// content is what reflection finds in a state of the model.
type content struct {
	// values are the known values in the state, sorted, with repeats.
	values []int32
	// hash covers the whole state.
	hash uint64
}

// A state with more than largestState parts (fields, elements and so on) is not looked into. The
// cache of contents is emptied when it has keptContents entries. In a list of more than longList
// values, looking for the values would take quadratic time, and the predecessors are guidance enough.
const (
	largestState = 1 << 13
	keptContents = 1 << 10
	longList     = 1 << 8
)

// contentOf returns the content of a state. The result means nothing once statesTooLarge is set.
func (s *Search) contentOf(state int32) content {
	c, known := s.contents[state]
	if known || s.statesTooLarge {
		return c
	}
	if len(s.contents) == keptContents {
		clear(s.contents)
	}
	var ok bool
	if s.isLongList {
		hasher := govalue.Scanner{Int: func(int64) {}, String: func(string) {}, Limit: largestState}
		c.hash, ok = hasher.Scan(s.Contents.State(state))
	} else {
		c.values, c.hash, ok = s.find(s.Contents.State(state), largestState)
		algo.Sort32(c.values)
		s.isLongList = s.outputsAreLists && len(c.values) > longList
	}
	s.statesTooLarge = !ok
	s.contents[state] = c
	return c
}

// sameState reports whether two states are equal, judging by their hashes. A machine need not give
// equal states the same number.
func (s *Search) sameState(a, b int32) bool {
	return a == b || s.contentOf(a).hash == s.contentOf(b).hash && !s.statesTooLarge
}
