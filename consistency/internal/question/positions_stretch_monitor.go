package question

// This file has the monitor that stands in for the edges which positions_stretches.go takes out of hard order.

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/taxonomy"
)

// stretchFacts are what the monitors of the stretches know of a subhistory.
type stretchFacts struct {
	rules     *order.Rules
	model     spec.Machine
	stretches [][]int32
	placeOf   map[int32]stretchPlace // by operation
	mustSee   func(earlier, read int32) bool
}

// A stretchPlace is a pair of indexes into stretchFacts.stretches.
type stretchPlace struct{ stretch, index int32 }

// stretchMonitor refuses a change of a key while a read of it is placed, and an earlier operation of its stretch that
// it must see is not. Clones share its lists, so they are never changed.
type stretchMonitor struct {
	*stretchFacts
	states []int32       // by key: the state of the model, or -1 if the key has no stretch
	open   []openStretch // sorted by number
}

// An openStretch is a stretch of which some operations are placed, and some are not.
type openStretch struct {
	number  int32
	reached int32         // no operation from this index on is placed
	skipped []skippedCall // the operations before that index which are not placed
}

// A skippedCall has the index of an operation in its stretch, and that of the last placed read which must see it, or -1.
type skippedCall struct{ index, overtakenBy int32 }

// newStretchMonitor returns nil if r has no stretch.
func (q *Question) newStretchMonitor(ctx context.Context, r *order.Rules) *stretchMonitor {
	if q.placed == nil {
		return nil
	}
	v := r.View
	facts := &stretchFacts{rules: r, stretches: q.placed.StretchesIn(v), placeOf: map[int32]stretchPlace{}}
	if len(facts.stretches) == 0 {
		return nil
	}
	facts.model = q.modelForPositions(ctx, v)
	facts.mustSee = func(earlier, read int32) bool { return q.placed.mustSee(v.Ops[earlier], v.Ops[read]) }
	states := slices.Repeat([]int32{-1}, len(v.KeyName))
	for number, stretch := range facts.stretches {
		states[v.Key[stretch[0]]] = facts.model.Init(v.Key[stretch[0]])
		for index, op := range stretch {
			facts.placeOf[op] = stretchPlace{int32(number), int32(index)}
		}
	}
	return &stretchMonitor{stretchFacts: facts, states: states}
}

// Admit implements Monitor. The obstacle is the read that would have gone back.
func (m *stretchMonitor) Admit(op int32) (obstacle int32, ok bool) {
	v := m.rules.View
	key := v.Key[op]
	state := m.states[key]
	if state < 0 {
		return -1, true
	}
	next, isLegal := m.model.Step(state, op)
	if !v.Read[op] {
		occupies := slices.ContainsFunc(m.rules.Hard, func(s order.Source) bool { return s.OccupiesPosition(op) })
		changes := occupies && !v.Info[op] || isLegal && !mayLeaveUnchanged(m.model, state, op, next)
		if back, isBack := m.setbackOf(key); isBack && changes {
			return back.read, false
		}
	}
	if isLegal && next != state {
		m.states = slices.Clone(m.states)
		m.states[key] = next
	}
	if place, isMember := m.placeOf[op]; isMember {
		m.advance(place)
	}
	return -1, true
}

// setbackOf returns a placed read of the key, with an operation that it must see and that is not placed yet.
func (m *stretchMonitor) setbackOf(key int32) (_ setback, ok bool) {
	for _, open := range m.open {
		ops := m.stretches[open.number]
		at := slices.IndexFunc(open.skipped, func(s skippedCall) bool { return s.overtakenBy >= 0 })
		if at >= 0 && m.rules.View.Key[ops[0]] == key {
			return setback{earlier: ops[open.skipped[at].index], read: ops[open.skipped[at].overtakenBy]}, true
		}
	}
	return setback{}, false
}

// advance records that an operation of a stretch is placed.
func (m *stretchMonitor) advance(place stretchPlace) {
	byNumber := func(s openStretch, number int32) int { return cmp.Compare(s.number, number) }
	at, isOpen := slices.BinarySearchFunc(m.open, place.stretch, byNumber)
	m.open = slices.Clone(m.open)
	if !isOpen {
		m.open = slices.Insert(m.open, at, openStretch{number: place.stretch})
	}
	open := &m.open[at]
	open.skipped = slices.Clone(open.skipped)
	for ; open.reached <= place.index; open.reached++ {
		open.skipped = append(open.skipped, skippedCall{index: open.reached, overtakenBy: -1})
	}
	open.skipped = slices.DeleteFunc(open.skipped, func(s skippedCall) bool { return s.index == place.index })
	ops := m.stretches[place.stretch]
	for i, s := range open.skipped {
		if s.index < place.index && m.mustSee(ops[s.index], ops[place.index]) {
			open.skipped[i].overtakenBy = max(s.overtakenBy, place.index)
		}
	}
	if int(open.reached) == len(ops) && len(open.skipped) == 0 {
		m.open = slices.Delete(m.open, at, at+1)
	}
}

func (m *stretchMonitor) Clone() Monitor { return new(*m) }

func (m *stretchMonitor) AppendState(state []byte) []byte {
	state = appendNumbers(state, m.states)
	state = appendNumbers(state, []int32{int32(len(m.open))})
	for _, open := range m.open {
		state = appendNumbers(state, []int32{open.number, open.reached, int32(len(open.skipped))})
		for _, s := range open.skipped {
			state = appendNumbers(state, []int32{s.index, s.overtakenBy})
		}
	}
	return state
}

func (m *stretchMonitor) Distinguishes(op int32) bool { return !m.rules.View.Info[op] }

func (m *stretchMonitor) Explain(write, _ int32, text func(int32) string) spec.Finding {
	back, _ := m.setbackOf(m.rules.View.Key[write])
	words := fmt.Sprintf("a client ran %s, and then %s, which went back to before %s",
		text(back.earlier), text(back.read), text(write))
	return spec.Finding{Name: taxonomy.SessionBroken, Text: words}
}
