package ondemand

// This file numbers the keys and their values.

import (
	"iter"
	"slices"
	"strings"

	"pinyon/internal/algo"
)

// Table numbers keys and values from 0, as they are first seen. A value is in the model's own type, or for a program its
// JSON text. nil is the value of a key that does not exist.
type Table struct {
	names   []string // by key
	keyOf   map[string]int32
	byName  []int32 // the first keys, sorted by their names
	initial []int32 // by key, for those that exist at the start

	values   []any // by number
	numberOf map[any]int32
	identity func(value any) any

	bytes int64
}

// Estimates of the memory that an entry takes, besides its text.
const (
	bytesPerKey   = 80
	bytesPerValue = 100
)

// NewTable returns a table with the keys that exist at the start, which must come in a fixed order. identity returns a
// comparable stand-in for a value, which is the same for equal values. If it is nil, the values are compared with ==.
func NewTable(initial iter.Seq2[string, any], identity func(value any) any) *Table {
	t := &Table{keyOf: map[string]int32{}, values: []any{Absent: nil}, numberOf: map[any]int32{}, identity: identity}
	for name, value := range initial {
		t.Key(name)
		t.initial = append(t.initial, t.Number(value))
	}
	return t
}

// Key returns the number of the key with this name.
func (t *Table) Key(name string) int32 {
	key, isNew := algo.Number(t.keyOf, name)
	if isNew {
		t.names = append(t.names, name)
		t.bytes += bytesPerKey + int64(len(name))
	}
	return key
}

// Name is the inverse of Key.
func (t *Table) Name(key int32) string { return t.names[key] }

// KeyCount returns how many keys have a number so far.
func (t *Table) KeyCount() int32 { return int32(len(t.names)) }

// Initial returns the number of the value with which a key starts.
func (t *Table) Initial(key int32) int32 {
	if int(key) < len(t.initial) {
		return t.initial[key]
	}
	return Absent
}

// Number returns the number of a value. It keeps the value, which must not be changed afterwards.
func (t *Table) Number(value any) int32 {
	if value == nil {
		return Absent
	}
	standIn := value
	if t.identity != nil {
		standIn = t.identity(value)
	}
	number, isKnown := t.numberOf[standIn]
	if !isKnown {
		number = int32(len(t.values))
		t.numberOf[standIn] = number
		t.values = append(t.values, value)
		text, _ := standIn.(string)
		t.bytes += bytesPerValue + 2*int64(len(text))
	}
	return number
}

// Value is the inverse of Number. The result must not be changed.
func (t *Table) Value(number int32) any { return t.values[number] }

// Existing yields the name and the value of each key that exists, sorted by name.
func (t *Table) Existing(values Values) iter.Seq2[string, any] {
	return t.ExistingOf(&Step{ReadsAll: true}, values)
}

// ExistingOf is like Existing, but yields only the keys that a step has read, in any order.
func (t *Table) ExistingOf(step *Step, values Values) iter.Seq2[string, any] {
	return func(yield func(string, any) bool) {
		keys := step.Read
		if step.ReadsAll {
			keys = t.sortedKeys()
		}
		for _, key := range keys {
			if number := values(key); number != Absent && !yield(t.names[key], t.values[number]) {
				return
			}
		}
	}
}

// sortedKeys returns all keys, sorted by name. Keys that are numbered later do not change the list.
func (t *Table) sortedKeys() []int32 {
	old := t.byName
	if len(old) == len(t.names) {
		return old
	}
	compare := func(a, b int32) int { return strings.Compare(t.names[a], t.names[b]) }
	added := algo.Identity(len(t.names))[len(old):]
	algo.Sort32Func(added, compare)
	merged := make([]int32, 0, len(t.names))
	for _, key := range added {
		smaller, _ := slices.BinarySearchFunc(old, key, compare)
		merged = append(merged, old[:smaller]...)
		merged = append(merged, key)
		old = old[smaller:]
	}
	t.byName = append(merged, old...)
	return t.byName
}
