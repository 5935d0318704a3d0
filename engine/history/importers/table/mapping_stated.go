package table

// This file tells what a mapping says so far, so that the rest of it can be drafted.

import (
	"cmp"
	"slices"
	"strings"

	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/internal/algo"
)

// Stated returns the assignments of the mapping as they were written, without its holes.
func (m *Mapping) Stated() []string { return m.stated }

// Holes returns the other assignments.
func (m *Mapping) Holes() []string { return m.holes }

// Columns returns the columns that the mapping gives a name such as "in", for one operation or else for all.
func (m *Mapping) Columns(name, operation string) []string {
	return algo.Map(m.columnsFor(name, ingest.OpName(operation)), func(c column) string { return c.text })
}

// Has reports whether the mapping assigns a name such as "rows", "unit", "in" or "in.put".
func (m *Mapping) Has(name string) bool {
	return slices.ContainsFunc(m.stated, func(part string) bool { return strings.HasPrefix(strings.TrimSpace(part), name+"=") })
}

// NamedColumns returns the columns that the mapping names for the rows of an operation, also as unused. For the
// operation "", it returns those of all operations.
func (m *Mapping) NamedColumns(operation string) (names []string) {
	columns := slices.Concat(m.unused, m.request)
	for name, named := range m.columns {
		_, isOfOneOperation := m.byOperation[name]
		role, _, _ := strings.Cut(name, ".")
		isOfAnother := isOfOneOperation && m.ownNames[ingest.OpName(operation)][role] != name
		if operation == "" || !isOfAnother && !slices.Contains(m.onlyByOperation, name) {
			columns = append(columns, named...)
		}
	}
	for _, c := range columns {
		own, _ := c.ofAnswer()
		names = append(names, c.text, own.text)
	}
	return algo.Sorted(names)
}

// Unused returns the columns or fields that unused= lists by name. The user has said of those that they bear on no result.
func (m *Mapping) Unused() []string {
	return algo.Map(m.unused, func(c column) string { return c.text })
}

// LeavesRestUnused reports whether the mapping has unused=*, which spares a draft's questions but vouches for no column.
func (m *Mapping) LeavesRestUnused() bool { return m.leavesRestUnused }

// Operation returns the name that an operation of the file has after op.NAME=, or "" if skip= leaves it out.
func (m *Mapping) Operation(recorded string) string {
	if m.word(recorded, "skip") != "" {
		return ""
	}
	return cmp.Or(m.ops[ingest.OpName(recorded)], ingest.OpName(recorded))
}

// Meaning returns the name, such as "fail" or "nil", under which the mapping lists a word of an operation, or else "".
// The default words do not count.
func (m *Mapping) Meaning(operation, word string) string {
	for _, name := range algo.SortedKeys(m.words) {
		if slices.ContainsFunc(m.words[name], func(w string) bool { return w == anyOtherStatus || strings.EqualFold(w, word) }) {
			return name
		}
	}
	own := func(status string) string {
		return m.ownWords[ownStatus{operation: ingest.OpName(operation),
			status: status}]
	}
	return cmp.Or(own(word), own(anyOtherStatus))
}

// DefaultMeaning returns what a status or the type of an event means if a mapping does not list it, such as "fail", or "".
func DefaultMeaning(word string) string { return new(Mapping).outcomeWord(word, "start", "end") }
