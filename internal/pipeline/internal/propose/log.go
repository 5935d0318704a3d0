package propose

// This file finds the rows of a log, which may be a list inside one JSON object, or lack a header.

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/internal/phrase"
	"pinyon/internal/reading"
)

// Log is a sample of a table, and what the user's mapping says about it.
type Log struct {
	sample *importers.Sample
	stated stated
	files  []file
	// beside has the other fields of the JSON object that holds the rows.
	beside []reading.Part
	// question is what the user must say or do before there are any rows.
	question error
}

// readFile returns the log at path, or nil if the file is no table. o.Map may be a part of a mapping.
func readFile(path string, o importers.Options) *Log {
	l := &Log{stated: parseStated(o.Map)}
	o.Map = l.stated.only("header", "optional").String()
	var err error
	l.sample, err = importers.ReadSample(path, o)
	switch {
	case l.sample == nil:
		return nil
	case err != nil:
		l.question = deadEnd{err}
	case l.sample.Unnamed != nil:
		l.question = askForHeader(l.sample.Unnamed)
	case l.sample.Total == 0:
		return l
	case l.sample.Total == 1:
		l.question = l.findListOfRows()
	}
	if more := l.stated.only("header", "optional", "rows", "unused").String(); l.question == nil && more != o.Map {
		o.Map = more
		l.question = l.readAgain(path, o)
	}
	return l
}

// readAgain replaces the sample with one that is read with more of the mapping.
func (l *Log) readAgain(path string, o importers.Options) error {
	sample, err := importers.ReadSample(path, o)
	if err != nil || sample.Total == 0 {
		return deadEnd{cmp.Or(err, errors.New("the list of rows is empty"))}
	}
	l.sample = sample
	return nil
}

// findListOfRows is for a file that is one JSON object. If the object has a list of rows, it adds rows= to l.stated.
func (l *Log) findListOfRows() error {
	object := &row{cells: map[string]history.Value{}}
	for _, column := range l.sample.Columns {
		l.beside = append(l.beside, reading.Part{Name: column, Value: l.sample.Rows[0][column]})
		object.leaves = append(object.leaves, object.add(column, l.sample.Rows[0][column])...)
	}
	var lists, otherLists []string // of objects, and of anything else
	for _, leaf := range object.leaves {
		switch elements, _ := object.cells[leaf].Elems(); {
		case len(elements) == 0:
		case elements[0].Kind() == history.KindObject:
			lists = append(lists, leaf)
		default:
			otherLists = append(otherLists, leaf)
		}
	}
	switch {
	case l.stated.has("rows") && !slices.Contains(otherLists, l.stated.one("rows")):
	// The operations are more likely to be in such a list than the whole file to be one operation.
	case l.stated.has("rows"), len(lists) == 0 && len(otherLists) > 0:
		return deadEndf("the elements of %s are not objects with named fields, so the file must be converted",
			cmp.Or(l.stated.one("rows"), strings.Join(otherLists, " and ")))
	case len(lists) == 0:
		l.beside = nil
	case len(lists) == 1:
		l.stated = append(l.stated, statedPart{name: "rows", value: escape(lists[0])})
	default:
		return fmt.Errorf("the file has several lists. Which one has all the operations? Either %s",
			phrase.Join(lists, ", or ", func(list string) string { return inMap("rows", list) }))
	}
	return nil
}

// askForHeader returns the question about a table that has no header. cells are those of its first row.
func askForHeader(cells []string) error {
	return fmt.Errorf("the table has no header. Its first row has %d cells: %s. Name them in that order with "+
		"header=%s in --map. Use the names client, op, key, value, result, status, start and end where they fit",
		len(cells), strings.Join(cells, " | "), "NAME"+strings.Repeat("+NAME", len(cells)-1))
}

// Columns returns the columns that some row fills, as a mapping names them. The fields of an object or of a list of
// steps are columns too, such as ops.key. It returns nil if the rows have not been found.
func (l *Log) Columns() []string {
	if l.question != nil {
		return nil
	}
	return columnsOf(newTable(l, Given{}, nil).rows)
}

// Has reports whether some row fills a column.
func (l *Log) Has(column string) bool { return slices.Contains(l.sample.Columns, column) }

// Rows returns the number of rows in the whole table.
func (l *Log) Rows() int { return l.sample.Total }
