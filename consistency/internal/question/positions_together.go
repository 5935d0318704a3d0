package question

// This file helps a search to find an order that positions_across_keys.go does not leave open.

import (
	"encoding/binary"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
)

// SplitsPosition reports whether an order needs an unplaced write between two reads at one position. Call it within
// b.Run.
func (s *Subhistory) SplitsPosition(b budget.Budget, ops []int32) bool {
	return s.testPositionsAcrossKeys(b, ops) != nil
}

// KeepingPositionsTogether returns monitors that allow no unplaced write between two reads at one position. They do not
// ask whether it changes anything, or is in that log. So they are no condition, and only a pass under them counts.
func KeepingPositionsTogether(r *order.Rules) (all Monitors) {
	for i := range r.Hard {
		if source := &r.Hard[i]; source.Positions != nil && source.CrossKey {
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
	case isPlainRead(v, m.source, op):
		if m.isClosed && log == m.log && position == m.position {
			return op, false
		}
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
