package importers

// This file tells what a mapping says so far, so that the rest of it can be drafted.

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"pinyon/internal/algo"
)

// Stated returns the assignments of the mapping as they were written, without its holes.
func (m *Mapping) Stated() []string { return m.stated }

// Columns returns the columns that the mapping gives a name such as "in", for one operation or else for all.
func (m *Mapping) Columns(name, operation string) []string {
	return algo.Map(m.columnsFor(name, opName(operation)), func(c column) string { return c.text })
}

// Has reports whether the mapping assigns a name such as "rows", "unit", "in" or "in.put".
func (m *Mapping) Has(name string) bool {
	return slices.ContainsFunc(m.stated, func(part string) bool { return strings.HasPrefix(strings.TrimSpace(part), name+"=") })
}

// NamedColumns returns all columns that the mapping names, also as unused.
func (m *Mapping) NamedColumns() (names []string) {
	for _, c := range slices.Concat(slices.Concat(slices.Collect(maps.Values(m.columns))...), m.unused, m.request) {
		own, _ := c.ofAnswer()
		names = append(names, c.text, own.text)
	}
	return algo.Sorted(names)
}

// Operation returns the name that an operation of the file has after op.NAME=, or "" if skip= leaves it out.
func (m *Mapping) Operation(recorded string) string {
	if m.word(recorded, "skip") != "" {
		return ""
	}
	return cmp.Or(m.ops[opName(recorded)], opName(recorded))
}

// Meaning returns the name, such as "fail" or "nil", under which the mapping lists a word of an operation, or else "".
// The default words do not count.
func (m *Mapping) Meaning(operation, word string) string {
	for _, name := range algo.SortedKeys(m.words) {
		if slices.ContainsFunc(m.words[name], func(w string) bool { return w == anyOtherStatus || strings.EqualFold(w, word) }) {
			return name
		}
	}
	own := func(status string) string { return m.ownWords[ownStatus{operation: opName(operation), status: status}] }
	return cmp.Or(own(word), own(anyOtherStatus))
}

// DefaultEvent returns "start" or "end" if the type of an event has that meaning by default, and otherwise "".
func DefaultEvent(word string) string { return new(Mapping).word(word, "start", "end") }
