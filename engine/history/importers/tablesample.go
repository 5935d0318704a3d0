package importers

// This file reads a table without a mapping, so that one can be proposed.

import (
	"errors"
	"slices"
	"strings"
	"time"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// Sample is the cells of some rows of a table.
type Sample struct {
	// Columns has the names of the columns in the order of their first filled cell.
	Columns []string
	// Rows has the filled cells of the first rows. It also has each later row that fills a new set of columns, or has
	// a new text in a column with few different texts. So it shows every operation and every status.
	Rows []map[string]history.Value
	// Lines has the line of each of those rows, and Total counts all the rows of the table.
	Lines []int
	Total int
	// Unnamed has the cells of the first row if the table has no header. The sample then has no rows.
	Unnamed []string
}

// ReadSample reads a CSV table or JSON Lines. Of the options, it uses only those that say where the text is,
// and the layout and unused= of the mapping. With an error, the sample is nil unless the file starts like a table.
func ReadSample(path string, o Options) (*Sample, error) {
	const firstRows, mostRows, fewTexts = 1000, 10000, 50
	src, err := open(path, &o)
	if err != nil {
		return nil, err
	}
	var unused []column
	if m, _ := o.Mapping(); m != nil { // it may be incomplete
		src.layout = m.layout
		unused = m.unused
	}
	isTable := src.layout.header != nil
	isJSON, isLogfmt := src.likelyNotation()
	isHeader := func(names []string) error {
		isNumber := func(name string) bool { return name != "" && isDigit(name[0]) }
		// Any three words would do for a header, even those of a banner.
		namesOperation := pick(names, opNames...) != ""
		isPair := func(name string) bool { return strings.Contains(name, "=") }
		isBanner := (isJSON || isLogfmt) && !namesOperation || isLogfmt && slices.ContainsFunc(names, isPair)
		if src.layout.header == nil && (isBanner || countNamed(names) < minColumns || slices.ContainsFunc(names, isNumber)) {
			return errNoHeader
		}
		isTable = isTable || namesOperation || strings.ContainsAny(phrase.FirstLine(src.text), ",\t;|")
		return nil
	}
	sample := &Sample{}
	// texts has, for each set of filled columns, the texts that each of those columns has shown.
	texts := map[string][]map[history.Value]bool{}
	harmless := map[history.Value]bool{}
	var columns algo.Repeats
	var names []string
	var values []history.Value
	err = src.rows(isHeader, func(row *tableRow) error {
		sample.Total++
		names = names[:0]
		values = values[:0]
		row.eachCell(func(name string, v history.Value) bool {
			names = append(names, name)
			values = append(values, v)
			return false
		})
		shape := strings.Join(names, "\n")
		for len(texts[shape]) < len(names) {
			texts[shape] = append(texts[shape], map[history.Value]bool{})
		}
		isNew := len(sample.Rows) < firstRows
		for i, seen := range texts[shape] {
			if v := values[i]; !seen[v] && (len(seen) < fewTexts || len(seen) < 2*fewTexts && reportsError(v, harmless)) {
				seen[v] = true
				isNew = true
			}
		}
		if isNew && len(sample.Rows) < mostRows {
			cells := map[string]history.Value{}
			for i, name := range names {
				cells[name] = values[i]
				if !columns.Again(name) {
					sample.Columns = append(sample.Columns, name)
				}
			}
			sample.Rows = append(sample.Rows, cells)
			sample.Lines = append(sample.Lines, int(row.line))
		}
		return nil
	})
	if err == errNoHeader {
		t := src.firstRow(func(cells int) bool { return cells >= minColumns })
		if t != nil && src.csvRows(t, func(*tableRow) error { return nil }) == nil { // all rows have equally many cells
			sample.Unnamed = t.names
			return sample, nil
		}
	}
	switch {
	case err == nil:
		return sample, src.checkUnused(unused, isHeader)
	case isTable, sample.Total > 0:
		return sample, err
	}
	return nil, err
}

// minColumns is the fewest columns that a text must have to count as a table without a mapping.
const minColumns = 3

var errNoHeader = errors.New("the file has no header")

// Time returns a cell as a time or a duration in nanoseconds, and whether it is one. A number counts in the unit given.
// One so great that it stands for "never" gives history.Never.
func (*Sample) Time(v history.Value, unit time.Duration) (int64, bool) {
	if n, isInt := v.Int64(); isInt && n >= endless {
		return history.Never, true
	} else if isInt {
		return n * int64(unit), true
	}
	c := cell{}.holding(v)
	if c.text == "" {
		return 0, false
	}
	ns, _, problem := new(tableClock).parse(c, int64(unit))
	if ns >= endless {
		ns = history.Never
	}
	return ns, problem == ""
}

// reportsError reports whether a cell looks like an error. A column of values may hold its first one very late, and a
// proposal that missed it would take it for a success. harmless keeps the texts that are no error, since a guess is slow.
func reportsError(v history.Value, harmless map[history.Value]bool) bool {
	text, isText := v.Str()
	if !isText || harmless[v] {
		return false
	}
	word := history.GuessWord(text)
	harmless[v] = word != history.WordError && word != history.WordTimeout
	return !harmless[v]
}

// eachCell calls visit with each filled cell of a row. If the cell is an object and visit returns true, it goes on
// with the fields of that object, which are named by their paths.
func (r *tableRow) eachCell(visit func(name string, v history.Value) bool) {
	var walk func(name string, v history.Value)
	walk = func(name string, v history.Value) {
		if v == history.Absent || name == "" || !visit(name, v) {
			return
		}
		members, _ := v.Members()
		for _, member := range members {
			walk(name+"."+fName(member.Key), member.Value)
		}
	}
	for i := range r.fields {
		walk(r.fields[i].key, r.fields[i].val())
	}
	for i := 0; r.table != nil && i < min(len(r.cells), r.table.width); i++ {
		walk(r.table.names[i], r.parsed(i).v)
	}
}
