package spec

// This file describes a state for the reader of one operation. With keys on demand, a whole state is too long to read,
// and too costly to write for each of many operations.

import (
	"strings"

	"pinyon/internal/algo"
)

// KeyDescriber is implemented by a Machine whose states consist of keys.
type KeyDescriber interface {
	// DescribeKeys writes the values that the keys of op have in a state. Those are the keys that it would touch in the
	// state from.
	DescribeKeys(state, from, op int32) string
}

// DescribeFor is DescribeState, for the state just before or after op. from is the state before op. If the states of m
// consist of keys, the text has only those that op touches.
func DescribeFor(m Machine, state, from, op int32) string {
	if s, isSets := m.(*sets); isSets && len(s.lists[state]) > 0 {
		if keyed, ok := s.base.(KeyDescriber); ok {
			return s.describeKeys(keyed, state, from, op)
		}
	}
	if keyed, ok := m.(KeyDescriber); ok {
		return keyed.DescribeKeys(state, from, op)
	}
	return DescribeState(m, state)
}

// describeKeys lists the different values that the keys of op have in a set of states.
func (s *sets) describeKeys(base KeyDescriber, state, from, op int32) string {
	const mostStates = 16
	var texts []string
	for _, member := range s.lists[state][:min(len(s.lists[state]), mostStates)] {
		texts = algo.AppendNew(texts, base.DescribeKeys(member, s.lists[from][0], op))
	}
	return strings.Join(texts, " or ")
}

// DescribeKeys implements KeyDescriber.
func (k *keyedMachine) DescribeKeys(state, from, op int32) string {
	s := k.service()
	return s.DescribeKeysOf(s.ValuesIn(state), s.ValuesIn(from), op)
}
