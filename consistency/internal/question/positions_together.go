package question

// This file helps a search to find an order that positions_unplaced.go does not leave open.

import (
	"cmp"
	"encoding/binary"
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// SplitsPosition reports whether an order needs an unplaced write within one position. Call it within b.Run.
func (s *Subhistory) SplitsPosition(b budget.Budget, ops []int32) bool {
	return s.testUnplacedWrites(b, ops) != nil
}

// WithWritesBeforeReads returns a copy of an order in which each pending write that stood within a position comes just
// before the first read at that position. Strategies place a pending write only when a result needs it, so the reads
// that fit either way come first. The caller must confirm the new order.
func (s *Subhistory) WithWritesBeforeReads(ops []int32) []int32 {
	r := s.Rules()
	v := r.View
	isPendingWrite := algo.Map(v.Positions(), func(op int32) bool { return v.Info[op] && !v.Read[op] })
	index := indexesIn(v, ops)
	newPlace := algo.Map(index, func(i int) int { return 2 * i }) // the odd numbers are for the writes that move
	for i := range r.Hard {
		source := &r.Hard[i]
		if source.Positions == nil {
			continue
		}
		writesOf := unplacedWrites(r, source, ops, isPendingWrite)
		for log, groups := range splitPositions(r, source, ops, writesOf) {
			for _, group := range groups {
				first, last := extentOf(group, index)
				for _, write := range writesOf[log] {
					if first < index[write] && index[write] < last {
						newPlace[write] = min(newPlace[write], 2*first-1)
					}
				}
			}
		}
	}
	moved := slices.Clone(ops)
	algo.SortStableFunc(moved, func(a, b int32) int { return cmp.Compare(newPlace[a], newPlace[b]) })
	return moved
}

// KeepingPositionsTogether returns monitors that allow no unplaced write between a read and a later operation at its
// position. They do not ask whether the write changes anything, or is in that log. So they are no condition, and only a
// pass under them counts.
func KeepingPositionsTogether(r *order.Rules) (all Monitors) {
	for i := range r.Hard {
		if source := &r.Hard[i]; source.Positions != nil {
			all = append(all, &togetherMonitor{view: r.View, source: source, log: -1})
		}
	}
	return all
}

// togetherMonitor is one of the monitors of KeepingPositionsTogether.
type togetherMonitor struct {
	view   *history.View
	source *order.Source
	// log and position are those of the last plain read. isClosed says that an unplaced write has followed it.
	log      int32
	position int64
	isClosed bool
}

func (m *togetherMonitor) Admit(op int32) (obstacle int32, ok bool) {
	v := m.view
	switch log, position, hasPosition := m.source.PositionOf(op); {
	case m.isClosed && hasPosition && !v.Info[op] && log == m.log && position == m.position:
		return op, false
	case isPlainRead(v, m.source, op):
		m.log = log
		m.position = position
		m.isClosed = false
	case !v.Read[op] && (v.Info[op] || !hasPosition):
		m.isClosed = true
	}
	return -1, true
}

func (m *togetherMonitor) AppendState(state []byte) []byte {
	state = binary.AppendVarint(state, int64(m.log))
	state = binary.AppendVarint(state, m.position)
	if m.isClosed {
		return append(state, 1)
	}
	return append(state, 0)
}

func (m *togetherMonitor) Clone() Monitor              { return new(*m) }
func (m *togetherMonitor) Distinguishes(op int32) bool { return !m.view.Info[op] }

func (m *togetherMonitor) Explain(int32, int32, func(int32) string) spec.Finding {
	return spec.Finding{}
}
