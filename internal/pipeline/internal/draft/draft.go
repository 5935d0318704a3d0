package draft

// This file has the Draft, and finds the rows that it is about.

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/engine/history/importers/table"
	"pinyon/internal/algo"
	"pinyon/internal/logtext"
	"pinyon/internal/phrase"
	"pinyon/models"
)

// Given is what the user has said about a table.
type Given struct {
	// Options say how to read the files. Their Map may be empty, incomplete or have holes.
	importers.Options
	Model *models.Entry // nil if none was named
	Hints []string      // those that the oracles read
	// HasAllColumns says that the columns which the mapping does not name are left out on purpose.
	HasAllColumns bool
}

// Draft is a mapping that may have holes.
type Draft struct {
	given    Given
	sample   *table.Sample
	isJoined bool     // the sample has the rows of several files
	parts    []string // the assignments that are settled
	// assumed is an assignment, or "", that is still a question. Further questions are asked as if it were the answer.
	assumed   string
	mapping   *table.Mapping // of parts and assumed
	questions []question
	// openColumns are those whose role is a question.
	openColumns []string
	// wasComplete says that the user's mapping could run. The user may have dropped some holes from it on purpose.
	wasComplete bool
	// isTooOpen says that some question is about the role of a column or the name of an operation.
	isTooOpen bool
}

// question is a hole, with what the user needs to fill it.
type question struct {
	hole    string
	about   string
	answers []string
	// standIn is an assignment, or "", with which the table may be read while the question is open.
	standIn string
}

// maxColumns limits the width of a table, since each column may be a question.
const maxColumns = 2000

// ErrNoTable says that a file is no table at all.
var ErrNoTable = errors.New("the file is no table")

// New returns the draft for the files at paths, which share one mapping.
func New(paths []string, given Given) (*Draft, error) {
	d := &Draft{given: given, isJoined: len(paths) > 1}
	stated, err := table.MappingOf(given.Options)
	d.wasComplete = err == nil && stated.HasColumns()
	d.settle(stated.Stated()...)
	if err := d.read(paths); err != nil {
		return nil, err
	}
	if list := d.findListOfRows(); list != "" {
		d.assign("rows", list)
		if err := d.read(paths); err != nil {
			return nil, err
		}
	}
	switch {
	case d.sample.Unnamed != nil:
		cells := d.sample.Unnamed
		begun := algo.Filter(stated.Holes(), func(hole string) bool { return strings.HasPrefix(hole, "header=") })
		blank := "header=" + strings.Join(slices.Repeat([]string{table.Hole}, len(cells)), "+")
		d.ask(question{hole: append(begun, blank)[0],
			about: "the table has no header, so name the columns of its first row, " + example(strings.Join(cells, " | ")) +
				". Use client, op, key, value, result, status, start and end where they fit"})
	case len(d.sample.Columns) > maxColumns:
		return nil, fmt.Errorf("the table has more than %d columns; name those of an operation with --map", maxColumns)
	case d.questions == nil:
		if !given.HasAllColumns {
			d.askAboutColumns(d.assignColumns())
			d.assumeOperationColumn()
		}
		d.askAboutOperations()
		d.askAboutStatuses()
		d.askAboutMisses()
		d.askAboutFillers()
	}
	return d, nil
}

// read takes a sample of the files.
func (d *Draft) read(paths []string) error {
	how := d.given.Options
	how.Map = strings.Join(d.parts, ",")
	d.sample = &table.Sample{}
	for _, path := range paths {
		one, err := importers.ReadSample(path, how)
		if one == nil {
			return ErrNoTable
		} else if err != nil {
			return err
		}
		isNew := func(column string) bool { return !d.isJoined || !slices.Contains(d.sample.Columns, column) }
		d.sample.Columns = append(d.sample.Columns, algo.Filter(one.Columns, isNew)...)
		d.sample.Rows = append(d.sample.Rows, one.Rows...)
		d.sample.Total += one.Total
		if one.Unnamed != nil {
			d.sample.Unnamed = one.Unnamed
		}
	}
	if len(d.sample.Columns) == 0 && d.sample.Unnamed == nil {
		return ErrNoTable
	}
	return nil
}

// findListOfRows is for files that are one JSON object each. It returns the path of the one list of objects in them.
// If there are several, it asks which has the rows.
func (d *Draft) findListOfRows() string {
	isOneObject := algo.All(algo.GroupBy(d.sample.Rows, func(r table.SampleRow) string { return r.Path }),
		func(rows []table.SampleRow) bool { return len(rows) == 1 })
	if !isOneObject || d.sample.Total == 0 || d.mapping.Has("rows") {
		return ""
	}
	lists := algo.Filter(d.sample.Columns, func(column string) bool {
		elements, _ := d.sample.Rows[0].Cell(column).Elems()
		return len(elements) > 0 && elements[0].Kind() == history.KindObject
	})
	if len(lists) == 1 {
		return lists[0]
	}
	if len(lists) > 1 {
		d.ask(question{hole: "rows=" + table.Hole, about: "the list that has the operations", answers: lists})
	}
	return ""
}

// settle adds assignments.
func (d *Draft) settle(parts ...string) {
	d.parts = append(d.parts, parts...)
	how := d.given.Options
	how.Map = phrase.JoinNonEmpty(",", strings.Join(d.parts, ","), d.assumed)
	if m, _ := table.MappingOf(how); m != nil { // it may be incomplete
		d.mapping = m
	}
}

// assign settles that a name stands for columns, which are joined.
func (d *Draft) assign(name string, columns ...string) {
	d.settle(name + "=" + phrase.Join(columns, "+", logtext.Escape))
}

// ask adds a question, unless an earlier one has the same hole and the same answers.
func (d *Draft) ask(q question) {
	isSame := func(earlier question) bool { return earlier.hole == q.hole && slices.Equal(earlier.answers, q.answers) }
	if !slices.ContainsFunc(d.questions, isSame) {
		d.questions = append(d.questions, q)
	}
}

// askWhether asks for a yes or no to an assignment. about ends with the condition for a yes.
func (d *Draft) askWhether(name, value, about string) {
	d.ask(question{hole: name + table.Hole + "=" + value, standIn: name + "=" + value,
		about: about + ", delete just the ?, and otherwise the whole hole"})
}

// Map returns the mapping, with its holes.
func (d *Draft) Map() string {
	return strings.Join(slices.Concat(d.parts, algo.Map(d.questions, func(q question) string { return q.hole })), ",")
}

// Trial returns a mapping without holes. Reading the table with it shows what else the reader would refuse. It is "" while
// a column or an operation is open, since the answer may change all that.
func (d *Draft) Trial() string {
	if d.isTooOpen {
		return ""
	}
	standIns := algo.Map(d.questions, func(q question) string { return q.standIn })
	return phrase.JoinNonEmpty(",", slices.Concat(d.parts, standIns)...)
}

// Rows returns the number of rows in the table.
func (d *Draft) Rows() int { return d.sample.Total }

// AddsNothing reports whether the draft has no question, and no column or outcome that the user's mapping lacks.
func (d *Draft) AddsNothing() bool {
	stated, _ := table.MappingOf(d.given.Options)
	isSame := func(role string) bool { return d.mapping.Has(role) == stated.Has(role) }
	return d.questions == nil && isSame("outcome") && slices.Equal(d.mapping.NamedColumns(""), stated.NamedColumns(""))
}

// HasOperation reports whether the draft has a column for the name of the operation.
func (d *Draft) HasOperation() bool { return d.mapping.HasOperation() && d.assumed == "" }

// Has reports whether some row fills a column.
func (d *Draft) Has(column string) bool { return slices.Contains(d.sample.Columns, column) }

// StartsAt reports whether a line of the file at path belongs to its first row, or comes before it.
func (d *Draft) StartsAt(path string, line int) bool {
	rows := algo.Filter(d.sample.Rows, func(r table.SampleRow) bool { return r.Path == path })
	return line >= 1 && len(rows) > 0 && (line <= 2 || len(rows) < 2 || line < rows[1].Line)
}
