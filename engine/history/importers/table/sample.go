package table

// This file reads a table without a mapping, so that one can be drafted.

import (
	"errors"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// Sample is the cells of some rows of a table.
type Sample struct {
	// Columns has the names of the columns in the order of their first filled cell. The fields of a small object are
	// columns too, which follow it under names such as request.key.
	Columns []string
	// Rows has the first rows. It also has each later row that fills a new set of columns, or has a new text in a column
	// with few different texts. So it shows the operations and statuses, unless there are very many.
	Rows []SampleRow
	// Total counts all the rows of the table.
	Total int
	// Unnamed has the cells of the first row if the table has no header. The sample then has no rows.
	Unnamed []string
}

// SampleRow is a row of a Sample.
type SampleRow struct {
	Path  string
	Line  int
	cells map[string]history.Value
}

// Cell returns the value of a column or of a path into one, or Absent.
func (r SampleRow) Cell(column string) history.Value {
	parts := strings.Split(column, ".")
	for n := len(parts); n > 0; n-- {
		if v, isFilled := r.cells[strings.Join(parts[:n], ".")]; isFilled && n == len(parts) {
			return v
		} else if isFilled {
			return inside(v.Literal(), parts[n:])
		}
	}
	return history.Absent
}

// Text returns what a mapping calls the value of a column, or "" if it is empty or null.
func (r SampleRow) Text(column string) string {
	if v := ingest.OrNull(r.Cell(column)); v != history.Null {
		return ingest.FName(v)
	}
	return ""
}

// ReadSample reads a CSV table or JSON Lines. Of the options, it uses only the layout and unused= of the mapping. With an
// error, the sample is nil unless the file starts like a table.
func ReadSample(file *ingest.Source, o ingest.Options) (*Sample, error) {
	src := &tableSource{Source: file}
	var unused []column
	if m, _ := MappingOf(o); m != nil { // it may be incomplete
		src.layout = m.layout
		unused = m.unused
	}
	isTable := src.layout.header != nil
	isJSON, isLogfmt := src.likelyNotation()
	isHeader := func(names []string) error {
		isNumber := func(name string) bool { return name != "" && ingest.IsDigit(name[0]) }
		// Any three words would do for a header, even those of a banner.
		namesOperation := pick(names, opNames...) != ""
		isPair := func(name string) bool { return strings.Contains(name, "=") }
		isBanner := (isJSON || isLogfmt) && !namesOperation || isLogfmt && slices.ContainsFunc(names, isPair)
		if src.layout.header == nil && (isBanner || countNamed(names) < minColumns || slices.ContainsFunc(names, isNumber)) {
			return errNoHeader
		}
		isTable = isTable || namesOperation || strings.ContainsAny(phrase.FirstLine(src.Text), ",\t;|")
		return nil
	}
	s := &sampler{Sample: &Sample{}, path: src.Path, fields: map[string]int{}, texts: map[string][]map[history.Value]bool{}}
	err := src.rows(isHeader, s.add)
	if err == errNoHeader {
		t := src.firstRow(func(cells int) bool { return cells >= minColumns })
		if t != nil && src.csvRows(t, func(*tableRow) error { return nil }) == nil { // all rows have equally many cells
			return &Sample{Unnamed: t.names}, nil
		}
	}
	switch {
	case err == nil:
		return s.Sample, src.checkUnused(unused, isHeader)
	case isTable, s.Total > 0:
		return s.Sample, err
	}
	return nil, err
}

// ManyFields is the most fields of an object that describes a call. If it has more, their names are data, such as keys,
// and a Sample may lack some.
const ManyFields = 24

// sampler chooses the rows of a Sample.
type sampler struct {
	*Sample
	path    string
	columns algo.Repeats
	fields  map[string]int // by object, how many of its fields are columns
	// texts has, for each set of filled columns, the texts that each of those columns has shown.
	texts map[string][]map[history.Value]bool
	// names and values are the filled cells of the current row.
	names  []string
	values []history.Value
}

func (s *sampler) add(row *tableRow) error {
	const firstRows, mostRows, fewTexts, mostDots = 1000, 10000, 50, 2
	s.Total++
	s.names, s.values = s.names[:0], s.values[:0]
	row.eachCell(func(name string, v history.Value) bool {
		s.names = append(s.names, name)
		s.values = append(s.values, v)
		members, isObject := v.Members()
		return isObject && len(members) <= ManyFields && s.fields[name] <= ManyFields && strings.Count(name, ".") < mostDots
	})
	shape := strings.Join(s.names, "\n")
	texts := s.texts[shape]
	if texts == nil && len(s.texts) < mostRows {
		texts = algo.Map(s.names, func(string) map[history.Value]bool { return map[history.Value]bool{} })
		s.texts[shape] = texts
	}
	isNew := len(s.Rows) < firstRows
	for i, seen := range texts {
		if len(seen) < fewTexts && !seen[s.values[i]] {
			seen[s.values[i]] = true
			isNew = true
		}
	}
	isNew = isNew && len(s.Rows) < mostRows
	for i := 0; (isNew || texts == nil || len(s.Rows) >= mostRows) && i < len(s.names); i++ {
		if !s.columns.Again(s.names[i]) { // no column may go unseen
			s.Columns = append(s.Columns, s.names[i])
			s.fields[s.names[i][:max(0, strings.LastIndex(s.names[i], "."))]]++
			isNew = true
		}
	}
	if isNew {
		cells := map[string]history.Value{}
		for i, name := range s.names {
			cells[name] = s.values[i]
		}
		s.Rows = append(s.Rows, SampleRow{Path: s.path, Line: int(row.line), cells: cells})
	}
	return nil
}

// minColumns is the fewest columns that a text must have to count as a table without a mapping.
const minColumns = 3

var errNoHeader = errors.New("the file has no header")

// eachCell calls visit with each filled cell of a row. If the cell is an object and visit returns true, it goes on
// with the fields of that object, which are named by their paths.
func (r *tableRow) eachCell(visit func(name string, v history.Value) bool) {
	var walk func(name string, v history.Value)
	walk = func(name string, v history.Value) {
		if v == history.Absent || !visit(name, v) {
			return
		}
		members, _ := v.Members()
		for _, member := range members {
			walk(name+"."+ingest.FName(member.Key), member.Value)
		}
	}
	for i := range r.fields {
		walk(r.fields[i].Key, r.fields[i].Val())
	}
	for i := 0; r.table != nil && i < min(len(r.cells), r.table.width); i++ {
		walk(r.table.names[i], r.parsed(i).v)
	}
}
