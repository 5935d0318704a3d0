package table

// This file finds the rows of a table that is laid out in an unusual way. With rows= in the mapping, they are a list
// inside one JSON object. With header=, the file has no line that names its columns. With optional=, rows may end early.

import (
	"cmp"
	"strings"

	"pinyon/engine/history/importers/internal/ingest"
)

// layout says where the rows of a table are. The zero value is for an ordinary table.
type layout struct {
	rowsAt []string // the path of the list of rows
	header []string // the names of the columns, if the file has none
	// optional is the first of the columns that a row may omit at its end.
	optional string
}

// firstRow returns the table that starts after any blank lines and comments, without having read a row of it. The
// separator is the first with which the first row has a number of cells that fits. If there is none, the table is nil.
func (s *tableSource) firstRow(fits func(cells int) bool) *csvTable {
	at := len(s.Text) - len(ingest.AfterComments(s.Text))
	above := strings.Count(s.Text[:at], "\n")
	for _, separator := range ",\t;| " {
		if t, names, err := s.tableAt(at, separator, above); err == nil && fits(len(names)) {
			t.r = newCSVReader(s.Text[at:], separator)
			t.width = len(names)
			return t
		}
	}
	return nil
}

// rowsWithoutHeader is tableSource.rows for a table whose columns are named by header=.
func (s *tableSource) rowsWithoutHeader(check func(names []string) error, visit func(*tableRow) error) error {
	names := s.layout.header
	t := cmp.Or(s.firstRow(func(cells int) bool { return cells == len(names) }),
		s.firstRow(func(cells int) bool { return cells > 1 && cells < len(names) }))
	if t == nil {
		return s.ErrorOn(1, "header= names %d columns, but the first row does not have that many cells", len(names))
	}
	t.names = names
	t.width = len(names)
	if err := check(names); err != nil {
		return err
	}
	return s.csvRows(t, visit)
}
