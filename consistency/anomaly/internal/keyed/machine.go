package keyed

// This file has the Machine of a Part.

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"pinyon/internal/algo"
	"pinyon/internal/ondemand"
)

// Machine is a spec.Machine whose states have only the keys of a part.
type Machine struct {
	*Part
	ops  []int32 // the operation of the Service for each of its own
	keys []int32 // sorted by name
}

// Machine returns the machine for what Calls has returned. It has these operations, then the same again without their
// results, and then the failed ones.
func (p *Part) Machine(ops, failed []int32) *Machine {
	n := int32(p.View.N)
	unanswered := algo.Map(ops, func(op int32) int32 { return n + op })
	failed = algo.Map(failed, func(call int32) int32 { return 2*n + call })
	return &Machine{Part: p, ops: slices.Concat(ops, unanswered, failed), keys: p.byName(slices.Collect(maps.Keys(p.spans)))}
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

// seenBy returns the values that an operation of the Service sees in a state, and tells which keys come from that state.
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
	for _, changes := range m.Service.Step(values, m.ops[op]).Next {
		changes = slices.DeleteFunc(slices.Clone(changes), func(c ondemand.Change) bool { return !isInState(c.Key) })
		if after := m.Service.After(state, changes); !slices.Contains(next, after) {
			next = append(next, after)
		}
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

// Text returns a state as a JSON object for a repair.Editor. Keys are independent, so their values can always be put
// together anew. A value that must stay whole is replaced by its number, in a string.
func (m *Machine) Text(state int32) string {
	values := m.Service.ValuesIn(state)
	var members []string
	for _, key := range m.keys {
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

// State is the inverse of Text.
func (m *Machine) State(text string) int32 {
	values := map[string]int32{}
	for name, value := range ondemand.SplitObject(text) {
		if m.AcceptsEditedValues {
			values[name] = m.Service.Number(value)
			continue
		}
		number, _ := strconv.Atoi(strings.Trim(value.(string), `"`)) // Text has written it
		values[name] = int32(number)
	}
	return m.Service.After(ondemand.InitialState, algo.Map(m.keys, func(key int32) ondemand.Change {
		return ondemand.Change{Key: key, Value: values[strconv.Itoa(int(key))]}
	}))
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
