package question

// This file tests exact positions between the keys of one log. The clause in positions.go compares the reads of each key.

import (
	"fmt"
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/solver/views"
	"pinyon/engine/spec"
)

// testPositionsAcrossKeys leaves an order open if it needs a pending write between two reads at one position. The
// position cannot hold the write for one read and lack it for the other. But another order may use another pending
// write, so this is no violation.
func (s *Subhistory) testPositionsAcrossKeys(b budget.Budget, ops []int32) error {
	r := s.Rules()
	v := r.View
	if len(v.KeyName) < 2 || !slices.ContainsFunc(ops, func(op int32) bool { return v.Info[op] }) {
		return nil
	}
	for i := range r.Hard {
		source := &r.Hard[i]
		if source.Positions == nil || !source.CrossKey {
			continue
		}
		groups, anyIsSplit := readsByPosition(r, source, ops)
		if !anyIsSplit {
			continue
		}
		if write, read := views.PendingWriteBetween(b, r, ops, groups); write >= 0 {
			q := s.question
			return &leftOpen{Reservation{
				Kind: spec.ClausePositions,
				What: "the reads at " + source.Positions.Describe(read) + " were not held to one state",
				Why: fmt.Sprintf("the pass rests on an execution in which the pending %s takes effect between two of them",
					q.Subject.Where(q.Whole[s.ops[write]])),
			}}
		}
	}
	return nil
}

// readsByPosition groups the exact reads of an order by their position. anyIsSplit says that some pending operation
// stands between two reads of one group.
func readsByPosition(r *order.Rules, source *order.Source, ops []int32) (groups [][]int32, anyIsSplit bool) {
	type logPosition struct {
		log      int32
		position int64
	}
	groupAt := map[logPosition]int{}
	var pendingBefore []int // by group: how many pending operations stand before its first read
	pending := 0
	for _, op := range ops {
		if r.View.Info[op] {
			pending++
		}
		log, position, hasPosition := source.PositionOf(op)
		if !hasPosition || !r.View.Read[op] || !source.IsExactRead(op) {
			continue
		}
		group, exists := groupAt[logPosition{log, position}]
		if !exists {
			group = len(groups)
			groupAt[logPosition{log, position}] = group
			groups = append(groups, nil)
			pendingBefore = append(pendingBefore, pending)
		}
		groups[group] = append(groups[group], op)
		anyIsSplit = anyIsSplit || pending > pendingBefore[group]
	}
	return groups, anyIsSplit
}
