package guided

// This file keeps the search from holding every state that it has visited. A machine keeps each state that it has
// numbered, so if the state keeps growing, as a log does, memory grows with the square of the history. But the search
// seldom goes far back. So whenever it has come a stretch farther, it moves on to a fresh machine, and drops the one
// before the last. One state of each stretch stays as a checkpoint. If a dropped state is needed after all, the steps
// that led to it are taken again, from the nearest state that is still there.

import (
	"slices"

	"pinyon/engine/spec"
)

// stretch is the number of operations by which the search must advance before it moves on to a fresh machine.
const stretch = 64

// recentStates is a spec.Machine for one object that holds only the states that it has used recently. Its own numbers
// for states stay valid. Different states never share a number, but a state may get a second one if it is reached
// again after it was dropped.
type recentStates struct {
	// current takes the steps. previous is the machine that it replaced, and only supplies states.
	current, previous spec.Machine
	// original is the machine that the search was given. Its owner keeps it, so it always counts as memory in use.
	original spec.Machine
	// contents are those of current.
	contents *spec.Contents
	// generation counts the machines before current.
	generation int32
	// records has an entry for each of this type's own numbers.
	records []stateRecord
	// ownNumber has, by current's number for a state, the own number plus one, or 0 if there is none yet.
	ownNumber []int32
	// checkpoints has, by own number, the values of the states that are never dropped.
	checkpoints map[int32]any
}

// stateRecord says where a state is, and how to compute it again.
type stateRecord struct {
	// number is what the machine of this generation calls the state. No later machine has been given the state.
	generation, number int32
	// The state was first reached by a step of op from the state parent. The initial state is a checkpoint, and
	// needs neither.
	parent, op int32
}

// keepOnlyRecentStates replaces the Machine and the Contents of p by those of a recentStates, which it returns. If
// there are no fresh machines for the model, it changes nothing and returns nil.
func (p *Problem) keepOnlyRecentStates() *recentStates {
	if p.Contents.Fresh == nil {
		return nil
	}
	m := &recentStates{current: p.Machine, original: p.Machine, contents: p.Contents, checkpoints: map[int32]any{}}
	p.Machine = m
	p.Contents = &spec.Contents{
		Operation: p.Contents.Operation,
		State:     func(state int32) any { return m.contents.State(m.locate(state)) },
	}
	if m.contents.After != nil {
		p.Contents.After = func(state, op int32) any { return m.contents.After(m.locate(state), op) }
	}
	return m
}

// Init implements spec.Machine.
func (m *recentStates) Init(key int32) int32 {
	state := m.adopt(m.current.Init(key), -1, -1)
	m.addCheckpoint(state)
	return state
}

// Step implements spec.Machine.
func (m *recentStates) Step(state, op int32) (int32, bool) {
	before := m.locate(state)
	after, ok := m.current.Step(before, op)
	if !ok || after == before {
		return state, ok
	}
	return m.adopt(after, state, op), true
}

// Bytes implements spec.Sizer. A record takes about 20 bytes, with its entry in ownNumber.
func (m *recentStates) Bytes() int64 {
	bytes := 20*int64(len(m.records)) + spec.BytesOf(m.current) + spec.BytesOf(m.previous)
	if m.generation > 1 {
		bytes += spec.BytesOf(m.original)
	}
	return bytes
}

// dropOldStates makes a checkpoint of the given state, and moves on to a fresh machine. That drops the states that
// have not been used since the last call.
func (m *recentStates) dropOldStates(checkpoint int32) {
	m.addCheckpoint(checkpoint)
	m.previous = m.current
	m.current = m.contents.Fresh()
	m.contents = spec.ContentsOf(m.current)
	m.generation++
	m.ownNumber = m.ownNumber[:0]
}

func (m *recentStates) addCheckpoint(state int32) {
	m.checkpoints[state] = spec.StateValue(m.current, m.locate(state))
}

// adopt returns the own number of the state that current calls number. If it has none yet, it is recorded as the result
// of op in the state parent.
func (m *recentStates) adopt(number, parent, op int32) int32 {
	if int(number) < len(m.ownNumber) && m.ownNumber[number] > 0 {
		return m.ownNumber[number] - 1
	}
	state := int32(len(m.records))
	m.records = append(m.records, stateRecord{parent: parent, op: op})
	m.link(state, number)
	return state
}

// link records that current calls the state number.
func (m *recentStates) link(state, number int32) {
	m.records[state].generation = m.generation
	m.records[state].number = number
	for int(number) >= len(m.ownNumber) {
		m.ownNumber = append(m.ownNumber, 0)
	}
	if m.ownNumber[number] == 0 {
		m.ownNumber[number] = state + 1
	}
}

// locate returns current's number for a state, which it computes again if it has been dropped.
func (m *recentStates) locate(state int32) int32 {
	var dropped []int32
	for !m.fetch(state) {
		dropped = append(dropped, state)
		state = m.records[state].parent
	}
	number := m.records[state].number
	for _, state := range slices.Backward(dropped) {
		// Only a faulty model refuses a step that it has taken before. The search then goes on from a wrong state,
		// which cannot cause a wrong verdict, because its order is checked.
		if next, ok := m.current.Step(number, m.records[state].op); ok {
			number = next
		}
		m.link(state, number)
	}
	return number
}

// fetch makes sure that current has a state. It reports false if the state has been dropped.
func (m *recentStates) fetch(state int32) bool {
	record := m.records[state]
	if record.generation == m.generation {
		return true
	}
	value, kept := m.checkpoints[state]
	if record.generation == m.generation-1 {
		value = spec.StateValue(m.previous, record.number)
		kept = true
	}
	if kept {
		m.link(state, m.numberOf(value, record.op))
	}
	return kept
}

// numberOf returns current's number for the value of a state to which op has led. Numbering calls the model's Equal and
// Hash. If they panic, op is blamed, as it would be during a step.
func (m *recentStates) numberOf(value any, op int32) int32 {
	defer func() {
		if cause := recover(); cause != nil {
			panic(&spec.StepError{Op: max(op, 0), Cause: cause}) // op is -1 for the initial state
		}
	}()
	return spec.StateNumber(m.current, value)
}
