package table

import (
	"cmp"
	"encoding/csv"
	"errors"
	"slices"
	"strings"
	"unicode/utf8"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/internal/algo"
	"pinyon/internal/logtext"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

// tableSource is the text of a table, with what is known of its layout.
type tableSource struct {
	*ingest.Source
	isTable    bool // the text is being read as rows
	layout     layout
	titles     []int32  // the numbers of the lines above the header of a CSV table, unless they are blank or comments
	besideRows []string // the fields that layout.rowsAt passes over

	looseWords map[looseWord]int32 // in logfmt, the first line of each
}

// jsonObjects is ingest.JSONRows.Objects for the rows of a table. IsLazy is as in ingest.JSONRows.
func (s *tableSource) jsonObjects(isLazy bool, visit func(es []ingest.Entry, at int) error) (err error) {
	r := s.JSONFrom(0)
	r.IsLazy = isLazy
	r.IsTable = s.isTable
	if s.layout.rowsAt != nil {
		if s.besideRows, err = r.Enter(s.layout.rowsAt); err != nil {
			return err
		}
	}
	return r.Objects(visit)
}

// tableRow is a row of a CSV table or one JSON object.
type tableRow struct {
	src  *tableSource
	line int32
	at   int // the offset of a JSON object

	table  *csvTable // nil: JSON
	cells  []cell
	fields []ingest.Entry

	derived derivedCells // by a name of the mapping, in place of its column; see derive.go
	// name is the operation as the file has it, with its options. options are their columns, and are set with derived.
	name    string
	options []column
	// lacksReturn says that the row is known to have no return time, although the table has such times.
	lacksReturn bool
	answer      *tableRow    // the response to this request; see pairs.go
	statement   rowStatement // with statement=; set together with derived
	position    int          // counts requests and responses from 1; 0 in other tables
}

// csvTable is what all rows of a CSV table share.
type csvTable struct {
	r     *csv.Reader
	above int            // the lines above the header
	size  int64          // of the text that r reads
	names []string       // of the columns
	width int            // how many there are, without unnamed ones at the end
	found map[string]int // columns that were asked for
}

// cell is a value of a row, and where it stands.
type cell struct {
	v         history.Value
	text      string // as a word: a string without its quotes
	line, col int    // col is 0 where the row has no such column
	there     bool   // the row has it, and all of a path
	isFinal   bool   // it was derived as the input or the output, so the rule of its row does not apply to it
	// isOfResponse says that a column which a request and its response share was taken from the response, and isEcho
	// that the request has the same value there.
	isOfResponse, isEcho bool
}

// rows calls visit with each row of a CSV table that has a header line, or with
// each object of JSON Lines or an array. check sees the names of the columns
// first, and refuses those that are none; of JSON there are none. visit must not keep the row.
func (s *tableSource) rows(check func(names []string) error, visit func(*tableRow) error) error {
	if s.layout.header != nil {
		return s.rowsWithoutHeader(check, visit)
	}
	isJSON, isLogfmt := s.likelyNotation()
	if s.layout.rowsAt != nil || isJSON && !s.hasHeader(check) {
		s.isTable = true
		var row tableRow
		return s.jsonObjects(true, func(es []ingest.Entry, at int) error {
			row = tableRow{src: s, line: s.Line(at), at: at, fields: es}
			return visit(&row)
		})
	}
	if isLogfmt && !s.hasHeader(check) {
		return s.logfmtRows(visit)
	}
	t, err := s.header(check)
	if err != nil || t == nil {
		return err
	}
	s.titles = titlesIn(s.Text[:len(s.Text)-int(t.size)])
	return s.csvRows(t, visit)
}

// warnOfTitles warns of the text above the header of a CSV table whose rows have been read.
func (s *tableSource) warnOfTitles(r *ingest.Report) {
	r.WarnOfLeftOut(remark.TitleSkipped, "the text above the header is left out", s.titles)
}

// titlesIn returns the numbers of the lines of a text that have words, other than comments and Excel's line sep=;.
func titlesIn(text string) (numbers []int32) {
	for i, line := range strings.Split(text, "\n") {
		isEmpty := strings.Trim(line, ",;|\"-+=: \t\r") == ""
		namesSeparator := i == 0 && strings.HasPrefix(strings.TrimPrefix(line, `"`), "sep=")
		if !isEmpty && !namesSeparator && !history.IsBlankOrComment(line) {
			numbers = append(numbers, int32(i+1))
		}
	}
	return numbers
}

// headSize is how many bytes at the start of a text are enough to tell its notation.
const headSize = 1 << 14

// likelyNotation reports whether most of the first lines are JSON or logfmt, and not CSV. Prose counts for none.
func (s *tableSource) likelyNotation() (isJSON, isLogfmt bool) {
	var objects, pairs, separated, commasAbove int
	for line := range strings.Lines(s.Text[:min(len(s.Text), headSize)]) {
		commas := strings.Count(line, ",")
		isLikeAbove := commas >= minColumns-1 && commas == commasAbove
		commasAbove = commas
		switch line = strings.TrimSpace(line); {
		case strings.HasPrefix(line, `{"`):
			objects++
		case strings.Contains(line, "=") && logfmtLine().MatchString(line):
			pairs++
		case isLikeAbove, strings.ContainsAny(strings.ReplaceAll(line, ", ", ""), ",\t;|"): // prose has ", " too
			separated++
		}
	}
	return ingest.JSONStart().MatchString(s.Text) || objects >= max(pairs, separated, 1), pairs >= max(separated, 1)
}

// hasHeader reports whether the text is a CSV table with a header that check accepts.
func (s *tableSource) hasHeader(check func(names []string) error) bool {
	t, _ := (&tableSource{Source: &ingest.Source{Text: s.Text[:min(len(s.Text), headSize)]}}).header(check)
	return t != nil
}

// isData reports whether a cell is more than nothing, and than the lines that
// programs draw in tables.
func isData(text string) bool {
	text = strings.TrimSpace(text)
	return text != "" && (len(text) < 3 || strings.Trim(text, "-+=:") != "")
}

// titleLines is how many lines may stand above the header of a CSV table, such
// as a title.
const titleLines = 20

// header finds the line with the names of the columns: the first that check
// takes, with any of the usual separators. Where there is none, the error is
// about the line with the most names. It returns nil where there is no line.
func (s *tableSource) header(check func(names []string) error) (*csvTable, error) {
	var worst error
	most, at := 0, 0
	for above := 0; above < titleLines && at < len(s.Text); above++ {
		line := phrase.FirstLine(s.Text[at:])
		for _, comma := range ",\t;|" {
			if comma != ',' && !strings.ContainsRune(line, comma) {
				continue
			}
			t, names, err := s.tableAt(at, comma, above)
			if err == nil {
				err = check(names)
			}
			if err == nil {
				return t, nil
			}
			if n := countNamed(names); n > most || worst == nil && strings.TrimSpace(line) != "" {
				if e, ok := err.(*history.Error); ok {
					e.Line = above + 1 // where the header stands
				}
				worst, most = err, n
			}
		}
		at += len(line) + 1
	}
	// Spaces come last, because a title has them too.
	if first := phrase.FirstLine(s.Text); !strings.ContainsAny(first, ",\t;|#") {
		if t, names, err := s.tableAt(0, ' ', 0); err == nil && check(names) == nil {
			return t, nil
		}
	}
	return nil, worst
}

// needColumns rejects a header that lacks one of the wanted columns.
func (s *tableSource) needColumns(names []string, wanted ...string) error {
	for _, name := range wanted {
		if columnOf(names, name) < 0 {
			return s.noColumn(name, names)
		}
	}
	return nil
}

// HasColumns reports whether src is a CSV table with these columns.
func HasColumns(src *ingest.Source, wanted ...string) bool {
	s := &tableSource{Source: src}
	return strings.Contains(strings.ToLower(s.Text[:min(len(s.Text), headSize)]), strings.ToLower(wanted[0])) &&
		s.hasHeader(func(names []string) error { return s.needColumns(names, wanted...) })
}

// countNamed returns how many of the names of a header are not empty.
func countNamed(names []string) int { return algo.Count(names, func(n string) bool { return n != "" }) }

// tableAt reads the names of columns at an offset.
func (s *tableSource) tableAt(at int, comma rune, above int) (*csvTable, []string, error) {
	t := &csvTable{r: newCSVReader(s.Text[at:], comma), size: int64(len(s.Text) - at), above: above, found: map[string]int{}}
	header, err := t.r.Read()
	if err != nil {
		return nil, nil, s.csvError(err, above)
	}
	for i, name := range header {
		name = strings.Clone(strings.TrimSpace(name))
		if t.names = append(t.names, name); name != "" {
			t.width = i + 1
		}
	}
	return t, t.names, nil
}

// newCSVReader returns a reader for rows whose cells are separated by comma.
func newCSVReader(text string, comma rune) *csv.Reader {
	r := csv.NewReader(strings.NewReader(text))
	r.Comma = comma
	r.FieldsPerRecord = -1
	r.ReuseRecord = true
	r.TrimLeadingSpace = comma != '\t' // a space before a quoted cell
	// A program that joins its cells with tabs or bars seldom quotes them. If no cell starts with a quote, then a quote
	// within a cell is just a character.
	r.LazyQuotes = comma != ',' && !quotesCells(text, byte(comma))
	return r
}

// quotesCells reports whether some cell of a table starts with a quote.
func quotesCells(text string, separator byte) bool {
	if strings.HasPrefix(strings.TrimLeft(text, " "), `"`) {
		return true
	}
	for {
		before, after, found := strings.Cut(text, `"`)
		if !found {
			return false
		}
		before = strings.TrimRight(before, " ")
		if before != "" && (before[len(before)-1] == separator || before[len(before)-1] == '\n') {
			return true
		}
		text = after
	}
}

// columnOf finds a column by its name, or else the only one that has it in
// another case; -1 where there is none.
func columnOf(names []string, name string) int {
	if i := slices.Index(names, name); i >= 0 {
		return i
	}
	alike := func(n string) bool { return strings.EqualFold(n, name) }
	i := slices.IndexFunc(names, alike)
	if i >= 0 && slices.ContainsFunc(names[i+1:], alike) {
		return -1
	}
	return i
}

// indexIn returns the index of the column of a CSV table that c names or leads into, or -1.
func (c column) indexIn(names []string) int {
	i := -1
	for n := len(c.parts); n > 0 && i < 0; n-- {
		i = columnOf(names, strings.Join(c.parts[:n], "."))
	}
	return i
}

func (s *tableSource) csvError(err error, above int) error {
	if parse, ok := errors.AsType[*csv.ParseError](err); ok {
		return &history.Error{Path: s.Path, Line: parse.Line + above, Col: parse.Column, Msg: parse.Err.Error()}
	}
	return &history.Error{Path: s.Path, Msg: err.Error()}
}

// noColumn says that a CSV table lacks a column.
func (s *tableSource) noColumn(column string, names []string) error {
	names = slices.DeleteFunc(slices.Clone(names), func(n string) bool { return n == "" })
	msg := "there is no column " + ingest.EDNString(column) + ingest.Likely(column, names, "the columns are ")
	return &history.Error{Path: s.Path, Line: 1, Msg: msg}
}

// cell returns the value of a column by its name.
func (r *tableRow) cell(name string) (cell, error) {
	return r.find(column{text: name, parts: []string{name}})
}

// find returns the value of a column, or of a path into one; Absent where it is
// empty. A name with dots is one name where the row has it. It fails on text that
// is not UTF-8.
func (r *tableRow) find(c column) (cell, error) {
	if r.answer != nil {
		if own, isOfAnswer := c.ofAnswer(); isOfAnswer {
			return r.answer.find(own)
		}
		if c.side != requestOnly {
			return r.findInPair(c)
		}
	}
	end := len(c.text) // of the first n parts
	for n := len(c.parts); n > 0; n-- {
		found, nested, ok := r.column(c.text[:end])
		if !ok {
			end -= len(c.parts[n-1]) + len(".")
			continue
		}
		if !utf8.ValidString(found.text) {
			return found, &history.Error{Path: r.src.Path, Line: found.line, Col: found.col, Msg: "the cell is not valid UTF-8; save the file as UTF-8"}
		}
		if n < len(c.parts) {
			found.v = inside(cmp.Or(nested, found.v.Literal()), c.parts[n:])
		} else if nested != "" {
			found.v = nested.Value()
		}
		found.there = n == len(c.parts) || found.v != history.Absent
		if n < len(c.parts) || r.table == nil {
			found.text = ingest.FName(ingest.OrNull(found.v))
		}
		return found, nil
	}
	return cell{line: int(r.line)}, nil
}

// inside follows a path into a value; a name with dots is one name where it has
// that.
func inside(v history.Literal, path []string) history.Value {
	if len(path) == 0 {
		return v.Value()
	}
	for n := len(path); n > 0; n-- {
		if inner := v.Get(strings.Join(path[:n], ".")); inner != "" {
			return inside(inner, path[n:])
		}
	}
	if v.Kind() == history.KindObject || v == "" || v == history.NullLiteral {
		return history.Absent
	}
	var elements []history.Value
	for _, part := range logtext.Parts(v.Value()) {
		if path[0] == eachElement {
			elements = append(elements, ingest.OrNull(inside(part.Value.Literal(), path[1:])))
		}
		for n := len(path); n > 0; n-- {
			if part.Name == strings.Join(path[:n], ".") {
				return inside(part.Value.Literal(), path[n:])
			}
		}
	}
	if path[0] == eachElement {
		return history.Array(elements...)
	}
	return history.Absent
}

// eachElement stands in a path for all the elements of a list, as in records.*.offset.
const eachElement = "*"

// byElement turns one list for each column into one list for each element, if all columns are paths with eachElement.
func byElement(columns []column, lists []history.Value) history.Value {
	isSingle := func(c column) bool { return !slices.Contains(c.parts, eachElement) }
	if slices.ContainsFunc(columns, isSingle) {
		return history.Array(lists...)
	}
	var tuples [][]history.Value
	for _, list := range lists {
		elements, _ := list.Elems()
		for i, element := range elements {
			if i == len(tuples) {
				tuples = append(tuples, nil)
			}
			tuples[i] = append(tuples[i], element)
		}
	}
	elements := algo.Map(tuples, func(tuple []history.Value) history.Value { return history.Array(tuple...) })
	return history.Array(elements...)
}

// column returns the whole value of a column. An object or array of JSON comes as nested, and not in the cell.
func (r *tableRow) column(name string) (c cell, nested history.Literal, ok bool) {
	if r.position > 0 && name == positionColumn {
		return cell{line: int(r.line)}.holding(history.Int(int64(r.position))), "", true
	}
	for i := range r.fields {
		if e := &r.fields[i]; r.table == nil && e.Key == name {
			return cell{v: e.Value, line: int(r.src.Line(e.At)), col: r.src.Col(e.At)}, e.Literal, true
		}
	}
	if i := r.indexOf(name); i >= 0 {
		return *r.parsed(i), "", true
	}
	return cell{}, "", false
}

// indexOf returns the index of a column in the cells of a CSV row, or -1.
func (r *tableRow) indexOf(name string) int {
	if r.table == nil {
		return -1
	}
	i, known := r.table.found[name]
	if !known {
		i = columnOf(r.table.names, name)
		r.table.found[name] = i
	}
	if i >= len(r.cells) {
		return -1
	}
	return i
}

// findString is a shortcut for find, if the column is a CSV cell that holds a string, and only its text is needed. The
// cell may lack its value, since to intern a long string costs more than to read the rest of the row.
func (r *tableRow) findString(c column) (found cell, ok bool) {
	i := r.indexOf(c.text)
	if i < 0 || r.answer != nil || r.position > 0 || !isString(r.cells[i].text) || !utf8.ValidString(r.cells[i].text) {
		return cell{}, false
	}
	found = r.cells[i]
	found.there = true
	return found, true
}

// isString reports whether a cell starts with a word or is a time, and so cannot be JSON.
func isString(text string) bool {
	if text == "" || text == "null" || text == "true" || text == "false" {
		return false
	}
	first := text[0]
	return first >= 'A' && first <= 'Z' || first >= 'a' && first <= 'z' ||
		ingest.IsDigit(first) && strings.Contains(text, ":")
}

// parsed returns cell i of a CSV row, with its value.
func (r *tableRow) parsed(i int) *cell {
	c := &r.cells[i]
	if c.v == history.Absent && c.text != "" {
		c.v = CellValue(c.text)
	}
	return c
}

// CellValue is what a cell of CSV means: JSON, a transaction in EDN, or else a string.
func CellValue(text string) history.Value {
	if isString(text) {
		return history.String(text) // the message of an error would cost more than all else
	}
	if text == "-0" {
		return history.String(text) // as a number it would be the same as the cell 0
	}
	if v, err := history.ParseValue(text); err == nil && !hasForeignTag(text, v) {
		return v
	}
	if strings.HasPrefix(text, "[[:") {
		if v, err := ingest.ParseEDN(text); err == nil {
			return v
		}
	}
	return history.String(text)
}

// hasForeignTag reports whether v, which was parsed from text, has an object such as {"$oid":"a"}. Such a cell is a
// string in stored proofs, so it must stay one. A path can still lead into it.
func hasForeignTag(text string, v history.Value) bool {
	const tag = `"$map"` // the canonical form of that object
	return strings.Contains(text, `"$`) && strings.Count(v.Text(), tag) > strings.Count(text, tag)
}
