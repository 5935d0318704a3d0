package verify

// This file chooses the operations that a sweep must consider at each return. An operation is first unopened, then
// open, and at last closed. Before a sweep takes a returned operation, it opens all that a legal order may have before
// that one. A stale read is thus opened long before its call. An operation stays unopened only for one of these
// reasons:
//
//   - Real time puts it after the returned operation.
//   - Hard order puts it after a completed operation that is unopened too.
//   - It is a read that would miss too many writes if it came before all the unopened ones.
//
// Only the first reason can apply to the earliest unopened operation of a legal order. So that order has all unopened
// operations after the returned one.

import (
	"cmp"
	"fmt"
	"iter"
	"slices"

	"pinyon/internal/leveldef"
)

// hintLookahead is how many later calls are searched for operations that hints put before a given one. To overlook such
// a pair only allows more orders.
const hintLookahead = 200

// window holds the open operations of one pass through a piece, and the hard order between them.
type window struct {
	*piece
	credit int
	// creditFactor multiplies maxSweepCredit and creditPerOperation.
	creditFactor int
	// limits is the level that says how many writes a read may miss.
	limits    leveldef.Definition
	lookahead int // hintLookahead, or 0 if it is not needed

	byCall        []int32 // the operations in the order of their calls
	rank          []int   // by operation: its index in byCall
	wasOpened     []bool  // by operation
	firstUnopened int     // an index in byCall
	// Each unopened operation is in a queue of its kin, in the order of the calls. A queue is either in queues, and
	// examined at each return, or in waitingFor, until the operation under which it is listed is opened.
	queues     [][]int32
	waitingFor map[int32][][]int32

	open      []*openOperation
	freeSlots []int
	// These are the open operations of each kind. A read is never pending.
	completed, pending, reads slotSet
}

type openOperation struct {
	op           int32
	slot         int                   // its number in a slotSet, which is used again after it is closed
	predecessors slotSet               // the open operations that hard order puts before it
	limits       []missLimit           // of a read that may miss only so many writes, for each of its keys
	nextPasts    map[string][]*keyPast // the results of piece.follow, by the code of the past
}

// missLimit says that a read may miss at most mayMiss of the open writes in missable, which are those of one key. Each
// unopened write that it would miss has been deducted from mayMiss.
type missLimit struct {
	key      int32
	mayMiss  int
	missable slotSet
}

func newWindow(p *piece) *window {
	v := p.view
	w := &window{
		piece:        p,
		credit:       maxSweepCredit,
		creditFactor: 1,
		limits:       p.Definition,
		rank:         make([]int, v.N),
		wasOpened:    make([]bool, v.N),
		waitingFor:   map[int32][][]int32{},
	}
	if bound, isImplied := p.ImpliedBound(); isImplied {
		w.limits = bound
	}
	if p.extra != nil && !p.IsLinearizable(v) {
		w.lookahead = hintLookahead
	}
	isIdle := func(op int32) bool { return v.Idle != nil && v.Idle[op] }
	w.byCall = slices.DeleteFunc(slices.Clone(v.Positions()), isIdle)
	leveldef.SortByCall(v, w.byCall)
	type kinWithKeys struct {
		kin
		joinedKeys string
	}
	queueOf := map[kinWithKeys]int{}
	clocksDisagree := p.clocksDisagree(p.promises())
	for i, op := range w.byCall {
		w.rank[op] = i
		k := kinWithKeys{kin: p.kinOf(op)}
		if _, isLimited := w.limits.MayMiss(v, op); isLimited {
			k.key = v.Key[op] // reads of different keys miss different writes
		}
		if k.read && k.key >= 0 && v.JoinsKeys() {
			k.joinedKeys = fmt.Sprint(v.KeysOf(op))
		}
		if _, known := queueOf[k]; !known || clocksDisagree {
			queueOf[k] = len(w.queues)
			w.queues = append(w.queues, nil)
		}
		w.queues[queueOf[k]] = append(w.queues[queueOf[k]], op)
	}
	return w
}

func (p *piece) completedByReturn() []int32 {
	completed := slices.DeleteFunc(slices.Clone(p.view.Positions()), func(op int32) bool { return p.view.Info[op] })
	slices.SortStableFunc(completed, func(a, b int32) int { return cmp.Compare(p.view.Ret[a], p.view.Ret[b]) })
	return completed
}

func (w *window) precedes(a, b int32) bool {
	w.credit -= costOfPair
	return w.Holds(w.view, a, b) || w.extra != nil && w.extra(a, b)
}

// advanceTo adds the credit for one return, and opens every operation that may come before the returned one.
func (w *window) advanceTo(returned int32) {
	if w.credit < 0 { // some work was left undone, so the sweep must not recover
		return
	}
	w.credit = min(w.credit+w.creditFactor*creditPerOperation, w.creditFactor*maxSweepCredit)
	for {
		openBefore := len(w.open)
		hasCounted := false
		for i := 0; i < len(w.queues); i++ { // opening an operation may append queues
			rest, missesTooMany := w.openFrom(w.queues[i], returned)
			w.queues[i] = rest
			hasCounted = hasCounted || missesTooMany
		}
		w.queues = slices.DeleteFunc(w.queues, func(queue []int32) bool { return len(queue) == 0 })
		// A count of unopened writes is out of date if some have been opened since.
		if !hasCounted || len(w.open) == openBefore {
			return
		}
	}
}

// openFrom opens operations from the front of a queue, or moves them to waitingFor. It returns the rest of the queue,
// and whether the reason for stopping was a count of missed writes. If real time or that count holds back an operation,
// it also holds back its later kin.
func (w *window) openFrom(queue []int32, returned int32) (rest []int32, missesTooMany bool) {
	for ; len(queue) > 0 && w.credit >= 0; queue = queue[1:] {
		op := queue[0]
		if w.wasOpened[op] {
			continue
		}
		w.credit -= costOfPair
		if w.Timely(w.view, returned, op) {
			return queue, false
		}
		limit, isLimited := w.limits.MayMiss(w.view, op)
		breaksLimit := func(key int32) bool { return w.unopenedMisses(op, key, limit) > limit }
		if isLimited && slices.ContainsFunc(w.limits.CountedKeys(w.view, op), breaksLimit) {
			return queue, true
		}
		blocker, isBlocked := w.blockerOf(op)
		switch {
		case !isBlocked:
			w.openWithPredecessors(op)
		case w.Timely(w.view, blocker, op):
			w.waitingFor[blocker] = append(w.waitingFor[blocker], queue)
			return nil, false
		default:
			w.waitingFor[blocker] = append(w.waitingFor[blocker], queue[:1])
		}
	}
	return queue, false
}

// unopenedBefore yields the other unopened operations that were called before op, or at most lookahead calls after it.
// The latest comes first.
func (w *window) unopenedBefore(op int32, lookahead int) iter.Seq[int32] {
	return func(yield func(int32) bool) {
		for i := min(w.rank[op]+lookahead, len(w.byCall)-1); i >= w.firstUnopened && w.credit >= 0; i-- {
			w.credit--
			if other := w.byCall[i]; other != op && !w.wasOpened[other] && !yield(other) {
				return
			}
		}
	}
}

// blockerOf looks for a completed, unopened operation that must precede op.
func (w *window) blockerOf(op int32) (blocker int32, isBlocked bool) {
	for other := range w.unopenedBefore(op, w.lookahead) {
		if !w.view.Info[other] && w.precedes(other, op) {
			return other, true
		}
	}
	return 0, false
}

// unopenedMisses counts the unopened writes of a key that a read would miss. It stops once they are more than enough.
func (w *window) unopenedMisses(read, key int32, enough int) (n int) {
	for other := range w.unopenedBefore(read, 0) {
		if w.canMiss(read, key, other) {
			n++
		}
		if n > enough {
			break
		}
	}
	return n
}

func (w *window) canMiss(read, key, write int32) bool {
	w.credit -= costOfPair
	return countsAsMissed(w.limits, w.view, write, read) && w.limits.CountsOn(w.view, write, key)
}

// openWithPredecessors opens op, and all that must precede it. A pending predecessor does not hold op back, but must be
// open so that it loses its chance when op is placed.
func (w *window) openWithPredecessors(op int32) {
	w.addOpen(op)
	w.wasOpened[op] = true
	for w.firstUnopened < len(w.byCall) && w.wasOpened[w.byCall[w.firstUnopened]] {
		w.firstUnopened++
	}
	w.queues = append(w.queues, w.waitingFor[op]...)
	delete(w.waitingFor, op)
	for other := range w.unopenedBefore(op, w.lookahead) {
		if w.precedes(other, op) {
			w.openWithPredecessors(other)
		}
	}
}

// addOpen gives op a slot, and relates it to the other open operations.
func (w *window) addOpen(op int32) {
	added := &openOperation{op: op, slot: len(w.open), nextPasts: map[string][]*keyPast{}}
	if last := len(w.freeSlots) - 1; last >= 0 {
		added.slot = w.freeSlots[last]
		w.freeSlots = w.freeSlots[:last]
	}
	if limit, isLimited := w.limits.MayMiss(w.view, op); isLimited {
		for _, key := range w.limits.CountedKeys(w.view, op) {
			added.limits = append(added.limits, missLimit{key: key, mayMiss: limit - w.unopenedMisses(op, key, w.view.N)})
		}
	}
	for _, other := range w.open {
		if w.precedes(other.op, op) {
			added.predecessors.add(other.slot)
		}
		if w.precedes(op, other.op) {
			other.predecessors.add(added.slot)
		}
		for i := range added.limits {
			if limit := &added.limits[i]; w.canMiss(op, limit.key, other.op) {
				limit.missable.add(other.slot)
			}
		}
		for i := range other.limits {
			if limit := &other.limits[i]; w.canMiss(other.op, limit.key, op) {
				limit.missable.add(added.slot)
				limit.mayMiss++ // the write was deducted while it was unopened
			}
		}
	}
	w.open = append(w.open, added)
	if w.view.Info[op] {
		w.pending.add(added.slot)
	} else {
		w.completed.add(added.slot)
	}
	if w.view.Read != nil && w.view.Read[op] {
		w.reads.add(added.slot)
	}
}

// find returns nil unless op is open.
func (w *window) find(op int32) *openOperation {
	if i := slices.IndexFunc(w.open, func(o *openOperation) bool { return o.op == op }); i >= 0 {
		return w.open[i]
	}
	return nil
}

// closeAll forgets some open operations, and frees their slots.
func (w *window) closeAll(closed slotSet) {
	for _, o := range w.open {
		w.credit -= len(o.predecessors)
		o.predecessors.removeAll(closed)
		for i := range o.limits {
			o.limits[i].missable.removeAll(closed)
		}
		if closed.has(o.slot) {
			w.freeSlots = append(w.freeSlots, o.slot)
		}
	}
	w.open = slices.DeleteFunc(w.open, func(o *openOperation) bool { return closed.has(o.slot) })
	w.completed.removeAll(closed)
	w.pending.removeAll(closed)
	w.reads.removeAll(closed)
}
