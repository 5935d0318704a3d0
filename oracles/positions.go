package oracles

// This file turns the numbers of order_by into an order.Log, which tells where the pending writes can have taken
// effect.

import (
	"fmt"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// whyNoGaps says why the gaps between the hints of order_by cannot be counted in any history, or returns "".
func (d *document) whyNoGaps() string {
	if d.shardHints != nil {
		return "the gaps in a log for each shard are not supported"
	}
	if d.orderBy == nil {
		return ""
	}
	if last := d.orderBy.write[len(d.orderBy.write)-1].name; !d.counts(last) {
		return fmt.Sprintf("%s is written as %s, which does not count the entries of a log", last, d.notationOf(last))
	}
	return ""
}

// statesOwnPositions reports whether the user has said that each write has a position of its own.
func (d *document) statesOwnPositions() bool {
	return d.hasHardOrderBy() && d.design.positionsAreStated && d.design.positions == positionsOwn
}

// findSharedPositions adds a finding for two completed writes that have one position. clock is the order of p.
func (d *document) findSharedPositions(n *numberedView, p *places, clock *order.Clock, r *order.Rules) {
	if n.Read == nil {
		r.OmitFrom(order.GapsStatement,
			"the model does not say which operations are reads, so two writes may share a position")
		return
	}
	byPosition := *d
	byPosition.unique = p.o.write
	// The last hint alone is the position, unless it starts again in each term.
	if last := len(p.o.write) - 1; last > 0 {
		if position := p.lastNumbers(clock); position != nil && n.growsAlong(clock, position) {
			byPosition.unique = p.o.write[last:]
		}
	}
	isInPosition := func(hint part) bool { return slices.Contains(partNames(byPosition.unique), hint.name) }
	if d.unique != nil && algo.All(d.unique, isInPosition) { // then unique finds them
		return
	}
	v := *n.forUnique()
	if allDiffer(&v, n.allKeys, partNames(byPosition.unique)) { // which is cheaper than to ask the model
		return
	}
	v.Hints = v.Hints.Without(func(op int32) bool { return v.Read[op] || !p.about(op) || n.countsAsIdle(op) })
	byPosition.findDuplicates(&v, r, n.scope)
}

// addLog adds the log to r if some write is pending. clock is the order of p. The position of an operation is the last
// of its hints, such as the index that follows a term. unique says that no two writes that need a place have the same.
func (n *numberedView) addLog(p *places, clock *order.Clock, unique bool, r *order.Rules) {
	if n.Read == nil || !r.WantsLogs && !n.hasPendingWrite() {
		return
	}
	own := n.design.positions == positionsOwn
	mayHaveRestarted := n.mayFollowRestart() // such numbers need not grow along the order of their key
	last := p.o.write[len(p.o.write)-1].name
	if slices.Contains(n.ranked, last) {
		if own {
			r.OmitFrom(order.GapsStatement, "some hints are not integers of 64 bits, so the gaps of %s are not used", last)
		}
		return
	}
	position := p.lastNumbers(clock)
	for op := range position {
		if mayHaveRestarted(int32(op)) {
			position[op] = order.InNever
		}
	}
	if position == nil || len(p.o.write) > 1 && !n.growsAlong(clock, position) {
		if own {
			r.OmitFrom(order.GapsStatement, "%s does not count the entries of one log, so its gaps are not used", last)
		}
		return
	}
	if own {
		n.correctReads(p, position)
	}
	isNeverNumbered := n.neverNumbered(clock.In)
	expiries := n.possibleExpiries()
	isExempt := func(op int32) bool {
		return !p.about(op) || isNeverNumbered[n.F[op]] || n.needsNoPosition(op)
	}
	r.Logs = append(r.Logs, order.Log{
		Position:     position,
		OwnPositions: own,
		MayBeIdle:    n.mayBeIdle,
		NoBatches:    unique,
		Exempt:       isExempt,
		MayShare:     func(op int32) bool { return len(expiries) > 1 && expiries[op] },
		Describe:     p.describe,
	})
}

// mayFollowRestart returns a function that reports whether the numbers of a key may have started again before an
// operation took effect. They cannot if it had returned before the first delete of the key was called.
func (n *numberedView) mayFollowRestart() func(op int32) bool {
	firstRemovals := n.firstRemovals()
	return func(op int32) bool {
		first := firstRemovals[n.Key[op]]
		return !n.allKeys && first >= 0 && !n.realTime().Precedes(op, first)
	}
}

// omitForRestarts says what is not checked of the pending writes to keys whose numbers may start again.
func (n *numberedView) omitForRestarts(r *order.Rules) {
	mayHaveRestarted := n.mayFollowRestart()
	isUnplaced := func(op int32) bool {
		return n.Info[op] && !n.Read[op] && mayHaveRestarted(op) && !n.needsNoPosition(op)
	}
	switch {
	case !slices.ContainsFunc(n.Positions(), isUnplaced):
	case n.design.positions == positionsOwn:
		r.OmitFrom(order.GapsStatement, "the numbers of a key may start again, so their gaps are not used "+
			"from its first delete on")
	case n.design.reads == readsExact:
		r.OmitFrom(readsSetting, "the numbers of a key may start again, so two reads of one number may disagree about "+
			"a pending write")
	}
}

// correctReads makes the position of each read that of the last entry which it saw, or removes it if that is not known.
func (n *numberedView) correctReads(p *places, position []int64) {
	for op := range int32(n.N) {
		switch {
		case !n.Read[op] || position[op] == order.InNever || p.o.ties == WriteBeforeRead:
		case p.o.ties == ReadBeforeWrite && !p.usesWriteHints(op):
			position[op]--
		default:
			position[op] = order.InNever
		}
	}
	if n.design.idleWrites != idleUnseen || n.mayBeIdle == nil {
		return
	}
	// A read that does not see idle writes may follow one that has a higher number. It cannot follow a later change.
	for _, ops := range n.Keys() {
		ops = slices.DeleteFunc(ops, func(op int32) bool { return n.Info[op] || position[op] == order.InNever })
		order.SortBy(ops, position)
		nextWriteMayBeIdle := false
		for len(ops) > 0 {
			first := len(ops) - 1 // of the operations with the highest number
			for first > 0 && position[ops[first-1]] == position[ops[first]] {
				first--
			}
			writes := slices.DeleteFunc(slices.Clone(ops[first:]), func(op int32) bool { return n.Read[op] })
			for _, op := range ops[first:] {
				if n.Read[op] && nextWriteMayBeIdle {
					position[op] = order.InNever
				}
			}
			if len(writes) > 0 {
				nextWriteMayBeIdle = algo.All(writes, func(op int32) bool { return n.mayBeIdle[op] })
			}
			ops = ops[:first]
		}
	}
}

// neverNumbered marks, by the code of their name, the writes that have completed, but never with a position. The store
// may not log them at all, as when a waiting client gets a lock that another releases.
func (n *numberedView) neverNumbered(position []int64) []bool {
	hasCompleted := make([]bool, len(n.FName))
	hasPosition := make([]bool, len(n.FName))
	for op, name := range n.F {
		if !n.Info[op] && !n.Read[op] {
			hasCompleted[name] = true
			hasPosition[name] = hasPosition[name] || position[op] != order.InNever
		}
	}
	for name := range hasCompleted {
		hasCompleted[name] = hasCompleted[name] && !hasPosition[name]
	}
	return hasCompleted
}

// possibleExpiries returns the pending writes that may stand for the end of a lease, which no client sees. Any number of
// them may share one position. A lock or a member of a set may be a key with a lease too.
func (n *numberedView) possibleExpiries() map[int32]bool {
	if !n.design.expiresTogether {
		return nil
	}
	expiries := map[int32]bool{}
	for op := range int32(n.N) {
		if !n.Info[op] || n.Read[op] {
			continue
		}
		name := n.CanonicalName(op)
		if name == "delete" || name == "release" || name == "remove" || n.Effect(op).Removal == history.Removes {
			expiries[op] = true
		}
	}
	return expiries
}

func (n *numberedView) hasPendingWrite() bool {
	return slices.ContainsFunc(n.Positions(), func(op int32) bool { return n.Info[op] && !n.Read[op] })
}

// needsNoPosition reports whether the store may perform a write without giving it a number of its own.
func (n *numberedView) needsNoPosition(op int32) bool {
	if n.isExcepted(op) {
		return true
	}
	var effect history.Effect
	switch {
	case n.Info[op]:
		effect = n.Effect(op)
	case n.mayBeIdle != nil && n.mayBeIdle[op]: // the effects of all writes are known then
		effect = history.Effect{Incidental: n.effects().incidental[op], Removal: n.effects().removal[op]}
	}
	// A store that numbers the values of each key may have no number for a delete.
	removes := effect.Removal == history.Removes || n.Info[op] && isDelete(n.View, op, effect.Removal)
	return effect.Incidental || !n.allKeys && removes
}

// lastNumbers returns the last hint of each operation that has a place on the clock, and order.InNever for the others.
// The result is nil if one of these hints is an array.
func (p *places) lastNumbers(clock *order.Clock) []int64 {
	numbers := slices.Repeat([]int64{order.InNever}, p.v.N)
	for op := range int32(p.v.N) {
		if clock.In[op] == order.InNever {
			continue
		}
		_, columns := p.at(op)
		number, isInt := columns[len(columns)-1].Int(op)
		if !isInt {
			return nil
		}
		numbers[op] = number
	}
	return numbers
}

// growsAlong reports whether no completed operation has a lower position than one that the clock puts before it. That
// is false of a counter that starts again in each term.
func (n *numberedView) growsAlong(clock *order.Clock, position []int64) bool {
	ops := algo.Filter(n.Positions(), func(op int32) bool { return !n.Info[op] && position[op] != order.InNever })
	order.SortBy(ops, clock.In)
	highest := slices.Repeat([]int64{order.InNever}, max(1, len(n.KeyName))) // by key, or for all in the first entry
	for _, op := range ops {
		log := n.logOf(op)
		if position[op] < highest[log] {
			return false
		}
		highest[log] = position[op]
	}
	return true
}
