package engine

// This file repairs the order that the hints suggest (hinted_order.go), for the strategy near-hints. That order can be
// illegal in a correct history for two reasons: the hints leave some operations unordered, and pending updates have no
// hints at all.
//
// The repair is a depth-first search without a memo that follows the hinted order. If the first unplaced operation is
// illegal, it tries the later ones that may come before it, and then the pending updates that make it legal, the most
// recent first. For example, if the hinted order is write(1), read 2, and a write(2) timed out, the result is write(1),
// write(2), read 2.
//
// The search gets a few steps for each operation by which it gets further. So it takes linear time, and gives up soon
// after the point where the hints stop helping. The plan checks its result.

import (
	"slices"
	"sort"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// orderRepair is the state of one repair.
type orderRepair struct {
	job            *job
	v              *history.View
	hinted         []int32 // the completed operations, in the hinted order
	head           int     // hinted[:head] is placed, and hinted[head] is not
	earliestReturn []int64 // by index i: the earliest return among hinted[i:]
	pending        []int32 // the pending updates, by call
	placed         []bool  // by operation
	// start and step are the model, or the cheaper substitute from stepOnValues.
	start     func(key int32) (state int32)
	step      func(state, op int32) (next int32, legal bool)
	states    map[int32]*int32 // by key: its current state
	moves     []move           // the order so far
	stepsLeft int              // the repair gives up if it has to backtrack while this is negative
}

// move is one step of the search, with what it takes to undo it.
type move struct {
	op            int32 // the completed operation that is placed
	pendingBefore int32 // a pending update of the same key that is placed just before op; -1: none
	stateBefore   int32 // of that key
	headBefore    int32
	choice        int32 // which of the alternatives this is; see advance
}

const (
	stepsPerAdvance = 64     // added to stepsLeft whenever the order is longer than ever before
	maxStepsLeft    = 10_000 // the initial and the greatest value of stepsLeft
)

func newOrderRepair(j *job) *orderRepair {
	v := j.Rules.View
	m := &orderRepair{
		job:       j,
		v:         v,
		hinted:    j.hintedOrder(),
		placed:    make([]bool, v.N),
		states:    map[int32]*int32{},
		stepsLeft: maxStepsLeft,
	}
	m.earliestReturn = earliestReturns(v, m.hinted)
	m.moves = make([]move, 0, len(m.hinted))
	m.step = j.stepOnValues()
	if m.step != nil {
		// Held gives the token of the value that a state holds.
		m.start = func(key int32) int32 { return j.can.Tokens.Held(j.Machine.Init(key)) }
	} else {
		m.start = j.Machine.Init
		m.step = spec.Trying(j.Machine).Try // a step that the machine does not cache
	}
	m.pending = algo.Filter(v.Positions(), j.isPendingWrite)
	order.SortBy(m.pending, v.Call)
	return m
}

// stepOnValues returns a step function for a register whose state is the token of the value that it holds. That saves
// the calls of the model. It returns nil unless the object is a register and every update says what it writes.
func (j *job) stepOnValues() func(held, op int32) (int32, bool) {
	v := j.Rules.View
	if j.can.Tokens == nil || v.Read == nil {
		return nil
	}
	// The first few updates mostly show already that the model cannot tell, which saves asking about all.
	const sample = 64
	for x := range int32(min(v.N, sample)) {
		if !v.Read[x] && (v.Idle == nil || !v.Idle[x]) && j.can.Tokens.Write(x) < 0 {
			return nil
		}
	}
	// By operation: the token of the value that it expects, and of the value that it writes, or -1.
	valueRead, valueWritten := spec.TokenColumns(j.can.Tokens, v)
	for x, value := range valueWritten {
		if value < 0 && !v.Read[x] && (v.Idle == nil || !v.Idle[x]) {
			return nil
		}
	}
	return func(held, op int32) (int32, bool) {
		switch {
		case valueRead[op] >= 0 && valueRead[op] != held:
			// The register holds another value than op expects. That is legal only for a compare-and-set whose result
			// is unknown, and which therefore demands nothing. It changes nothing then.
			return held, !v.Read[op] && j.can.Tokens.Demand(op) < 0
		case valueWritten[op] >= 0:
			return valueWritten[op], true
		case valueRead[op] < 0 && j.can.Avoider != nil && j.can.Tokens.Observes(op):
			// Observes says that op can be illegal although it expects no particular value. Its result only
			// excludes one value, as that of a refused compare-and-set does.
			excluded := j.can.Avoider.Avoid(op)
			return held, excluded != held
		}
		return held, true
	}
}

// run returns a legal order, or nil if it finds none.
func (m *orderRepair) run() (linearization []int32) {
	choice := 0
	mostMoves := 0
	for m.head < len(m.hinted) {
		if m.advance(choice) {
			choice = 0
			if len(m.moves) > mostMoves {
				mostMoves = len(m.moves)
				m.stepsLeft = min(m.stepsLeft+stepsPerAdvance, maxStepsLeft)
			}
			continue
		}
		// Take moves back until one has alternatives left.
		for choice = -1; choice < 0; choice = m.backtrack() {
			if len(m.moves) == 0 || m.stepsLeft < 0 {
				return nil
			}
		}
	}
	linearization = slices.Grow(linearization, len(m.moves))
	for _, mv := range m.moves {
		if mv.pendingBefore >= 0 {
			linearization = append(linearization, mv.pendingBefore)
		}
		linearization = append(linearization, mv.op)
	}
	return linearization
}

// advance makes the first legal move whose number is at least choice, and reports whether there is one. The moves
// are numbered in the order in which they are tried. A number i below the constant maxShift, which limits how far
// it looks ahead, places hinted[head+i]. The number maxShift+i places hinted[head] after the i-th most recent
// pending update.
func (m *orderRepair) advance(choice int) bool {
	first := m.hinted[m.head]
	for ; choice < maxShift && m.head+choice < len(m.hinted); choice++ {
		x := m.hinted[m.head+choice]
		// Only operations that are concurrent with first may overtake it.
		if m.v.Call[x] > m.v.Ret[first] {
			break
		}
		if !m.placed[x] && !m.mustWait(m.head+choice) && m.try(x, -1, choice) {
			return true
		}
	}
	if _, legal := m.step(*m.stateOf(first), first); legal {
		return false // first needs no pending update, and a later operation that does will get its turn
	}
	// A pending update can come next only if it was called before any unplaced operation returned.
	called := sort.Search(len(m.pending), func(i int) bool { return m.v.Call[m.pending[i]] > m.earliestReturn[m.head] })
	for choice = max(choice, maxShift); choice-maxShift < called && m.stepsLeft >= 0; choice++ {
		y := m.pending[called-1-(choice-maxShift)]
		m.stepsLeft--
		if !m.placed[y] && m.v.Key[y] == m.v.Key[first] && m.try(first, y, choice) {
			return true
		}
	}
	return false
}

// mustWait reports whether hard order puts an unplaced operation of hinted[:at] before hinted[at].
func (m *orderRepair) mustWait(at int) bool {
	for _, a := range m.hinted[m.head:at] {
		m.stepsLeft--
		if !m.placed[a] && anyPrecedes(m.job.Rules.Hard, a, m.hinted[at]) {
			return true
		}
	}
	return false
}

// try places x, after the update pendingBefore unless that is -1, if this is legal. It reports whether it did.
func (m *orderRepair) try(x, pendingBefore int32, choice int) bool {
	m.job.Budget.Check()
	m.stepsLeft--
	state := m.stateOf(x)
	next := *state
	legal := true
	if pendingBefore >= 0 {
		next, legal = m.step(next, pendingBefore)
	}
	if legal {
		next, legal = m.step(next, x)
	}
	if !legal {
		return false
	}
	mv := move{
		op:            x,
		pendingBefore: pendingBefore,
		stateBefore:   *state,
		headBefore:    int32(m.head),
		choice:        int32(choice),
	}
	m.moves = append(m.moves, mv)
	*state = next
	m.setPlaced(mv, true)
	for m.head < len(m.hinted) && m.placed[m.hinted[m.head]] {
		m.head++
	}
	return true
}

// backtrack takes back the last move, and returns the number of the next move to try in its place. It returns -1 if
// the move placed only a read: a read changes nothing, so if no order follows it, none follows without it either.
func (m *orderRepair) backtrack() (choice int) {
	mv := m.moves[len(m.moves)-1]
	m.moves = m.moves[:len(m.moves)-1]
	m.head = int(mv.headBefore)
	*m.stateOf(mv.op) = mv.stateBefore
	m.setPlaced(mv, false)
	if mv.pendingBefore < 0 && m.v.Read != nil && m.v.Read[mv.op] {
		return -1
	}
	return int(mv.choice) + 1
}

// setPlaced marks the operations of a move as placed or unplaced.
func (m *orderRepair) setPlaced(mv move, placed bool) {
	m.placed[mv.op] = placed
	if mv.pendingBefore >= 0 {
		m.placed[mv.pendingBefore] = placed
	}
}

// stateOf returns a pointer to the current state of the key of operation x.
func (m *orderRepair) stateOf(x int32) *int32 {
	state := m.states[m.v.Key[x]]
	if state == nil {
		state = new(m.start(m.v.Key[x]))
		m.states[m.v.Key[x]] = state
	}
	return state
}
