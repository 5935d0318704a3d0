package order

// This file is recorded_keys.go for transactions. To their model, the whole database is one object, and its keys are
// cells. An oracle that compares only the operations of one key must not order transactions on different cells.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// cellsOf returns the cells that a transaction names. A name may occur several times.
func cellsOf(e *history.CellEffect) []history.Value { return slices.Concat(e.Read, e.Written, e.Other) }

// withCellsAsKeys returns the View in which each transaction says which key it is on, like the operations of a model
// that joins keys. That is v itself if there are no transactions.
func withCellsAsKeys(v *history.View) *history.View {
	if !hasObjectWith(v, func(e history.Effect) bool { return e.OnCells != nil }) {
		return v
	}
	seen := *v
	seen.Effects = func(index int32, pending bool) history.Effect {
		effect := v.Effects(index, pending)
		if effect.OnCells == nil {
			return effect
		}
		cells := slices.Compact(cellsOf(effect.OnCells))
		onKey := &history.KeyEffect{Effect: effect, SpansKeys: len(cells) != 1 || effect.OnCells.HasScan}
		if !onKey.SpansKeys {
			onKey.Key = cells[0].Text()
		}
		effect.OnKey = onKey
		return effect
	}
	return &seen
}

// sharingKeys lists, for each key of the View recorded and each cell, the operations with hints that are on it.
func sharingKeys(recorded *history.View, objects []int32) (groups [][]int32) {
	type keyOrCell struct {
		keyOrObject int32
		cell        history.Value
	}
	index := map[keyOrCell]int32{}
	add := func(at keyOrCell, op int32) {
		i, isNew := algo.Number(index, at)
		if isNew {
			groups = append(groups, nil)
		}
		if isNew || groups[i][len(groups[i])-1] != op {
			groups[i] = append(groups[i], op)
		}
	}
	for op := range int32(recorded.N) {
		switch cells := recorded.Effect(op).OnCells; {
		case len(recorded.Hints) > 0 && !recorded.Hints.HasAny(op):
		case cells == nil:
			add(keyOrCell{recorded.Key[op], history.Absent}, op)
		default:
			for _, cell := range cellsOf(cells) {
				add(keyOrCell{objects[op], cell}, op)
			}
		}
	}
	return groups
}

// withinGroups returns s, limited to the pairs of operations that are together in one of the groups.
func (s Source) withinGroups(v *history.View, groups [][]int32) Source {
	var pairs [][2]int32
	for _, ops := range groups {
		LatestBefore(s.Relation, v, ops, ops, func(a, b int32) { pairs = append(pairs, [2]int32{a, b}) })
	}
	limited := s
	limited.Relation, _ = NewEdges(v.N, pairs, s.Why) // no operation is before itself
	if s.Positions != nil {                           // these need a clock
		limited.Positions = nil
		seesPredecessors := algo.Map(v.Positions(), s.IsSeenBy)
		limited = limited.SeenBy(func(op int32) bool { return seesPredecessors[op] })
	}
	return limited
}
