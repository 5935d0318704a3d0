package table

// This file shows the cells of a table to a caller that looks for a key among the unused columns.

import "pinyon/engine/history/importers/internal/ingest"

// Cell is a filled cell of a table, or a field of a row of JSON.
type Cell struct {
	Row    int   // counts the rows from 0
	Line   int32 // where the row starts
	Column string
	Text   string // a string without its quotes, and any other value as JSON
}

// EachCell calls visit with the filled cells of a table, row by row. o.Map must describe that table.
func EachCell(file *ingest.Source, o ingest.Options, visit func(Cell)) error {
	m, err := MappingOf(o)
	if err != nil {
		return err
	}
	src := &tableSource{Source: file}
	src.layout = m.layout
	if err := m.settleJoins(src); err != nil {
		return err
	}
	rows := 0
	return src.rows((&tableReader{src: src, m: m}).checkNames, func(row *tableRow) error {
		show := func(column, text string) {
			if text != "" {
				visit(Cell{Row: rows, Line: row.line, Column: column, Text: text})
			}
		}
		for _, field := range row.fields {
			if field.Literal != "" {
				show(field.Key, string(field.Literal))
			} else {
				show(field.Key, ingest.FName(ingest.OrNull(field.Value)))
			}
		}
		for i := 0; row.table != nil && i < min(len(row.cells), row.table.width); i++ {
			show(row.table.names[i], row.cells[i].text)
		}
		rows++
		return nil
	})
}
