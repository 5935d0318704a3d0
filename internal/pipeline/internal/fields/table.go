package fields

// This file finds the unused columns of a table. The history has none of their cells, so the files are read again.

import (
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/engine/history/importers/table"
	"pinyon/internal/algo"
	"pinyon/internal/reading"
)

// OfTable returns the columns and nested fields that the mapping of how does not name. h has been read with those
// options. statements is nil unless its operations are made of several rows each.
func OfTable(h *history.Raw, how importers.Options, statements *importers.Transcript) ([]*Field, error) {
	mapping, err := table.MappingOf(how)
	if err != nil {
		return nil, err
	}
	t := &tableCells{named: mapping.NamedColumns(""), found: fieldSet{}, roles: map[string]role{}, files: map[string]*file{}}
	// If a row is a whole operation, the cell of a read in a shared column is its result.
	t.inputs = mapping.Columns("in", "")
	if !mapping.Has("type") {
		t.inputs = algo.Minus(t.inputs, mapping.Columns("out", ""))
	}
	paths := []string{h.Path}
	if h.Files != nil {
		paths = algo.Map(h.Files, func(f history.File) string { return f.Path })
	}
	for _, path := range paths {
		if err := t.read(path, how); err != nil {
			return nil, err
		}
	}
	rows := t.rowsOfOperations(h, statements)
	for _, f := range t.found {
		f.rowsOf = rows.Of
		f.isInCall = f.isInCall || mapping.Has("type") // those rows are then calls without their responses
	}
	return t.found.unused(h, mapping.Unused()), nil
}

// tableCells collects the unused cells of one or more files. Their rows are numbered throughout.
type tableCells struct {
	named  []string // the columns of the mapping
	inputs []string // those whose parts a read may name
	roles  map[string]role
	found  fieldSet
	files  map[string]*file
	rows   int
}

// file says where the rows of one file are.
type file struct {
	firstRow int
	lines    []int32 // of each row
}

// role is what the mapping does with a column or a nested field.
type role uint8

const (
	unusedRole role = iota + 1
	usedRole
	partlyUsedRole // a path of the mapping leads into it
	inputRole
)

func (t *tableCells) read(path string, how importers.Options) error {
	f := &file{firstRow: t.rows}
	t.files[path] = f
	err := importers.EachCell(path, how, func(c table.Cell) {
		for len(f.lines) <= c.Row {
			f.lines = algo.AppendDoubling(f.lines, c.Line)
		}
		t.addCell(c.Column, f.firstRow+c.Row, c.Text)
	})
	t.rows += len(f.lines)
	return err
}

// addCell records a cell if the mapping does not use it, or else the parts of it that may be unused.
func (t *tableCells) addCell(name string, row int, text string) {
	role := t.roleOf(name)
	if role == usedRole {
		return
	}
	// A long cell is a result, such as all the elements of a set.
	const maxNestedText = 4096
	mayHaveParts := text != "" && (text[0] == '{' || text[0] == '[' && role == inputRole) &&
		len(text) <= maxNestedText && strings.Count(name, ".") < maxDepth
	whole := history.Absent
	if mayHaveParts {
		whole, _ = history.ParseValue(text) // a cell that only starts like JSON is a plain text
	}
	if whole == history.Absent && role == unusedRole {
		t.found.add(name, row, text)
	}
	eachPart(name, whole, func(path string, part history.Value) {
		if role != inputRole {
			t.addCell(path, row, reading.Spelling(part))
			return
		}
		if slices.Contains(t.named, path) {
			return
		}
		if f := t.found.add(path, row, reading.Spelling(part)); f != nil {
			f.input = name
			f.isInCall = true
		}
	})
}

func (t *tableCells) roleOf(name string) role {
	if known := t.roles[name]; known != 0 {
		return known
	}
	r := unusedRole
	switch {
	case isAmong(name, t.inputs):
		r = inputRole
	case name == "" || isAmong(name, t.named):
		r = usedRole
	case slices.ContainsFunc(t.named, func(path string) bool { return isAmong(path, []string{name}) }):
		r = partlyUsedRole
	}
	if len(t.roles) < maxFields {
		t.roles[strings.Clone(name)] = r
	}
	return r
}

// rowsOfOperations returns the row of each operation's call, or the rows of its statements.
func (t *tableCells) rowsOfOperations(h *history.Raw, statements *importers.Transcript) algo.Lists {
	var pairs [][2]int32
	for op, origin := range h.Origins {
		path := h.Path
		if h.Files != nil {
			path = h.FileOf(h.ID(op))
		}
		f := t.files[path]
		lines := []int32{origin.Line}
		if statements != nil && statements.Files[path].Statements[origin.Line] != nil {
			lines = statements.Files[path].Statements[origin.Line]
		}
		for _, line := range lines {
			row, _ := slices.BinarySearch(f.lines, line)
			// A JSON array may have all its rows on one line, and only their positions then tell them apart.
			if sharesLine := row+1 < len(f.lines) && f.lines[row+1] == line; sharesLine {
				row = max(row, int(origin.Seq))
			}
			pairs = algo.AppendDoubling(pairs, [2]int32{int32(op), int32(f.firstRow + row)})
		}
	}
	return algo.GroupPairs(h.Len(), pairs)
}
