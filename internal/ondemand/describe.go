package ondemand

// This file writes the values of a few keys for people. The text of a whole state would cost as much as all keys.

import (
	"fmt"
	"slices"
)

// Describe returns the values of some keys, in the form of a JSON object. A key that does not exist has the value null.
func (t *Table) Describe(values Values, keys []int32) string {
	object := []byte{'{'}
	for _, key := range keys {
		text := "null"
		if value := t.Value(values(key)); value != nil {
			text = fmt.Sprint(value)
		}
		object = appendMember(object, t.Name(key), text)
	}
	return string(append(object, '}'))
}

// DescribeKeysOf is Describe for the keys that op touches if they have the values from. It names only the first few.
func (s *Service) DescribeKeysOf(values, from Values, op int32) string {
	const mostKeys = 16
	step := s.Step(from, op)
	if step.ReadsAll {
		return "(all keys)"
	}
	keys := slices.Clone(step.Read[:min(len(step.Read), mostKeys+1)])
	for _, c := range slices.Concat(step.Next...) {
		if len(keys) <= mostKeys && !slices.Contains(keys, c.Key) {
			keys = append(keys, c.Key)
		}
	}
	if len(keys) > mostKeys {
		return s.Describe(values, keys[:mostKeys]) + " and more keys"
	}
	return s.Describe(values, keys)
}
