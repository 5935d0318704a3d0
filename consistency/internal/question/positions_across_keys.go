package question

// This file tests exact positions between the keys of one log. The clause in positions.go compares the reads of each key.
//
// Hard order keeps a completed write with a position from coming between two reads at one position. Nothing does that
// for an unplaced write, which is one that is pending or has no position.

import (
	"fmt"
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/views"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/remark"
)

// testPositionsAcrossKeys leaves an order open if it needs an unplaced write between two reads at one position. The
// position cannot hold the write for one read and lack it for the other. But another order may use another write, so
// this is no violation.
func (s *Subhistory) testPositionsAcrossKeys(b budget.Budget, ops []int32) error {
	r := s.Rules()
	v := r.View
	if len(v.KeyName) < 2 {
		return nil
	}
	for i := range r.Hard {
		source := &r.Hard[i]
		if source.Positions == nil || !source.CrossKey {
			continue
		}
		if write, read := s.findSplitPosition(b, source, ops); write >= 0 {
			q := s.question
			return &leftOpen{Reservation{
				Warning: remark.PositionsUnchecked,
				Kind:    spec.ClausePositions,
				What:    "the reads at " + source.Positions.Describe(read) + " were not held to one state",
				Why: fmt.Sprintf("the pass rests on an execution in which %s takes effect between two of them",
					q.Subject.Where(q.Whole[s.ops[write]])),
			}}
		}
	}
	return nil
}

// findSplitPosition returns an unplaced write that must come between two reads at one position, and the first read at
// that position. It returns -1 for both if there is none.
func (s *Subhistory) findSplitPosition(b budget.Budget, source *order.Source, ops []int32) (write, read int32) {
	r := s.Rules()
	v := r.View
	mayChange := algo.Map(v.Positions(), func(op int32) bool { return !v.Read[op] && (v.Idle == nil || !v.Idle[op]) })
	// Most orders have no such write between two such reads, which shows without stepping the model.
	if len(splitPositions(r, source, ops, unplacedWrites(r, source, ops, mayChange))) == 0 {
		return -1, -1
	}
	changes := mayChange
	spec.Speculate(func() { changes = s.changesIn(b, ops, mayChange) })
	writesOf := unplacedWrites(r, source, ops, changes)
	readsOf := splitPositions(r, source, ops, writesOf)
	if len(readsOf) == 0 {
		return -1, -1
	}
	rearrangements := views.NewRearrangements(b, r, ops, changes)
	// A write does not advance the position of another log, so it may well come between two reads there.
	for _, log := range algo.SortedKeys(readsOf) {
		if write, read := rearrangements.WriteBetween(readsOf[log], writesOf[log]); write >= 0 {
			return write, read
		}
	}
	return -1, -1
}

// isPlainRead reports whether op is a read whose position is exact, or would be if every write had a position. A pass
// that needs that excuse gets a reservation too, as it does for the reads of one key.
func isPlainRead(v *history.View, source *order.Source, op int32) bool {
	return v.Read[op] && source.IsExactRead(op) || isExcused(v, source, op)
}

// changesIn returns a copy of mayChange without the operations that leave their key's state as it is in an order.
func (s *Subhistory) changesIn(b budget.Budget, ops []int32, mayChange []bool) []bool {
	v := s.Rules().View
	changes := slices.Clone(mayChange)
	model := spec.Deterministic(s.question.PlainMachines(b.Context(), v)())
	states := map[int32]int32{} // by key
	for _, op := range ops {
		b.Check()
		state, isKnown := states[v.Key[op]]
		if !isKnown {
			state = model.Init(v.Key[op])
		}
		if next, isLegal := model.Step(state, op); isLegal {
			changes[op] = changes[op] && next != state
			states[v.Key[op]] = next
		}
	}
	return changes
}

// unplacedWrites returns, for each log, the unplaced writes of an order that are known to be in that log. changes marks
// the operations that count as writes.
func unplacedWrites(r *order.Rules, source *order.Source, ops []int32, changes []bool) map[int32][]int32 {
	v := r.View
	within := source.Relation.(*order.Clock).Within
	writesOf := map[int32][]int32{}
	seenIn := map[int32]int32{} // by key: the log of a plain read before the key's next write
	for _, op := range slices.Backward(ops) {
		log, _, hasPosition := source.PositionOf(op)
		if !changes[op] {
			if isPlainRead(v, source, op) {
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
		case within == nil:
			writesOf[0] = append(writesOf[0], op)
		case within[op] >= 0:
			writesOf[within[op]] = append(writesOf[within[op]], op)
		}
	}
	return writesOf
}

// splitPositions returns, for each log, the plain reads of each position at which an order has one of the log's writes
// between two of them.
func splitPositions(r *order.Rules, source *order.Source, ops []int32, writesOf map[int32][]int32) map[int32][][]int32 {
	if len(writesOf) == 0 {
		return nil
	}
	logOf := map[int32]int32{} // by write
	for log, writes := range writesOf {
		for _, write := range writes {
			logOf[write] = log
		}
	}
	type logPosition struct {
		log      int32
		position int64
	}
	readsAt := map[logPosition][]int32{}
	writesSoFar := map[int32]int{}        // by log
	writesBefore := map[logPosition]int{} // writesSoFar at the position's first read
	var split []logPosition
	for _, op := range ops {
		if log, isWrite := logOf[op]; isWrite {
			writesSoFar[log]++
		}
		if !isPlainRead(r.View, source, op) {
			continue
		}
		var at logPosition
		at.log, at.position, _ = source.PositionOf(op)
		if readsAt[at] == nil {
			writesBefore[at] = writesSoFar[at.log]
		}
		readsAt[at] = append(readsAt[at], op)
		if writesSoFar[at.log] > writesBefore[at] {
			split = append(split, at)
			writesBefore[at] = len(ops) // so that the position is listed only once
		}
	}
	readsOf := map[int32][][]int32{}
	for _, at := range split {
		readsOf[at.log] = append(readsOf[at.log], readsAt[at])
	}
	return readsOf
}
