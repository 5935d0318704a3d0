package consistency

// This file enforces that a pending write needs a free position in the store's log (order.Log), which is one of the
// conditions of conditions.go. Of the strategies, only the walk along the log knows that rule. If the order from another
// one breaks it, the walk decides.

import (
	"encoding/binary"
	"fmt"
	"slices"

	"pinyon/engine"
	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/solver/walk"
	"pinyon/engine/spec"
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
	filled int32 // how many pending writes have followed it
}

// newGapMonitor returns the monitor of log for the subhistory of s that has the rules r.
func newGapMonitor(log *order.Log, r *order.Rules, s *spec.Subject, newMachine func() spec.Machine) *gapMonitor {
	v := r.View
	logs := max(1, len(v.KeyName))
	if log.AllKeys() {
		logs = 1
	}
	m := &gapMonitor{log: log, view: v, cursors: slices.Repeat([]logCursor{{last: -1}}, logs)}
	if slices.ContainsFunc(v.Positions(), func(op int32) bool { return log.Need(op) == order.NeedsOwnIfChanging }) {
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

// place implements monitor. The obstacle is the last operation with a position before the pending writes.
func (m *gapMonitor) place(op int32) (obstacle int32, ok bool) {
	obstacle, _ = m.placeAndTell(op)
	return obstacle, obstacle < 0
}

// placeAndTell is place, whose obstacle is -1 if there is none. occupies says that op may be idle, but needs its
// position in this order.
func (m *gapMonitor) placeAndTell(op int32) (obstacle int32, occupies bool) {
	var key numberedKey
	if m.changes != nil && !m.view.Idle[op] {
		key = m.changes.keys[m.view.Key[op]]
		occupies = m.changes.step(&key, op).changes && m.log.Need(op) == order.NeedsOwnIfChanging
	}
	cursor := m.cursorOf(op)
	switch free := m.log.FreeUpTo(op); {
	case m.log.Need(op) == order.NeedsAny && cursor.last >= 0:
		cursor.filled++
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

// room returns the number of free positions between two operations. occupies says that the second needs its own.
func (m *gapMonitor) room(from, to int32, occupies bool) int64 {
	room := m.log.FreeUpTo(to) - m.log.FreeUpTo(from)
	if occupies {
		room--
	}
	return room
}

func (m *gapMonitor) clone() monitor {
	clone := *m
	clone.cursors = slices.Clone(m.cursors)
	if m.changes != nil {
		clone.changes = m.changes.clone().(*numberingMonitor)
	}
	return &clone
}

func (m *gapMonitor) appendState(state []byte) []byte {
	for _, cursor := range m.cursors {
		passed := int64(order.InNever)
		if cursor.last >= 0 {
			passed = m.log.FreeUpTo(cursor.last) + int64(cursor.filled)
		}
		state = binary.AppendVarint(state, passed)
	}
	if m.changes != nil {
		state = m.changes.appendState(state)
	}
	return state
}

// distinguishes is true of all but the pending writes that need a position, which are the ones that matter to a search.
func (m *gapMonitor) distinguishes(op int32) bool { return m.log.Need(op) != order.NeedsAny }

func (m *gapMonitor) describe(op, obstacle int32, text func(int32) string) spec.Finding {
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

// fitIntoLog looks for an order of a subhistory in which each pending write has a free position. r has a log with
// OwnPositions, and witness is an order that obeys everything but the conditions. The result is a violation, or a pass
// whose order obeys hard order and is legal, or else unknown. Operations are positions in r.View.
func (c *checker) fitIntoLog(b budget.Budget, r *order.Rules, witness []int32) (spec.Part, error) {
	unknown := spec.Part{Kind: spec.Unknown}
	if fitted := c.handOutPositions(b, r, witness); fitted != nil {
		return spec.Part{Witness: fitted}, nil
	}
	keys := slices.DeleteFunc(r.View.Keys(), func(ops []int32) bool { return len(ops) == 0 })
	// Where reads count the writes of all keys, a key alone cannot tell what is legal.
	if !c.engine.Has(plan.Auto) || len(keys) > 1 && c.level.spans {
		return unknown, nil
	}
	parts, err := c.walkKeys(b, r, keys, false)
	if err != nil {
		return unknown, err
	}
	if i := slices.IndexFunc(parts, func(p spec.Part) bool { return p.Kind == spec.Violation }); i >= 0 {
		return parts[i], nil
	}
	if worstVerdict(parts) != spec.Consistent {
		return unknown, nil
	}
	witness = parts[0].Witness
	if len(keys) > 1 {
		if witness, err = mergeKeys(b, r, parts); witness == nil {
			return unknown, err
		}
		if fitted := c.handOutPositions(b, r, witness); fitted != nil {
			return spec.Part{Witness: fitted}, nil
		}
	}
	if c.confirmPart(b, r, witness) != nil {
		return unknown, nil
	}
	return spec.Part{Witness: witness}, nil
}

// handOutPositions moves the pending writes of a legal order among the operations of other keys, so that each has a free
// position in the log that the keys share. It returns nil if that does not work.
func (c *checker) handOutPositions(b budget.Budget, r *order.Rules, witness []int32) []int32 {
	v := r.View
	log := walk.LogOf(r)
	if !log.AllKeys() || !slices.ContainsFunc(v.Key, func(key int32) bool { return key != v.Key[0] }) {
		return nil
	}
	var occupying []int32
	if m := newGapMonitor(log, r, c.subject, c.plainMachines(v)); m.changes != nil {
		for _, op := range witness {
			m.cursors[0].last = -1 // so that the monitor refuses nothing
			if _, occupies := m.placeAndTell(op); occupies {
				occupying = append(occupying, op)
			}
		}
	}
	fitted := walk.Fit(r, log, witness, occupying)
	if fitted == nil || c.confirmPart(b, r, fitted) != nil {
		return nil
	}
	return fitted
}

// walkKeys walks along the log of r for each of the keys, which are lists of positions in r.View. It stops at the first
// that does not pass.
func (c *checker) walkKeys(b budget.Budget, r *order.Rules, keys [][]int32, ignoreGaps bool) ([]spec.Part, error) {
	var bounds *walk.Bounds
	if log := walk.LogOf(r); log.AllKeys() && len(keys) > 1 {
		bounds = walk.BoundsOf(r, log)
	}
	var parts []spec.Part
	for _, ops := range keys {
		rules := r
		if len(ops) < r.View.N {
			rules = r.Slice(ops, r.View.Slice(ops))
		}
		job, err := c.engineTask(b.Share(engine.WalkStates(len(ops))), rules)
		if err != nil {
			return nil, err
		}
		result := engine.Walk(job, func(p *walk.Problem) {
			p.IgnoreGaps = ignoreGaps
			if bounds != nil {
				p.Bounds = bounds.Slice(ops)
			}
		})
		part := spec.Part{Kind: result.Kind, Engine: engine.WalkEngine, States: result.States}
		switch result.Kind {
		case spec.Consistent:
			part.Witness = result.Order
		case spec.Violation:
			part.Proof = &spec.Proof{Kind: spec.ProofExhausted}
			state := spec.DescribeState(job.Machine, result.State)
			part.Explain = &spec.Explanation{Prefix: result.Order, Op: result.Stuck, Before: -1, State: state}
			if len(keys) > 1 && bounds == nil {
				part.Culprit = r.View.KeyName[r.View.Key[ops[0]]]
			}
		}
		part.Translate(func(x int32) int32 { return ops[x] })
		parts = append(parts, part)
		if part.Kind != spec.Consistent {
			break
		}
	}
	return parts, nil
}
