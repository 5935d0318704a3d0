package question

// This file tests the parts of exact positions that no search enforces, and gives a reservation where an order breaks one.
// The clause in positions.go compares only the reads of each key.
//
// A read has seen all writes up to its position, so a write that follows the read has a higher one. No operation with the
// read's position can then follow that write. Hard order ensures this for a completed write with a position, but not for
// an unplaced write, which is one that is pending or has no position. The operation that follows may be a read of
// another key, or an attempt: a write that may have changed nothing, such as a refused compare-and-set.

import (
	"fmt"
	"slices"

	"pinyon/consistency/internal/levels"
	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/views"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/remark"
)

// testUnplacedWrites leaves an order open if it needs an unplaced write between a read and a later operation at its
// position. The position cannot lack the write for the one and hold it for the other. But another order may use another
// write, so only a search can show a violation (PositionsMonitors).
func (s *Subhistory) testUnplacedWrites(b budget.Budget, ops []int32) error {
	r := s.Rules()
	for i := range r.Hard {
		source := &r.Hard[i]
		if source.Positions == nil {
			continue
		}
		if write, read := s.findSplitPosition(b, source, ops); write >= 0 {
			q := s.question
			return &leftOpen{Reservation{
				Warning: remark.PositionsUnchecked,
				Kind:    spec.ClausePositions,
				What:    "the operations at " + source.Positions.Describe(read) + " were not held to one state",
				Why: fmt.Sprintf("the pass rests on an execution in which %s takes effect between two of them",
					q.Subject.Where(q.Whole[s.ops[write]])),
			}}
		}
	}
	return nil
}

// findSplitPosition returns an unplaced write that must come within one position, and the first read at that position.
// It returns -1 for both if there is none.
func (s *Subhistory) findSplitPosition(b budget.Budget, source *order.Source, ops []int32) (write, read int32) {
	v := s.Rules().View
	mayChange := algo.Map(v.Positions(), func(op int32) bool { return !v.Read[op] && (v.Idle == nil || !v.Idle[op]) })
	// Most orders have no such write within a position, which shows without stepping the model.
	if !maySplitPosition(v, source, ops, mayChange) {
		return -1, -1
	}
	isRead := plainReads(v, source)
	// To count every possible write as a change only adds constraints, and spares the replay. But unplacedWrites needs
	// the true changes to tell the log of a write, and whether a completed one was seen.
	isCompletedAndUnplaced := func(op int32) bool { return mayChange[op] && !v.Info[op] && !source.HasPosition(op) }
	if source.Relation.(*order.Clock).Within == nil && !slices.ContainsFunc(ops, isCompletedAndUnplaced) {
		if write, _ := s.splitByChanges(b, source, ops, isRead, mayChange); write < 0 {
			return -1, -1
		}
	}
	changes := mayChange
	spec.Speculate(func() { changes = s.changesIn(b, ops, mayChange) })
	return s.splitByChanges(b, source, ops, isRead, changes)
}

// splitByChanges is findSplitPosition for the given plain reads, and the operations that count as writes.
func (s *Subhistory) splitByChanges(b budget.Budget, source *order.Source, ops []int32, isRead, changes []bool) (write, read int32) {
	r := s.Rules()
	v := r.View
	writesOf := unplacedWrites(r, source, ops, isRead, changes)
	groupsOf := splitPositions(r, source, ops, isRead, writesOf)
	if len(groupsOf) == 0 {
		return -1, -1
	}
	index := order.Places(ops, v.N)
	if uses := s.cellUses(b); uses != nil {
		// One key holds all that transactions touch, so no rearrangement could move an attempt past any write.
		for _, log := range algo.SortedKeys(groupsOf) {
			isWrite := algo.Set(writesOf[log])
			for i, group := range groupsOf[log] {
				first, last := extentOf(group, index)
				if write := writeBeforeAttempt(r, uses, ops[first:last+1], group, isWrite); write >= 0 {
					return write, group.Reads[0]
				}
				groupsOf[log][i].Attempts = nil
			}
		}
		if len(v.KeyName) == 1 {
			return -1, -1
		}
	}
	rearrangements := views.NewRearrangements(b, r, withinExtents(ops, index, groupsOf), changes)
	// A write does not advance the position of another log, so it may well come between two reads there.
	for _, log := range algo.SortedKeys(groupsOf) {
		if write, read := rearrangements.WriteBetween(groupsOf[log], writesOf[log]); write >= 0 {
			return write, read
		}
	}
	return -1, -1
}

// extentOf returns the indexes of a group's first read, and of its last operation.
func extentOf(group views.SamePosition, index []int32) (first, last int32) {
	for _, op := range slices.Concat(group.Reads, group.Attempts) {
		last = max(last, index[op])
	}
	return index[group.Reads[0]], last
}

// withinExtents returns the operations of an order that lie in the extent of some group. Only these can be forced between
// two operations of a group, because whatever must follow an operation does follow it in the order.
func withinExtents(ops, index []int32, groupsOf map[int32][]views.SamePosition) (within []int32) {
	ends := make([]int, len(ops)) // by index: where the longest extent ends that starts there
	for _, groups := range groupsOf {
		for _, group := range groups {
			first, last := extentOf(group, index)
			ends[first] = max(ends[first], int(last)+1)
		}
	}
	end := 0
	for i, op := range ops {
		end = max(end, ends[i])
		if i < end {
			within = append(within, op)
		}
	}
	return within
}

// cellUses returns the steps of the operations if those are transactions, and otherwise nil.
func (s *Subhistory) cellUses(b budget.Budget) *spec.CellUses {
	if !s.question.Subject.Transactional {
		return nil
	}
	return s.question.InterruptibleSubject(b.Context()).Transactions(b.Context(), s.Rules().View, nil)
}

// writeBeforeAttempt returns an unplaced write that must follow a read of the group in the order ops, and that changes a
// cell which a later attempt of the group uses. It returns -1 if there is none.
func writeBeforeAttempt(r *order.Rules, uses *spec.CellUses, ops []int32, group views.SamePosition,
	isWrite map[int32]bool) int32 {
	changesCellOf := func(write, other int32) bool {
		return slices.ContainsFunc(uses.Steps[write], func(change spec.CellUse) bool {
			usesCell := func(step spec.CellUse) bool { return step.Cell == change.Cell || step.Cell < 0 } // as a scan does
			return change.Kind.Updates() && slices.ContainsFunc(uses.Steps[other], usesCell)
		})
	}
	isRead, isAttempt := algo.Set(group.Reads), algo.Set(group.Attempts)
	var readsSoFar, writesAfterRead []int32
	for _, op := range ops {
		switch {
		case isRead[op]:
			readsSoFar = append(readsSoFar, op)
		case isAttempt[op]:
			if at := slices.IndexFunc(writesAfterRead, func(write int32) bool { return changesCellOf(write, op) }); at >= 0 {
				return writesAfterRead[at]
			}
		case isWrite[op]:
			precedesWrite := func(read int32) bool {
				_, isOrdered := levels.Edge(r.Hard, read, op)
				return isOrdered || changesCellOf(op, read)
			}
			if slices.ContainsFunc(readsSoFar, precedesWrite) {
				writesAfterRead = append(writesAfterRead, op)
			}
		}
	}
	return -1
}

// maySplitPosition reports whether an order has an unplaced write of any log between two operations at one position.
// It asks the model nothing, and so is much quicker than splitPositions.
func maySplitPosition(v *history.View, source *order.Source, ops []int32, mayChange []bool) bool {
	type start struct {
		position     int64
		writesBefore int
	}
	isUnplaced := func(op int32) bool { return v.Info[op] || !source.HasPosition(op) }
	if !slices.ContainsFunc(ops, func(op int32) bool { return mayChange[op] && isUnplaced(op) }) {
		return false
	}
	starts := map[int32]start{} // by log, of the last position that it has reached
	writes := 0
	for _, op := range ops {
		if isUnplaced(op) {
			if mayChange[op] {
				writes++
			}
			continue
		}
		log, position, _ := source.PositionOf(op)
		switch last, isKnown := starts[log]; {
		case !isKnown || last.position < position:
			starts[log] = start{position, writes}
		case last.position > position || last.writesBefore < writes: // a log that starts again may repeat a position
			return true
		}
	}
	return false
}

// isPlainRead reports whether op is a read whose position is exact, or would be if every write had a position. A pass
// that needs that excuse gets a reservation too, as it does for the reads of one key.
func isPlainRead(v *history.View, source *order.Source, op int32) bool {
	return v.Read[op] && source.IsExactRead(op) || isExcused(v, source, op)
}

// plainReads returns isPlainRead for every operation. Each answer asks the model, so callers keep them.
func plainReads(v *history.View, source *order.Source) []bool {
	return algo.Map(v.Positions(), func(op int32) bool { return isPlainRead(v, source, op) })
}

// changesIn returns a copy of mayChange without the operations that leave their key's state as it is in an order.
func (s *Subhistory) changesIn(b budget.Budget, ops []int32, mayChange []bool) []bool {
	changes := slices.Clone(mayChange)
	replay := s.question.PlainReplay(b.Context(), s.Rules().View)
	for _, op := range ops {
		b.Check()
		if before, after, isLegal := replay.Step(op); isLegal && after == before {
			changes[op] = false
		}
	}
	return changes
}

// unplacedWrites returns, for each log, the unplaced writes of an order that are known to be in that log. isRead marks
// the plain reads, and changes the operations that count as writes.
func unplacedWrites(r *order.Rules, source *order.Source, ops []int32, isRead, changes []bool) map[int32][]int32 {
	v := r.View
	clock := source.Relation.(*order.Clock)
	writesOf := map[int32][]int32{}
	seenIn := map[int32]int32{} // by key: the log of a plain read before the key's next write
	for _, op := range slices.Backward(ops) {
		log, _, hasPosition := source.PositionOf(op)
		if !changes[op] {
			if isRead[op] {
				seenIn[v.Key[op]] = log
			}
			continue
		}
		readersLog, wasSeen := seenIn[v.Key[op]]
		delete(seenIn, v.Key[op])
		switch {
		case hasPosition && !v.Info[op]:
		case wasSeen:
			writesOf[readersLog] = append(writesOf[readersLog], op)
		case !v.Info[op]: // the store may not number such a write, and no read with a position relies on it
		case clock.GroupOf(op) >= 0:
			writesOf[clock.GroupOf(op)] = append(writesOf[clock.GroupOf(op)], op)
		}
	}
	return writesOf
}

// splitPositions returns, for each log, the operations of each position at which an order has one of the log's writes
// between a plain read and a later one of them.
func splitPositions(
	r *order.Rules, source *order.Source, ops []int32, isRead []bool, writesOf map[int32][]int32,
) map[int32][]views.SamePosition {
	if len(writesOf) == 0 {
		return nil
	}
	v := r.View
	logOf := map[int32]int32{} // by write
	for log, writes := range writesOf {
		for _, write := range writes {
			logOf[write] = log
		}
	}
	// The reads of one key need not stand together, because the clause in positions.go compares their results.
	comparesReads := source.CrossKey && len(v.KeyName) > 1
	type logPosition struct {
		log      int32
		position int64
	}
	groups := map[logPosition]views.SamePosition{}
	writesSoFar := map[int32]int{}        // by log
	writesBefore := map[logPosition]int{} // writesSoFar at the position's first read
	var split []logPosition
	for _, op := range ops {
		if log, isWrite := logOf[op]; isWrite {
			writesSoFar[log]++
		}
		log, position, hasPosition := source.PositionOf(op)
		if !hasPosition || v.Info[op] || source.OccupiesPosition(op) {
			continue
		}
		at := logPosition{log, position}
		group := groups[at]
		if group.Reads == nil {
			writesBefore[at] = writesSoFar[log]
		}
		if isRead[op] {
			group.Reads = append(group.Reads, op)
		} else {
			group.Attempts = append(group.Attempts, op)
		}
		groups[at] = group
		if writesSoFar[log] > writesBefore[at] && (comparesReads || !isRead[op]) {
			split = append(split, at)
			writesBefore[at] = len(ops) // so that the position is listed only once
		}
	}
	groupsOf := map[int32][]views.SamePosition{}
	for _, at := range split {
		groupsOf[at.log] = append(groupsOf[at.log], groups[at])
	}
	return groupsOf
}
