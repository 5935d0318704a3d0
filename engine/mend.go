package engine

import (
	"slices"
	"sort"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
)

// mender makes a line legal where the hints leave a choice. It is a depth-first search that
// follows the line. If the first operation left is illegal, it tries the later ones that may
// come first, and then the pending updates that make it legal, the latest first.
type mender struct {
	*job
	v       *history.View
	line    []int32
	head    int     // line[:head] is placed, and line[head] is not
	due     []int64 // see dueTimes
	pending []int32 // the updates, by call
	placed  []bool
	start   func(key int32) (state int32)
	step    func(state, op int32) (next int32, legal bool)
	states  map[int32]*int32 // by key
	moves   []move
	credit  int // steps that may still be tried
}

// move places op, and just before it the pending update with, unless that is -1.
type move struct {
	op, with int32
	state    int32 // of their key, before
	head     int32
	choice   int32 // see advance
}

// A mender earns some steps for each operation that it gets further, and can save up a
// limited number. So it gives up soon after the place where the hints stop helping.
const (
	mendEarns = 64
	mendSaves = 10_000
)

func newMender(j *job) *mender {
	v := j.Rules.View
	m := &mender{job: j, v: v, line: j.hintedLine(), placed: make([]bool, v.N), states: map[int32]*int32{}, credit: mendSaves}
	m.due, m.moves = dueTimes(v, m.line), make([]move, 0, len(m.line))
	if m.step = j.stepOnValues(); m.step != nil {
		m.start = func(key int32) int32 { return j.can.Tokens.Held(j.Machine.Init(key)) }
	} else {
		m.start, m.step = j.Machine.Init, spec.Trying(j.Machine).Try
	}
	for x := range int32(v.N) {
		if v.Info[x] && (v.Idle == nil || !v.Idle[x]) {
			m.pending = append(m.pending, x)
		}
	}
	order.SortBy(m.pending, v.Call)
	return m
}

// stepOnValues returns a step whose state is the value that a register holds, which spares
// the calls of the model. It is nil unless every update says what it writes.
func (j *job) stepOnValues() func(held, op int32) (int32, bool) {
	v := j.Rules.View
	if j.can.Tokens == nil || v.Read == nil {
		return nil
	}
	finds, leaves := spec.TokenColumns(j.can.Tokens, v)
	for x, value := range leaves {
		if value < 0 && !v.Read[x] && (v.Idle == nil || !v.Idle[x]) {
			return nil
		}
	}
	return func(held, op int32) (int32, bool) {
		switch {
		case finds[op] >= 0 && finds[op] != held:
			return held, !v.Read[op] && j.can.Tokens.Demand(op) < 0
		case leaves[op] >= 0:
			return leaves[op], true
		case finds[op] < 0 && j.can.Avoider != nil && j.can.Tokens.Observes(op):
			avoids := j.can.Avoider.Avoid(op)
			return held, avoids != held
		}
		return held, true
	}
}

// mend returns a legal order, or nil.
func (m *mender) mend() (line []int32) {
	for choice, deepest := 0, 0; m.head < len(m.line); {
		if m.advance(choice) {
			if choice = 0; len(m.moves) > deepest {
				deepest, m.credit = len(m.moves), min(m.credit+mendEarns, mendSaves)
			}
			continue
		}
		for choice = -1; choice < 0; choice = m.retreat() {
			if len(m.moves) == 0 || m.credit < 0 {
				return nil
			}
		}
	}
	line = slices.Grow(line, len(m.moves))
	for _, mv := range m.moves {
		if mv.with >= 0 {
			line = append(line, mv.with)
		}
		line = append(line, mv.op)
	}
	return line
}

// advance makes the first legal move from a choice on. A choice below reach is the operation
// so many places behind the head. The others are the pending updates.
func (m *mender) advance(choice int) bool {
	first := m.line[m.head]
	for ; choice < reach && m.head+choice < len(m.line); choice++ {
		x := m.line[m.head+choice]
		if m.v.Call[x] > m.v.Ret[first] {
			break
		}
		if !m.placed[x] && !m.heldBack(m.head+choice) && m.try(x, -1, choice) {
			return true
		}
	}
	if _, legal := m.step(*m.stateOf(first), first); legal {
		return false
	}
	called := sort.Search(len(m.pending), func(i int) bool { return m.v.Call[m.pending[i]] > m.due[m.head] })
	for choice = max(choice, reach); choice-reach < called && m.credit >= 0; choice++ {
		y := m.pending[called-1-(choice-reach)]
		if m.credit--; !m.placed[y] && m.v.Key[y] == m.v.Key[first] && m.try(first, y, choice) {
			return true
		}
	}
	return false
}

// heldBack reports whether the operation at a place of the line must wait for an earlier one.
func (m *mender) heldBack(at int) bool {
	for _, a := range m.line[m.head:at] {
		if m.credit--; !m.placed[a] && slices.ContainsFunc(m.Rules.Hard, func(s order.Source) bool { return s.Precedes(a, m.line[at]) }) {
			return true
		}
	}
	return false
}

// try makes a move if it is legal.
func (m *mender) try(x, with int32, choice int) bool {
	m.Budget.Check()
	m.credit--
	state := m.stateOf(x)
	next, legal := *state, true
	if with >= 0 {
		next, legal = m.step(next, with)
	}
	if legal {
		next, legal = m.step(next, x)
	}
	if !legal {
		return false
	}
	mv := move{op: x, with: with, state: *state, head: int32(m.head), choice: int32(choice)}
	m.moves, *state = append(m.moves, mv), next
	m.mark(mv, true)
	for m.head < len(m.line) && m.placed[m.line[m.head]] {
		m.head++
	}
	return true
}

// retreat takes back the last move, and returns the next choice in its place. After a read
// that is -1: if a legal read leads nowhere, nothing does.
func (m *mender) retreat() (choice int) {
	mv := m.moves[len(m.moves)-1]
	m.moves, m.head, *m.stateOf(mv.op) = m.moves[:len(m.moves)-1], int(mv.head), mv.state
	if m.mark(mv, false); mv.with < 0 && m.v.Read != nil && m.v.Read[mv.op] {
		return -1
	}
	return int(mv.choice) + 1
}

func (m *mender) mark(mv move, placed bool) {
	if m.placed[mv.op] = placed; mv.with >= 0 {
		m.placed[mv.with] = placed
	}
}

// stateOf returns the state of the key of x.
func (m *mender) stateOf(x int32) *int32 {
	state := m.states[m.v.Key[x]]
	if state == nil {
		state = new(m.start(m.v.Key[x]))
		m.states[m.v.Key[x]] = state
	}
	return state
}
