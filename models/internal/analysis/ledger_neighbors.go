package analysis

// A write that was told no offset, and that no reader saw, still has a place in its sequence: above every entry that
// existed when it was called, and below every entry that was written after it returned. This file finds those two
// neighbors, so that stream and watch can tell whether a reader went past such a write.
//
// For example, "send a" returns offset 3, then "send b" returns without an offset, and then "send c" returns offset 6.
// So b is at 4 or 5, and a poll that goes from a straight to c has lost it.
//
// One sweep up the slots finds the upper neighbors of all such writes, and one sweep down the lower ones. After sorting
// the writes, each sweep takes linear time.

import (
	"slices"

	"pinyon/internal/algo"
)

// ledgerSlot identifies the slot with index at in a ledger.
type ledgerSlot struct {
	ledger *ledger
	at     int
}

// writer returns the operation that certainly wrote the slot, or noIndex.
func (p ledgerSlot) writer() int {
	// A slot's write and read are indexes into the ledger's writes and reads, or noIndex.
	if s := p.ledger.slots[p.at]; s.write != noIndex && !s.guessed {
		return p.ledger.writes[s.write].op
	}
	return noIndex
}

// reader returns the operation that was the first to return with the slot's entry, or noIndex.
func (p ledgerSlot) reader() int {
	if s := p.ledger.slots[p.at]; s.read != noIndex {
		return p.ledger.reads[s.read].op
	}
	return noIndex
}

// neighbors places the operations ops among n slots, which nth returns in ascending order. below[op] is the last k
// whose slot was acknowledged or read before op was called. above[op] is the first k whose slot was written after op
// returned. An operation that has no such slot is not in the map.
func (w when) neighbors(ops []int, n int, nth func(k int) ledgerSlot) (below, above map[int]int) {
	latestCallFirst := func(a, b int) int { return w.ByCall(b, a) }
	follows := func(op, other int) bool { return w.precedes(other, op) }
	upward := w.newWaitingList(ops, w.ByReturn, w.precedes)
	downward := w.newWaitingList(ops, latestCallFirst, follows)
	for k := range n {
		upward.offer(nth(k).writer(), k)
		downward.offer(nth(n-1-k).writer(), n-1-k)
		downward.offer(nth(n-1-k).reader(), n-1-k)
	}
	return downward.found, upward.found
}

// waitingList is offered one operation after another, and finds for each of its own operations the first offer that it
// matches. Its operations are queued so that if one does not match an offer, none behind it does. Within a process, the
// order of operations is known even where the clock cannot tell, so each process also has a queue of its own.
type waitingList struct {
	when      when
	matches   func(op, offered int) bool
	byGroup   [][]int       // the queue of each group of the clock
	byProcess map[int][]int // the queue of each process
	found     map[int]int   // by operation, the slot that came with its first match
}

func (w when) newWaitingList(ops []int, order func(a, b int) int, matches func(op, offered int) bool) *waitingList {
	ops = algo.SortedFunc(ops, order)
	l := &waitingList{
		when:      w,
		matches:   matches,
		byGroup:   w.Groups(ops),
		byProcess: map[int][]int{},
		found:     map[int]int{},
	}
	for _, op := range ops {
		l.byProcess[w.h.Process(op)] = append(l.byProcess[w.h.Process(op)], op)
	}
	return l
}

// offer records slot for all waiting operations that match the operation offered, which may be noIndex.
func (l *waitingList) offer(offered, slot int) {
	if offered == noIndex {
		return
	}
	removeMatches := func(queue []int) []int {
		for ; len(queue) > 0; queue = queue[1:] {
			if _, done := l.found[queue[0]]; !done {
				if !l.matches(queue[0], offered) {
					break
				}
				l.found[queue[0]] = slot
			}
		}
		return queue
	}
	if own := l.byProcess[l.when.h.Process(offered)]; len(own) > 0 {
		l.byProcess[l.when.h.Process(offered)] = removeMatches(own)
	}
	for g, queue := range l.byGroup {
		l.byGroup[g] = removeMatches(queue)
	}
}

// slotsOfWrites returns, by index in l.writes, the slot that the write certainly has, or noIndex.
func (l *ledger) slotsOfWrites() []int32 {
	slotOf := slices.Repeat([]int32{noIndex}, len(l.writes))
	for at, s := range l.slots {
		if s.write != noIndex && !s.guessed {
			slotOf[s.write] = int32(at)
		}
	}
	return slotOf
}

// isUnreceived reports whether the write m has no offset, and no slot that was read may be its own. The write must not
// have failed.
func (l *ledger) isUnreceived(m observation) bool {
	return m.offset == noOffset && !l.withoutOffset[m.value].seen
}
