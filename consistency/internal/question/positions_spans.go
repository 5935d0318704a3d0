package question

// This file keeps a key from changing between the operations that must have seen one state of it.
//
// Usually it is enough that each follower fits where its leader stands, since it could be moved there. But a completed
// operation without a position can be in the way. If a client reads 1 at position 6, then 2 without a position, and then
// 1 at position 6 again, two pending writes would explain the values, but no position is left for those writes.
//
// A pending write can be in the way of a read that fits several states. If a client finds 1 in a set at position 3 and
// then adds 2, its read would fit beside another at position 3 that shows both elements. But it cannot be moved past
// its own write. If the level does not order the two, the read may still not see that write, so it cannot be moved to
// every version that has its value.
//
// So on a key with such an operation, a leader and its followers are the members of a span. The span is open from the
// first of them in an order to the last, and nothing may change the key meanwhile.

import (
	"cmp"
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// keysWithSpans marks the keys on which an operation can be in a follower's way, and whose positions are those of the
// whole object. If an object consists of several keys or logs, one of them may change between two reads of another.
// maySeeOwnFuture says that the level lets a write come before an earlier read of its process.
func (c *comparison) keysWithSpans(sources []*order.Source, maySeeOwnFuture bool) []bool {
	v := c.view
	hasSpans := make([]bool, len(v.KeyName))
	if !hasOneKeyEach(v) || v.PartOf != nil {
		return hasSpans
	}
	hasParts := make([]bool, len(v.KeyName))
	for _, s := range sources {
		groupOf := slices.Repeat([]int32{-1}, len(v.KeyName))
		for op, key := range v.Key {
			in, _, isPlaced := c.locate(s, int32(op))
			if !isPlaced {
				hasSpans[key] = hasSpans[key] || !v.Info[op]
				continue
			}
			hasParts[key] = hasParts[key] || groupOf[key] >= 0 && groupOf[key] != in.group
			groupOf[key] = in.group
		}
	}
	isPendingWrite := func(op int32) bool { return v.Info[op] && !v.Read[op] }
	mayFitSeveralStates := func(op int32) bool { return v.Read[op] && !v.Info[op] && v.Effect(op).Finds == history.Absent }
	for key, ops := range v.Keys() {
		if slices.ContainsFunc(ops, isPendingWrite) && (maySeeOwnFuture || slices.ContainsFunc(ops, mayFitSeveralStates)) {
			hasSpans[key] = true
		}
		hasSpans[key] = hasSpans[key] && !hasParts[key]
	}
	return hasSpans
}

// holdSpans makes learn refuse a change within the spans of these leaders.
func (m *sharingMachine) holdSpans(q *Question, leaders []int32) {
	m.learns = q.Subject.Learns
	m.isChange = q.placed.isChange
	m.spanOf = map[int32]openSpan{}
	for _, leader := range leaders {
		isOutside := func(op int32) bool { return !q.placed.isInSpan[m.view.Ops[op]] }
		followers := slices.DeleteFunc(slices.Clone(m.followers[leader]), isOutside)
		span := openSpan{leader: leader, remaining: int32(len(followers))}
		for _, op := range followers {
			m.spanOf[op] = span
			m.spanOf[leader] = span
		}
	}
}

// IgnoreSpans makes new monitors admit orders that break spans.
func (all Monitors) IgnoreSpans() {
	for _, monitor := range all {
		if m, ok := monitor.(*sameStateMonitor); ok {
			m.model.spanOf = nil
		}
	}
}

// An openSpan is a span that has begun. remaining counts the members that are still to come.
type openSpan struct{ leader, remaining int32 }

// spansAfter returns the spans that are open after op, sorted by their leaders. It does not change the given list.
func (m *sharingMachine) spansAfter(open []openSpan, op int32) []openSpan {
	span, isMember := m.spanOf[op]
	if !isMember {
		return open
	}
	open = slices.Clone(open)
	at, isOpen := slices.BinarySearchFunc(open, span, func(a, b openSpan) int { return cmp.Compare(a.leader, b.leader) })
	if !isOpen {
		return slices.Insert(open, at, span)
	}
	open[at].remaining--
	if open[at].remaining == 0 {
		return slices.Delete(open, at, at+1)
	}
	return open
}

// changes reports whether the step of op from a state to next counts as a change of the key.
func (m *sharingMachine) changes(state, op, next int32) bool {
	if m.isChange[m.view.Ops[op]] {
		return true
	}
	if m.view.Read[op] {
		return false
	}
	// A pending write that leaves the value as it is can be left out of the order. It counts all the same, because it
	// would hide from later reads which write they saw.
	if m.view.Info[op] {
		return m.view.Idle == nil || !m.view.Idle[op]
	}
	// Where the state is partly unknown, a completed write may only have shown what was there already.
	return !m.learns && !mayLeaveUnchanged(m.Machine, state, op, next)
}

// A BrokenSpan is a span within which an order changes the key.
type BrokenSpan struct {
	Leader int32
	// first and last are the indexes in the order of the members just before and just after the change.
	first, last int
}

// BrokenSpans returns the spans that a legal order of s breaks. Call it within b.Run.
func (s *Subhistory) BrokenSpans(b budget.Budget, ops []int32) (broken []BrokenSpan) {
	monitor := s.question.newSameStateMonitor(b.Context(), s.Rules())
	if monitor == nil {
		return nil
	}
	m := monitor.model
	m.holdSpans(s.question, algo.SortedKeys(m.followers))
	if len(m.spanOf) == 0 {
		return nil
	}
	replay := Replay{m.Machine, m.view, map[int32]int32{}}
	lastChange := map[int32]int{} // by key: an index in ops
	lastMember := map[int32]int{} // by leader: an index in ops
	for i, op := range ops {
		b.Check()
		key := m.view.Key[op]
		if before, after, isLegal := replay.Step(op); isLegal && m.changes(before, op, after) {
			lastChange[key] = i
		}
		if span, isMember := m.spanOf[op]; isMember {
			if first, isOpen := lastMember[span.leader]; isOpen && first < lastChange[key] {
				broken = append(broken, BrokenSpan{Leader: span.leader, first: first, last: i})
			}
			lastMember[span.leader] = i
		}
	}
	return broken
}
