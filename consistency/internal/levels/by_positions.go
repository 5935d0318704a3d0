package levels

// This file gives the session guarantees a single order, for a history whose reads have exact positions.
//
// The guarantees ask for one order of the writes, and say which of them a read must have seen. With exact positions a
// read sees a prefix of that order, so it can stand in the order, at the end of its prefix. "Must have seen" then means
// "comes after", and each guarantee keeps some pairs of a session in order:
//
//	read-your-writes     a write before a later read of its key
//	monotonic-reads      a read before a later read of its key
//	monotonic-writes     a write before a later write
//	writes-follow-reads  a read before a later write
//
// That needs no more of the model than its steps, and every strategy for a single order applies.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/views"
)

// InOneOrder returns the level that asks for one order with l.Guarantees. A later read need not follow the operations
// that are keys of ahead. unplaced marks the reads without a position. Both take indexes in the history.
func (l Level) InOneOrder(ahead map[int32]int32, unplaced map[int32]bool) Level {
	g := *l.Guarantees
	l.Views = nil
	l.Evidence = 0
	l.Causal = nil
	l.Isolation = nil
	l.Order = func(v *history.View, r *order.Rules) error {
		looks := Looks(v, g)
		if g.MonotonicWrites || g.WritesFollowReads {
			from := func(x int32) bool { return g.MonotonicWrites && !v.Read[x] || g.WritesFollowReads && looks(x) }
			addHardOrder(r, sessionPairs(v, from, writes(v), false))
		}
		if !g.ReadYourWrites && !g.MonotonicReads {
			return nil
		}
		binds := func(x int32) bool {
			_, isAhead := ahead[v.Ops[x]]
			return g.BindsLaterReads(v.Read[x]) && !isAhead
		}
		addHardOrder(r, sessionPairs(v, binds, reads(v), true))
		// Under monotonic reads, these edges would lead on to the reads with positions, which bind the others anyway.
		if !g.MonotonicReads && len(ahead) > 0 && len(unplaced) > 0 {
			addHardOrder(r, sessionPairs(v, writes(v), func(x int32) bool { return unplaced[v.Ops[x]] }, true))
		}
		readsAndWrites := func(x int32) bool { return !v.Read[x] && looks(x) }
		if slices.ContainsFunc(v.Positions(), readsAndWrites) {
			from := func(x int32) bool { return g.ReadYourWrites && !v.Read[x] || g.MonotonicReads && looks(x) }
			addHardOrder(r, sessionPairs(v, from, readsAndWrites, true))
		}
		return nil
	}
	return l
}

// IsInOneOrder reports whether l comes from InOneOrder.
func (l Level) IsInOneOrder() bool { return l.Guarantees != nil && l.Views == nil }

// Looks selects the operations that the guarantees g treat as reads. These include a write that names the value which
// it found, such as a compare-and-set. Under all four guarantees that adds nothing, so the model is not asked.
func Looks(v *history.View, g views.Guarantees) order.Filter {
	looks := slices.Clone(v.Read)
	if g != guaranteeBits(allGuarantees).guarantees() {
		for x := range int32(v.N) {
			looks[x] = looks[x] || v.Effect(x).Finds != history.Absent
		}
	}
	return func(x int32) bool { return looks[x] }
}

// sessionPairs returns the order of sessions from some operations to others.
func sessionPairs(v *history.View, from, to order.Filter, perKey bool) order.Source {
	s := order.Session(v, nil, perKey)
	c := s.Relation.(*order.Clock)
	c.Out = slices.Clone(c.Out) // it may be the same column as In
	for x := range int32(v.N) {
		if !from(x) {
			c.Out[x] = order.OutNever
		}
		if !to(x) {
			c.In[x] = order.InNever
		}
	}
	return s
}
