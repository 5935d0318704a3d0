package question

// This file helps a search to find an order that positions_unplaced.go does not leave open, or to show that there
// is none.

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/taxonomy"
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
	index := order.Places(ops, v.N)
	newPlace := algo.Map(index, func(i int32) int32 { return 2 * i }) // the odd numbers are for the writes that move
	for i := range r.Hard {
		source := &r.Hard[i]
		if source.Positions == nil {
			continue
		}
		isRead := plainReads(r.View, source)
		writesOf := unplacedWrites(r, source, ops, isRead, isPendingWrite)
		for log, groups := range splitPositions(r, source, ops, isRead, writesOf) {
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
	return append(state, byte(algo.OneIf(m.isClosed)))
}

func (m *togetherMonitor) Clone() Monitor              { return new(*m) }
func (m *togetherMonitor) Distinguishes(op int32) bool { return !m.view.Info[op] }

func (m *togetherMonitor) Explain(int32, int32, func(int32) string) spec.Finding {
	return spec.Finding{}
}

// PositionsMonitors returns the monitors of the rule that a change which follows an exact read has a higher position,
// so that no operation at the position of that read can follow it. They refuse no correct store, but under them a
// search must not place a read as soon as it fits. The result is nil if the level does not take positions as exact.
func (q *Question) PositionsMonitors(ctx context.Context, r *order.Rules) (all Monitors) {
	for i := range r.Hard {
		if source := &r.Hard[i]; source.Positions != nil && q.placed != nil && !q.Level.HasOwnValidity {
			all = append(all, &splitMonitor{
				view: r.View, source: source, model: spec.Deterministic(q.PlainMachines(ctx, r.View)()),
				states: slices.Repeat([]int32{-1}, len(r.View.KeyName)), open: map[int32]openPosition{},
			})
		}
	}
	return all
}

// splitMonitor is one of the PositionsMonitors.
type splitMonitor struct {
	view   *history.View
	source *order.Source
	model  spec.Machine
	states []int32                // by key, or -1 before its first operation
	open   map[int32]openPosition // by log
}

// openPosition is the last position at which a log has been read, and such a read. write is the first change since then, or -1.
type openPosition struct {
	position    int64
	read, write int32
}

// Admit implements Monitor. The obstacle is the read.
func (m *splitMonitor) Admit(op int32) (obstacle int32, ok bool) {
	log, position, isPlaced := m.source.PositionOf(op)
	isPlaced = isPlaced && !m.view.Info[op]
	at, isOpen := m.open[log]
	switch {
	case !isPlaced:
	case m.source.OccupiesPosition(op):
		delete(m.open, log)
	case isOpen && at.position == position && at.write >= 0:
		return at.read, false
	case m.source.IsExactRead(op):
		m.open[log] = openPosition{position: position, read: op, write: -1}
	}
	if m.step(op) && !isPlaced {
		log, isNumbered := m.source.LogOfUnplacedWrite(op)
		if at, isOpen = m.open[log]; !isNumbered { // the numbers may start again after it
			delete(m.open, log)
		} else if isOpen && at.write < 0 {
			at.write = op
			m.open[log] = at
		}
	}
	return -1, true
}

// step applies op to the model, and reports whether that has certainly changed its key.
func (m *splitMonitor) step(op int32) bool {
	key := m.view.Key[op]
	before := m.states[key]
	if before < 0 {
		before = m.model.Init(key)
	}
	after, isLegal := m.model.Step(before, op)
	if isLegal {
		m.states[key] = after
	}
	return isLegal && !m.view.Read[op] && !spec.MayLeaveUnchanged(m.model, before, op, after)
}

func (m *splitMonitor) AppendState(state []byte) []byte {
	state = binary.AppendVarint(appendNumbers(state, m.states), int64(len(m.open)))
	for _, log := range algo.SortedKeys(m.open) {
		at := m.open[log]
		state = binary.AppendVarint(appendNumbers(state, []int32{log, at.write}), at.position)
	}
	return state
}

func (m *splitMonitor) Clone() Monitor {
	return &splitMonitor{m.view, m.source, m.model, slices.Clone(m.states), maps.Clone(m.open)}
}

func (m *splitMonitor) Distinguishes(int32) bool { return true }

func (m *splitMonitor) Explain(op, read int32, text func(int32) string) spec.Finding {
	log, _, _ := m.source.PositionOf(op)
	words := fmt.Sprintf("%s follows %s, although it reports %s. That write has a higher position, since it follows a "+
		"read at this one", text(op), text(m.open[log].write), m.source.Positions.Describe(read))
	return spec.Finding{Name: taxonomy.Disagreement, Text: words}
}
