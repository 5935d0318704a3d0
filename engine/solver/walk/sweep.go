package walk

// This file has the sweep, which goes along the log once for each cell, with the set of values that the cell can have.
// At a free position, any pending write that has been called may happen, even again. A set that grows too large is
// replaced by anyValue, until a result shows the cell. Both allow more than the history does, so a result that fits
// none of the values proves a violation.

import (
	"cmp"
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// The limits that keep the time of a sweep linear.
const (
	maxValues      = 256  // in a set
	maxStepsPerGap = 4096 // of pending writes
	maxStepsPerOp  = 1000 // for all cells together
	leastOps       = 5000 // a shorter history gets the steps of one this long
)

// visit is all the uses of a cell by one operation.
type visit []use

func (v visit) op() int32 { return v[0].op }

func (v visit) writes() bool {
	return slices.ContainsFunc(v, func(u use) bool { return u.verb != finds })
}

// sweep follows one cell.
type sweep struct {
	*layout
	*cell
	limits *Bounds
	// chain has the completed operations whose order is certain, apart from that of reads which see the same value.
	chain []visit
	// uncalled has the other writes, by their least cursor, until the sweep gets there.
	uncalled []visit
	// inGaps has the pending writes that need a free position, without those that repeat an action.
	inGaps  []visit
	actions map[action]bool
	// loose has the writes that may happen anywhere up to their greatest cursor, such as one without a hint.
	loose  []visit
	values []int64 // in ascending order
	steps  int64
}

// refuteByCells returns the proof for the first result that the sweeps find impossible, or nil. The first operation of
// the proof has that result.
func (l *layout) refuteByCells(b budget.Budget) (first *spec.Proof) {
	limits := l.Bounds
	if limits == nil {
		limits = BoundsOf(l.Rules, l.log)
	}
	stepsLeft := maxStepsPerOp * int64(max(l.view.N, leastOps))
	for c := range cellsOf(l.Machine, l.view) {
		s := &sweep{layout: l, cell: c, limits: limits, actions: map[action]bool{}, values: []int64{c.initial}}
		s.arrange()
		b.Charge(int64(len(c.uses)))
		b.Pause()
		b.Check()
		proof := s.run(b)
		if proof != nil && (first == nil || l.rank[proof.Ops[0]] < l.rank[first.Ops[0]]) {
			first = proof
		}
		const stepsToArrange = 16
		stepsLeft -= s.steps + stepsToArrange*int64(len(c.uses))
		if stepsLeft < 0 {
			break
		}
	}
	return first
}

// arrange sets chain and uncalled. It leaves out the reads whose place among the writes is not certain.
func (s *sweep) arrange() {
	var numbered []visit
	for rest := s.uses; len(rest) > 0; {
		n := 1
		for n < len(rest) && rest[n].op == rest[0].op {
			n++
		}
		v := visit(rest[:n])
		rest = rest[n:]
		if s.log.FreeUpTo(v.op()) != order.InNever && v[0].verb != mayRemove {
			numbered = append(numbered, v)
		} else if v.writes() {
			s.uncalled = append(s.uncalled, v)
		}
	}
	place := func(v visit) int64 { return 2*s.log.Position[v.op()] - int64(algo.OneIf(v.writes())) }
	algo.SortFunc(numbered, func(a, b visit) int {
		return cmp.Or(cmp.Compare(place(a), place(b)), cmp.Compare(s.rank[a.op()], s.rank[b.op()]))
	})
	var reads []visit // since the last write of the chain
	for _, v := range numbered {
		follows := len(s.chain) == 0 || s.isBefore(s.chain[len(s.chain)-1], v)
		switch {
		case follows && v.writes():
			reads = slices.DeleteFunc(reads, func(read visit) bool { return !s.isBefore(read, v) })
			s.chain = append(append(s.chain, reads...), v)
			reads = reads[:0]
		case follows:
			reads = append(reads, v)
		case v.writes():
			s.uncalled = append(s.uncalled, v)
		}
	}
	s.chain = append(s.chain, reads...)
	s.assertChainIsOrdered()
	algo.SortFunc(s.uncalled, func(a, b visit) int { return cmp.Compare(s.leastCursor(a), s.leastCursor(b)) })
}

// isBefore reports whether a comes before b in every order. Both must have positions.
func (s *sweep) isBefore(a, b visit) bool {
	return s.log.FreeUpTo(a.op()) < s.log.FreeUpTo(b.op()) || s.precedes(a.op(), b.op())
}

// leastCursor returns the least cursor of an operation that v can precede.
func (s *sweep) leastCursor(v visit) int64 {
	return s.limits.low[v.op()] + int64(algo.OneIf(s.need(v.op()) == order.NeedsAny))
}

// run returns the proof for the first impossible result, or nil.
func (s *sweep) run(b budget.Budget) *spec.Proof {
	cursor := beforeLog
	settled := -1 // the index in chain of the last operation that has left only one value
	for i, v := range s.chain {
		b.Pause()
		b.Check()
		next := s.log.FreeUpTo(v.op())
		if !s.callUpTo(cursor, next) {
			return nil
		}
		stepsBefore := s.steps
		s.fillGap(s.roomBefore(v, cursor), v[0])
		cursor = next
		after := s.valuesAfter(v)
		b.Charge((s.steps - stepsBefore) / 4)
		if len(after) == 0 {
			return s.proof(settled, i)
		}
		// A loose write may come between two reads at one position, whose order is then not known.
		if v.writes() || len(s.loose) == 0 {
			s.values = after
		}
		if len(s.values) == 1 && s.values[0] != anyValue {
			settled = i
		}
	}
	return nil
}

// roomBefore returns the number of free positions between a cursor and v. The log counts the position of a write that
// may be idle as free, but the cell may show that this write is not idle.
func (s *sweep) roomBefore(v visit, cursor int64) int64 {
	room := s.log.FreeUpTo(v.op()) - cursor
	if room == 0 || !s.ShowsChanges || s.need(v.op()) != order.NeedsOwnIfChanging {
		return room
	}
	writes := slices.DeleteFunc(slices.Clone(v), func(u use) bool { return u.verb == finds })
	alwaysChanges := len(writes) == 1 && (s.isContainer() || writes[0].verb == adds && writes[0].arg != 0)
	return room - int64(algo.OneIf(alwaysChanges))
}

// callUpTo makes inGaps and loose the writes that can happen between two cursors. It reports false if the sweep cannot
// follow these.
func (s *sweep) callUpTo(from, to int64) bool {
	for len(s.uncalled) > 0 && s.leastCursor(s.uncalled[0]) <= to {
		v := s.uncalled[0]
		s.uncalled = s.uncalled[1:]
		switch {
		case s.isContainer() && v[0].verb == adds:
			return false
		case s.need(v.op()) != order.NeedsAny:
			s.loose = append(s.loose, v)
		case len(v) > 1:
			s.inGaps = append(s.inGaps, v)
		case !s.actions[v[0].action]:
			s.actions[v[0].action] = true
			s.inGaps = append(s.inGaps, v)
		}
	}
	s.loose = slices.DeleteFunc(s.loose, func(v visit) bool { return s.limits.high[v.op()] < from })
	return len(s.loose) <= maxValues
}

// fillGap adds the values that the writes outside the chain can lead to, within so many free positions. next is what
// follows the gap.
func (s *sweep) fillGap(room int64, next use) {
	writes := s.inGaps
	switch {
	case len(s.loose) > 0:
		writes = slices.Concat(writes, s.loose)
		room = afterLog
	case room == 0 || len(writes) == 0:
		return
	case !s.isContainer() && next.verb == finds && slices.Contains(s.values, next.arg):
		return // no other value would be left
	}
	lastStep := s.steps + maxStepsPerGap
	for fresh := slices.Clone(s.values); room > 0 && len(fresh) > 0; room-- {
		if len(s.values) > maxValues || s.steps+int64(len(fresh)*len(writes)) > lastStep {
			s.values = []int64{anyValue}
			return
		}
		fresh = s.addSuccessors(fresh, writes)
	}
}

// addSuccessors adds the values to which one of the writes leads from one of the given values. It returns the new ones.
func (s *sweep) addSuccessors(from []int64, writes []visit) (fresh []int64) {
	for _, value := range from {
		for _, write := range writes {
			next, isLegal := s.apply(value, write)
			if at, isKnown := slices.BinarySearch(s.values, next); isLegal && !isKnown {
				s.values = slices.Insert(s.values, at, next)
				fresh = append(fresh, next)
			}
		}
	}
	return fresh
}

// valuesAfter returns the values that v can leave, in ascending order.
func (s *sweep) valuesAfter(v visit) []int64 {
	after := make([]int64, 0, len(s.values))
	for _, value := range s.values {
		if next, isLegal := s.apply(value, v); isLegal {
			after = append(after, next)
		}
	}
	slices.Sort(after)
	if len(after) > maxValues || len(after) > 0 && after[0] == anyValue {
		return []int64{anyValue}
	}
	return slices.Compact(after)
}

func (s *sweep) apply(value int64, v visit) (next int64, isLegal bool) {
	s.steps++
	for _, u := range v {
		value, isLegal = s.after(value, u)
		if !isLegal {
			break
		}
	}
	return value, isLegal
}
