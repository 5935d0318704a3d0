package keyed

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"pinyon/consistency/anomaly/internal/repair"
	"pinyon/internal/algo"
	"pinyon/internal/ondemand"
)

// Machine is a spec.Machine whose states have only the keys of a part.
type Machine struct {
	*Part
	ops  []int32 // the operation of the Service for each of its own
	keys []int32 // sorted by name

	wasAsked map[string]bool // by an operation and the values that it has read
	newSteps int64
}

// Machine returns the machine for what Calls has returned. It has these operations, then the same again without their
// results, and then the failed ones.
func (p *Part) Machine(ops, failed []int32) *Machine {
	n := int32(p.View.N)
	unanswered := algo.Map(ops, func(op int32) int32 { return n + op })
	failed = algo.Map(failed, func(call int32) int32 { return 2*n + call })
	return &Machine{
		Part: p, ops: slices.Concat(ops, unanswered, failed), keys: p.byName(algo.SortedKeys(p.spans)),
		wasAsked: map[string]bool{},
	}
}

// byName returns some keys, sorted by their names.
func (t *Timeline) byName(keys []int32) []int32 {
	return algo.SortedFunc(keys, func(a, b int32) int { return strings.Compare(t.Service.Name(a), t.Service.Name(b)) })
}

// Init implements spec.Machine.
func (m *Machine) Init(int32) int32 {
	return m.Service.After(ondemand.InitialState, algo.Map(m.keys, func(key int32) ondemand.Change {
		return ondemand.Change{Key: key, Value: m.valuesAt(m.spans[key].first)(key)}
	}))
}

// seenBy returns the values that an operation of the Service sees in a state, and tells which keys come from that
// state.
func (m *Machine) seenBy(state, op int32) (values ondemand.Values, isInState func(key int32) bool) {
	point := m.pointOf(op)
	// A call that the timeline lacks can take effect at any later point.
	hasEntry := op < 2*int32(m.View.N) && m.entryOf[op%int32(m.View.N)] >= 0
	isInState = func(key int32) bool {
		s, isFollowed := m.spans[key]
		return isFollowed && (s.has(point) || !hasEntry)
	}
	inState := m.Service.ValuesIn(state)
	inTimeline := m.valuesAt(point)
	return func(key int32) int32 {
		if isInState(key) {
			return inState(key)
		}
		return inTimeline(key)
	}, isInState
}

// Steps implements spec.Nondeterministic.
func (m *Machine) Steps(state, op int32) (next []int32) {
	values, isInState := m.seenBy(state, m.ops[op])
	step := m.Service.Step(values, m.ops[op])
	m.countIfNew(m.ops[op], step, values)
	for _, changes := range step.Next {
		changes = slices.DeleteFunc(slices.Clone(changes), func(c ondemand.Change) bool { return !isInState(c.Key) })
		next = algo.AppendNew(next, m.Service.After(state, changes))
	}
	return next
}

// Step implements spec.Machine.
func (m *Machine) Step(state, op int32) (next int32, isLegal bool) {
	if states := m.Steps(state, op); len(states) > 0 {
		return states[0], true
	}
	return -1, false
}

// Why implements spec.Explainer.
func (m *Machine) Why(state, op int32) string {
	values, _ := m.seenBy(state, m.ops[op])
	return m.Service.Why(values, m.ops[op])
}

// Describe implements spec.Describer.
func (m *Machine) Describe(state int32) string {
	return m.Service.Describe(m.Service.ValuesIn(state), m.keys)
}

// Editor returns the editor for putting together parts of the given states. Its JSON objects have only the keys in
// which those states differ. Keys are independent, so their values can always be put together anew.
func (m *Machine) Editor(states ...int32) *repair.Editor {
	values := algo.Map(states, m.Service.ValuesIn)
	differing := algo.Filter(m.keys, func(key int32) bool {
		return !algo.All(values[1:], func(other ondemand.Values) bool { return other(key) == values[0](key) })
	})
	return &repair.Editor{
		Text:  func(state int32) string { return m.textOf(state, differing) },
		State: func(text string) int32 { return m.edited(states[0], differing, text) },
	}
}

// textOf returns some keys of a state as a JSON object. A value that must stay whole is replaced by its number, in a
// string.
func (m *Machine) textOf(state int32, keys []int32) string {
	values := m.Service.ValuesIn(state)
	var members []string
	for _, key := range keys {
		switch number := values(key); {
		case number == ondemand.Absent:
		case m.AcceptsEditedValues:
			members = append(members, fmt.Sprintf(`"%d":%s`, key, m.Service.Value(number)))
		default:
			members = append(members, fmt.Sprintf(`"%d":"%d"`, key, number))
		}
	}
	// An edit is compared with these texts, and has its members sorted.
	return "{" + strings.Join(algo.Sorted(members), ",") + "}"
}

// edited is the inverse of textOf. The other keys have their values in the given state.
func (m *Machine) edited(state int32, keys []int32, text string) int32 {
	values := map[string]int32{}
	for name, value := range ondemand.SplitObject(text) {
		if m.AcceptsEditedValues {
			values[name] = m.Service.Number(value)
			continue
		}
		number, _ := strconv.Atoi(strings.Trim(value.(string), `"`)) // textOf has written it
		values[name] = int32(number)
	}
	return m.Service.After(state, algo.Map(keys, func(key int32) ondemand.Change {
		return ondemand.Change{Key: key, Value: values[strconv.Itoa(int(key))]}
	}))
}

// NewSteps implements repair.Keys.
func (m *Machine) NewSteps() int64 {
	count := m.newSteps
	m.newSteps = 0
	return count
}

// countIfNew counts a step of an operation of the Service, unless that has read the same values before. A
// listing counts as several steps, since the model is sent all of its keys.
func (m *Machine) countIfNew(op int32, step *ondemand.Step, values ondemand.Values) {
	question := binary.LittleEndian.AppendUint32(nil, uint32(op))
	for _, key := range step.Read {
		question = binary.LittleEndian.AppendUint32(question, uint32(values(key)))
	}
	if step.ReadsAll || !m.wasAsked[string(question)] {
		m.wasAsked[string(question)] = true
		m.newSteps += 1 + int64(len(m.Service.KeysRead(step))/maxReadKeys)
	}
}

// AreIndependent implements repair.Keys. Only the keys of the calls in the timeline are known.
func (m *Machine) AreIndependent(x, y int32) bool {
	first := m.entryOf[m.ops[x]]
	second := m.entryOf[m.ops[y]]
	if first < 0 || second < 0 {
		return false
	}
	isApart := func(key int32) bool { return !m.entries[second].touches(key) }
	return !m.entries[first].readsAll && algo.All(m.entries[first].keys(), isApart)
}

// IsConfinedTo implements repair.Keys.
func (m *Machine) IsConfinedTo(x, before, after int32) bool {
	point := m.entryOf[m.ops[x]]
	return point < 0 || algo.All(m.keys, func(key int32) bool {
		return m.Service.ValuesIn(before)(key) == m.Service.ValuesIn(after)(key) || m.entries[point].touches(key)
	})
}
