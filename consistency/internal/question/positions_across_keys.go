package question

// This file tests exact positions between the keys of one log. The clause in positions.go compares the reads of each key.

import (
	"fmt"
	"slices"

	"pinyon/consistency/internal/levels"
	"pinyon/engine/order"
	"pinyon/engine/spec"
)

// testPositionsAcrossKeys leaves an order open if a read at some position follows a pending write of its key, although
// hard order puts a read of another key at that position before the write. The position cannot hold the write for one
// read and lack it for the other. But another order may use another pending write, so this is no violation.
func (s *Subhistory) testPositionsAcrossKeys(ops []int32) error {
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
		if read, write := splitPosition(r, source, ops); read >= 0 {
			q := s.question
			return &leftOpen{Reservation{
				Kind: spec.ClausePositions,
				What: "the reads at " + source.Positions.Describe(read) + " were not held to one state",
				Why: fmt.Sprintf("%s may have seen the pending %s, which comes after a read of another key at that position",
					q.Subject.Where(q.Whole[s.ops[read]]), q.Subject.Where(q.Whole[s.ops[write]])),
			}}
		}
	}
	return nil
}

// splitPosition returns such a read and its pending write, or -1 for both.
func splitPosition(r *order.Rules, source *order.Source, ops []int32) (read, write int32) {
	v := r.View
	// The reads of one position are next to each other in the order, apart from operations without one. By group, this is
	// the one that returned first among those of the latest position.
	earliest := map[int32]int32{}
	// Session order may put a read before a pending write that real time does not, so each process keeps its last read.
	type groupAndProcess struct{ group, process int32 }
	lastOf := map[groupAndProcess]int32{}
	pending := slices.Repeat([]int32{-1}, len(v.KeyName)) // by key: its last write, if that is pending
	for _, op := range ops {
		if !v.Read[op] {
			pending[v.Key[op]] = -1
			if v.Info[op] && !v.Idle[op] {
				pending[v.Key[op]] = op
			}
			continue
		}
		group, position, hasPosition := source.PositionOf(op)
		if !hasPosition {
			continue
		}
		sharesPosition := func(other int32) bool {
			_, otherPosition, _ := source.PositionOf(other)
			return otherPosition == position
		}
		first, isKnown := earliest[group]
		isKnown = isKnown && sharesPosition(first)
		if write := pending[v.Key[op]]; write >= 0 && isKnown && source.IsExactRead(op) {
			lacksWrite := func(other int32) bool {
				_, isOrdered := levels.Edge(r.Hard, other, write)
				return isOrdered && v.Key[other] != v.Key[op] && sharesPosition(other) && source.IsExactRead(other)
			}
			ofWriter, hasWriterRead := lastOf[groupAndProcess{group, v.Process[write]}]
			if lacksWrite(first) || hasWriterRead && lacksWrite(ofWriter) {
				return op, write
			}
		}
		if !isKnown || v.Ret[op] < v.Ret[first] {
			earliest[group] = op
		}
		lastOf[groupAndProcess{group, v.Process[op]}] = op
	}
	return -1, -1
}
