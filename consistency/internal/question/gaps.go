package question

// This file enforces that a pending write needs a free position in the store's log (order.Log), which is one of the
// conditions of monitor.go.

import (
	"context"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/phrase"
	"pinyon/internal/taxonomy"
)

// gapMonitor follows an order through a log in which each write has a position of its own.
type gapMonitor struct {
	log  *order.Log
	view *history.View
	// changes steps the model, to tell which writes are idle. It is nil if that cannot matter.
	changes *numberingMonitor
	cursors []logCursor // by key, or one for all
}

// logCursor is what a gapMonitor remembers of one log.
type logCursor struct {
	last   int32 // the last completed operation that has a position, or -1
	filled int32 // how many positions the pending writes after it have taken
	isOpen bool  // further writes may share the last of these positions
}

// newGapMonitor returns the monitor of log for the subhistory of s that has the rules r.
func newGapMonitor(log *order.Log, r *order.Rules, s *spec.Subject, newMachine func() spec.Machine) *gapMonitor {
	v := r.View
	logs := max(1, len(v.KeyName))
	if log.AllKeys() {
		logs = 1
	}
	m := &gapMonitor{log: log, view: v, cursors: slices.Repeat([]logCursor{{last: -1}}, logs)}
	dependsOnChange := func(op int32) bool {
		return log.Need(op) == order.NeedsOwnIfChanging || log.Need(op) == order.NeedsNoChange
	}
	if slices.ContainsFunc(v.Positions(), dependsOnChange) {
		m.changes = newNumberingMonitor(order.Numbering{}, r, s, newMachine())
	}
	return m
}

func (m *gapMonitor) cursorOf(op int32) *logCursor {
	if m.log.AllKeys() {
		return &m.cursors[0]
	}
	return &m.cursors[m.view.Key[op]]
}

// Admit implements Monitor. The obstacle is the last operation with a position before the pending writes, or op
// itself if another write has its position.
func (m *gapMonitor) Admit(op int32) (obstacle int32, ok bool) {
	obstacle, _ = m.placeAndTell(op)
	return obstacle, obstacle < 0
}

// placeAndTell is Admit, whose obstacle is -1 if there is none. occupies says that op may be idle, but needs its
// position in this order.
func (m *gapMonitor) placeAndTell(op int32) (obstacle int32, occupies bool) {
	var key numberedKey
	if m.changes != nil && !m.view.Idle[op] {
		key = m.changes.keys[m.view.Key[op]]
		changes := m.changes.step(&key, op).changes
		occupies = changes && m.log.Need(op) == order.NeedsOwnIfChanging
		if changes && m.log.Need(op) == order.NeedsNoChange {
			return op, false
		}
	}
	cursor := m.cursorOf(op)
	switch free := m.log.FreeUpTo(op); {
	case m.log.Need(op).IsForFreePosition() && cursor.last >= 0:
		shares := m.log.Need(op) == order.NeedsShared
		if !shares || !cursor.isOpen {
			cursor.filled++
		}
		cursor.isOpen = shares
	case free == order.InNever:
	case cursor.last >= 0 && int64(cursor.filled) > m.room(cursor.last, op, occupies):
		return cursor.last, occupies
	default:
		*cursor = logCursor{last: op}
	}
	if m.changes != nil && !m.view.Idle[op] {
		m.changes.keys[m.view.Key[op]] = key
	}
	return -1, occupies
}

// placeWithoutRoom places op even if the pending writes before it have no room. It reports whether op may be idle, but
// needs its position in this order.
func (m *gapMonitor) placeWithoutRoom(op int32) (occupies bool) {
	m.cursorOf(op).last = -1 // with no earlier position, there is no gap to overflow
	_, occupies = m.placeAndTell(op)
	return occupies
}

// room returns the number of free positions between two operations. occupies says that the second needs its own.
func (m *gapMonitor) room(from, to int32, occupies bool) int64 {
	room := m.log.FreeUpTo(to) - m.log.FreeUpTo(from)
	if occupies {
		room--
	}
	return room
}

func (m *gapMonitor) Clone() Monitor {
	clone := *m
	clone.cursors = slices.Clone(m.cursors)
	if m.changes != nil {
		clone.changes = m.changes.Clone().(*numberingMonitor)
	}
	return &clone
}

func (m *gapMonitor) AppendState(state []byte) []byte {
	for _, cursor := range m.cursors {
		passed := int64(order.InNever)
		if cursor.last >= 0 {
			passed = 2 * (m.log.FreeUpTo(cursor.last) + int64(cursor.filled))
		}
		if cursor.isOpen {
			passed--
		}
		state = binary.AppendVarint(state, passed)
	}
	if m.changes != nil {
		state = m.changes.AppendState(state)
	}
	return state
}

// Distinguishes is true of all but the pending writes that need a position, which are the ones that matter to a search.
func (m *gapMonitor) Distinguishes(op int32) bool { return m.log.Need(op) != order.NeedsAny }

func (m *gapMonitor) Explain(op, obstacle int32, text func(int32) string) spec.Finding {
	if op == obstacle {
		words := fmt.Sprintf("%s changes the state, but another write has its position", m.withPosition(op, text))
		return spec.Finding{Name: taxonomy.Impossible, Text: words}
	}
	words := fmt.Sprintf("the log has too few free positions for the writes between %s and %s",
		m.withPosition(obstacle, text), m.withPosition(op, text))
	return spec.Finding{Name: taxonomy.Impossible, Text: words}
}

// withPosition returns the words for an operation, followed by its position in parentheses.
func (m *gapMonitor) withPosition(op int32, text func(int32) string) string {
	if m.log.Describe == nil {
		return fmt.Sprintf("%s (position %d)", text(op), m.log.Position[op])
	}
	return fmt.Sprintf("%s (%s)", text(op), m.log.Describe(op))
}

// LastOverflow returns the proof that names the last pending writes of an order that have no room in the log, or nil if
// all have.
func (s *Subhistory) LastOverflow(ctx context.Context, log *order.Log, ops []int32) *spec.Proof {
	q := s.question
	r := s.Rules()
	m := newGapMonitor(log, r, q.Subject, q.PlainMachines(ctx, r.View))
	var from, to int // indexes into ops
	var room int64
	for i, op := range ops {
		before, occupies := m.placeAndTell(op)
		if before == op { // the order breaks a rule for which no pending write is to blame
			return nil
		}
		if before < 0 {
			continue
		}
		from = slices.Index(ops, before)
		to = i
		room = m.room(before, op, occupies)
		m.placeWithoutRoom(op)
	}
	writes := slices.DeleteFunc(slices.Clone(ops[from:to]), func(x int32) bool {
		return !log.Need(x).IsForFreePosition() || m.cursorOf(x) != m.cursorOf(ops[to])
	})
	if len(writes) == 0 {
		return nil
	}
	text := func(x int32) string {
		return `"` + strings.TrimSuffix(phrase.Printable(q.Subject.ShownText(q.Whole[s.ops[x]])), spec.NoResult) + `"`
	}
	free := "no free position"
	if room > 0 {
		free = "only " + phrase.Count(int(room), "free position")
	}
	words := fmt.Sprintf("the pending %s could explain that, by taking effect between %s and %s. "+
		"But each write has a position of its own, and the log has %s there",
		phrase.And(phrase.Each(writes, text)), m.withPosition(ops[from], text), m.withPosition(ops[to], text), free)
	return &spec.Proof{
		Kind:    spec.ProofExhausted,
		Ops:     slices.Concat([]int32{ops[from]}, writes, []int32{ops[to]}),
		Finding: &spec.Finding{Name: taxonomy.Impossible, Text: words},
	}
}

// OccupationTest returns a function that must be given the operations of each key in their order. It reports whether an
// operation is a write that may be idle, but that changes its key there. Such a write occupies a position that the log
// counts as free.
func OccupationTest(s *spec.Subject, r *order.Rules, log *order.Log, newMachine func() spec.Machine) func(int32) bool {
	return newGapMonitor(log, r, s, newMachine).placeWithoutRoom
}
