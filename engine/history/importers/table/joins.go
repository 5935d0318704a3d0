package table

// This file makes one cell of the columns that a mapping joins, as in process=host+thread.

import (
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// settleJoins undoes each join that is the name of one column of the table, and refuses those that mean nothing.
func (m *Mapping) settleJoins(src *tableSource) error {
	for _, name := range algo.SortedKeys(m.columns) {
		switch {
		case len(m.columns[name]) == 1:
		case src.hasWholeName(m, name):
			m.columns[name] = []column{newColumn(m.joined(name))}
		case name == "type", name == "direction", name == "found", name == "took":
			return src.ErrorOn(1, "there is no column %q, and type, found and took cannot join several", m.joined(name))
		}
	}
	return nil
}

// hasWholeName reports whether the a+b of an assignment is the name of one column. The first row that has either that
// column or both a and b decides. If it has all three, only inputs and outputs take a and b.
func (s *tableSource) hasWholeName(m *Mapping, name string) (found bool) {
	whole, _ := newColumn(m.joined(name)).ofAnswer()
	isHeader := func(names []string) error {
		found = whole.indexIn(names) >= 0
		if !found {
			return errNoHeader
		}
		return nil
	}
	base, _, _ := strings.Cut(name, ".")
	_ = s.rows(isHeader, func(row *tableRow) error { // an error is reported when the table is read
		hasParts := algo.All(m.columns[name], row.has)
		found = row.has(whole) && !(hasParts && (base == "in" || base == "out"))
		if found || hasParts {
			return ingest.ErrEnough
		}
		return nil
	})
	return found
}

var escapePlus = strings.NewReplacer(`\`, `\\`, "+", `\+`).Replace

// joinCells returns the one cell that a name of the mapping makes of the cells of its columns.
func joinCells(name string, columns []column, cells []cell) cell {
	filled := algo.Filter(cells, func(c cell) bool { return c.v != history.Absent })
	if len(filled) == 0 {
		return cells[len(cells)-1]
	}
	value := func(c cell) history.Value { return ingest.OrNull(c.v) }
	isBlank := func(c cell) bool { return c.process() == history.Absent }
	// Different cells must give different labels, also if one has a plus or is empty.
	label := func() string { return phrase.Join(cells, "+", func(c cell) string { return escapePlus(c.text) }) }
	joined := filled[len(filled)-1]
	base, _, _ := strings.Cut(name, ".")
	// The other parts do not make up for a missing one: a date is no time, and a client is no transaction.
	needsAllParts := base == "txn" || base == "hint" || slices.Contains(timeColumns, base)
	needsSomePart := base == "process" || base == "node"
	switch {
	case name == "key": // an empty cell keeps its place, or the keys (a, nothing) and (nothing, a) would be one
		joined.v = history.Array(algo.Map(cells, value)...)
	case name == "request":
		return joined.holding(requestID(algo.Map(cells, partOfID)))
	case needsAllParts && slices.ContainsFunc(cells, isBlank), needsSomePart && algo.All(cells, isBlank):
		return joined.holding(history.Absent)
	case base == "process", base == "node", base == "txn", base == "receipt" && len(filled) > 1:
		return joined.holding(history.String(label()))
	case base == "f", base == "error", slices.Contains(timeColumns, base):
		words := phrase.Join(filled, " ", func(c cell) string { return c.text })
		return joined.holding(history.String(strings.TrimSpace(words)))
	case len(filled) > 1:
		joined.v = byElement(columns, algo.Map(filled, value))
		if base == "if" || base == "version" { // versions are compared by their texts
			joined.text = label()
		}
	}
	return joined
}
