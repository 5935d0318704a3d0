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
	"pinyon/internal/algo"
)

// Setbacks say where a read need not follow an earlier operation of its session, because it may have gone back in a log
// while its key stayed the same. They name operations by their indexes in the history.
type Setbacks struct {
	// Ahead leads from an operation to a later read of its session and key at a lower position.
	Ahead map[int32]int32
	// Stretches each have some operations of one session and key, in their order, whose positions are in different logs.
	Stretches [][]int32
	// Unplaced marks the reads without a position, unless both other fields are empty.
	Unplaced map[int32]bool

	stretchOf map[int32]int32 // by operation: an index into Stretches
}

// NewSetbacks returns Setbacks in which nothing is Unplaced yet.
func NewSetbacks(ahead map[int32]int32, stretches [][]int32) Setbacks {
	s := Setbacks{Ahead: ahead, Stretches: stretches, Unplaced: map[int32]bool{}, stretchOf: map[int32]int32{}}
	for number, stretch := range stretches {
		for _, index := range stretch {
			s.stretchOf[index] = int32(number)
		}
	}
	return s
}

// StretchesIn returns what v has of the Stretches, as positions in v.
func (s Setbacks) StretchesIn(v *history.View) (stretches [][]int32) {
	var numbers []int32
	for _, index := range v.Ops {
		if number, isMember := s.stretchOf[index]; isMember {
			numbers = append(numbers, number)
		}
	}
	for _, number := range algo.SortedSet(numbers) {
		var ops []int32
		for _, index := range s.Stretches[number] {
			if op, found := slices.BinarySearch(v.Ops, index); found {
				ops = append(ops, int32(op))
			}
		}
		if len(ops) > 1 {
			stretches = append(stretches, ops)
		}
	}
	return stretches
}

// ReleaseStretches takes the edges within each stretch out of a source that orders reads by their sessions. A read
// without a position keeps its edges to later reads, since no hint can force it behind them.
func (s Setbacks) ReleaseStretches(v *history.View, source order.Source) {
	clock := source.Relation.(*order.Clock)
	for _, ops := range s.StretchesIn(v) {
		end := int64(order.InNever)
		for _, op := range slices.Backward(ops) {
			if !s.Unplaced[v.Ops[op]] {
				clock.Out[op] = max(clock.Out[op], end)
			}
			end = max(end, clock.In[op])
		}
	}
}

// InOneOrder returns the level that asks for one order with l.Guarantees, apart from the setbacks.
func (l Level) InOneOrder(setbacks Setbacks) Level {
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
			_, isAhead := setbacks.Ahead[v.Ops[x]]
			return g.BindsLaterReads(v.Read[x]) && !isAhead
		}
		toReads := sessionPairs(v, binds, reads(v), true)
		setbacks.ReleaseStretches(v, toReads)
		addHardOrder(r, toReads)
		// Under monotonic reads, these edges would lead on to the reads with positions, which bind the others anyway.
		if !g.MonotonicReads && len(setbacks.Unplaced) > 0 {
			addHardOrder(r, sessionPairs(v, writes(v), func(x int32) bool { return setbacks.Unplaced[v.Ops[x]] }, true))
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
