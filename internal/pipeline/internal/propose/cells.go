package propose

// This file has the table, its rows and its operations, and takes cells apart into simple ones. Each of those counts as
// a column, and is named by the path that a mapping would use.

import (
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/internal/algo"
	"pinyon/internal/lazyregexp"
	"pinyon/internal/logtext"
	"pinyon/internal/reading"
)

// table is a sample, and the guesses that have been made about it so far.
type table struct {
	sample      *importers.Sample
	given       Given
	stated      stated
	beside      []reading.Part // see Log
	answers     []int          // to the first calls of choose
	wholeValues bool           // an object is one value, even if a single field of it is read back

	rows       []*row
	operations []*operation
	taken      map[string]bool // the columns that have the same role in all rows
	f          string          // the column that names the operation
	isSQL      bool            // that column has whole statements
	isUntimed  bool            // the rows do not have both a call and a return
	spansRows  bool            // some statement is on several rows
	family     family
	written    map[string]bool // the texts of all inputs
	// timesAreGuessed says that another draft has other intervals for the rows.
	timesAreGuessed bool
	// resolution is that of the timestamps, in nanoseconds, if the latencies are finer. Otherwise it is 0.
	resolution int64
	// zeroStatuses has the results of signalOfZero, by column.
	zeroStatuses map[string]signal

	assignments []string
	mapped      []string // the columns in the assignments
	out         Draft

	pairing        []string // the columns that pair a response with its request
	plainResponses []string // the types of paired responses that report no failure
}

// row is one operation of the log.
type row struct {
	line       place
	cells      map[string]history.Value // by path; also those that have been taken apart
	leaves     []string                 // the paths of the cells that have not been taken apart
	op         *operation
	name       string // of its operation, as the log has it
	start, end int64  // in nanoseconds
	returned   bool
	signal     signal // what its statuses say together
	meaning    string // the mapping's name for its status, such as ok or refused
}

// operation is all rows with one name.
type operation struct {
	name       string // as the mapping has it
	hasOptions bool   // they are the end of name
	verb       string // the model's name for the operation, or skip
	rows       []*row
	columns    map[string][]string // by their role in the mapping, such as key or out
	taken      map[string]bool     // the columns that are accounted for in these rows
	stated     map[string]bool     // the roles whose columns the user has named

	placeholders []string // the results that mean that it found nothing
}

func newTable(l *Log, given Given, answers []int) *table {
	sample := l.sample
	t := &table{
		sample: sample, given: given, stated: l.stated, beside: l.beside, answers: answers,
		taken: map[string]bool{}, written: map[string]bool{}, zeroStatuses: map[string]signal{},
	}
	if column, verb := findSteps(sample, l.stated); column != "" {
		sample = splitSteps(sample, column, verb)
		t.sample = sample
		t.assign("steps", column)
	}
	for i, cells := range sample.Rows {
		r := &row{line: l.placeOf(sample.Lines[i]), cells: map[string]history.Value{}, returned: true}
		for _, column := range sample.Columns {
			if v, isFilled := cells[column]; isFilled {
				r.leaves = append(r.leaves, r.add(column, v)...)
			}
		}
		t.rows = append(t.rows, r)
	}
	return t
}

// add adds a cell, and also its fields if it has any. It returns the paths of the cells that it has not taken apart.
func (r *row) add(path string, v history.Value) []string {
	r.cells[path] = v
	if parts := fieldsOf(v); len(parts) > 0 {
		return r.addParts(path, parts)
	}
	return []string{path}
}

func (r *row) addParts(path string, parts []reading.Part) (leaves []string) {
	for _, part := range parts {
		if _, isRepeated := r.cells[path+"."+part.Name]; isRepeated {
			part.Name += " (again)" // no path leads to it, so it can only stay unexplained
		}
		leaves = append(leaves, r.add(path+"."+part.Name, part.Value)...)
	}
	return leaves
}

// printedObject matches the start of a text that has fields, such as {'a': 1}, a=1 or Result(a=1).
var printedObject = lazyregexp.New(`^(\{.*[:=].*\}$|[\w.-]+=[^=]|\w+[({\[]\w+=.*[)}\]]$)`)

// fieldsOf returns the fields of an object, or of a text that is a printed object.
func fieldsOf(v history.Value) []reading.Part {
	if text, _ := v.Str(); v.Kind() == history.KindObject || v.Kind() == history.KindMap ||
		printedObject().MatchString(text) {
		return logtext.Parts(v)
	}
	return nil
}

// open replaces a leaf with its elements or words.
func (r *row) open(path string) {
	if at := slices.Index(r.leaves, path); at >= 0 && r.has(path) {
		r.leaves = slices.Replace(r.leaves, at, at+1, r.addParts(path, logtext.Parts(r.cells[path]))...)
	}
}

// openByElement replaces a list of records with one list for each of their fields, such as records.*.offset.
func (r *row) openByElement(path string) {
	elements := logtext.Parts(r.cells[path])
	lists := map[string][]history.Value{}
	var paths []string
	for i, element := range elements {
		record := &row{cells: map[string]history.Value{}}
		record.leaves = record.add(path+".*", element.Value)
		for at := 0; at < len(record.leaves); at++ {
			if leaf := record.leaves[at]; record.isList(leaf) && record.has(leaf) {
				record.open(leaf)
				at--
			}
		}
		for _, leaf := range record.leaves {
			if lists[leaf] == nil {
				paths = append(paths, leaf)
				lists[leaf] = slices.Repeat([]history.Value{history.Null}, len(elements))
			}
			lists[leaf][i] = record.cells[leaf]
		}
	}
	for _, leaf := range paths {
		r.cells[leaf] = history.Array(lists[leaf]...)
	}
	at := slices.Index(r.leaves, path)
	r.leaves = slices.Replace(r.leaves, at, at+1, paths...)
}

// isList reports whether a cell is a list, or a text in brackets such as [(1, 'a')].
func (r *row) isList(path string) bool {
	text, _ := r.cells[path].Str()
	return r.cells[path].Kind() == history.KindArray || strings.HasPrefix(text, "[") && strings.HasSuffix(text, "]") ||
		strings.HasPrefix(text, "(") && strings.HasSuffix(text, ")") && strings.Contains(text, ",")
}

// text returns a cell as the mapping would name it, or "" if it is empty or null.
func (r *row) text(column string) string { return textOf(r.cells[column]) }

func textOf(v history.Value) string {
	if text, isText := v.Str(); isText || v == history.Absent || v == history.Null {
		return text
	}
	return v.Label()
}

// shows reports whether a cell has any text but a placeholder such as "-".
func (r *row) shows(column string) bool {
	text := r.text(column)
	return text != "" && text != "-" && history.WordOfText(text) != history.WordNull
}

// has reports whether a cell holds something, which an empty list or object does not.
func (r *row) has(column string) bool {
	text := r.text(column)
	return r.shows(column) && text != "[]" && text != "{}"
}

// values returns the text of a cell without quotes, or the texts of its elements if it is a list.
func (r *row) values(column string) []string {
	elements, isList := r.cells[column].Elems()
	if !isList && r.has(column) {
		elements = []history.Value{r.cells[column]}
	}
	return algo.Map(elements, func(v history.Value) string { return logtext.Printed(textOf(v)) })
}

// value is the text of a cell without quotes.
func (r *row) value(column string) string { return logtext.Printed(r.text(column)) }

// in returns the row's cells in a role, as one text.
func (r *row) in(role string) (text string) {
	for _, column := range r.op.columns[role] {
		if r.has(column) {
			text += "\n" + r.value(column)
		}
	}
	return strings.TrimPrefix(text, "\n")
}

// columnsOf returns the leaves that the rows fill, in order.
func columnsOf(rows []*row) (columns []string) {
	seen := map[string]bool{}
	for _, r := range rows {
		for _, column := range r.leaves {
			if !seen[column] && r.has(column) {
				seen[column] = true
				columns = append(columns, column)
			}
		}
	}
	return columns
}

// texts returns the different values that the rows have in a column, in order.
func texts(rows []*row, column string) (list []string) {
	seen := map[string]bool{}
	for _, r := range rows {
		for _, text := range r.values(column) {
			if !seen[text] {
				seen[text] = true
				list = append(list, text)
			}
		}
	}
	return list
}

// filling returns the rows that have something in a column.
func filling(rows []*row, column string) []*row {
	return algo.Filter(rows, func(r *row) bool { return r.has(column) })
}

// isFull reports whether every row has something in a column.
func isFull(rows []*row, column string) bool { return len(filling(rows, column)) == len(rows) }

// isZeroField reports whether a column is a field that an operation does not use, in a log that prints the same fields
// for all operations. It then has 0 or false in all rows of that operation.
func (t *table) isZeroField(op *operation, column string) bool {
	isPrinted := func(r *row) bool { return r.cells[column] != history.Absent }
	isZero := func(r *row) bool { return r.text(column) == "0" || strings.EqualFold(r.text(column), "false") }
	return len(op.rows) < len(t.rows) && algo.All(t.rows, isPrinted) && algo.All(op.rows, isZero)
}

// overlap counts the texts of a that b also has.
func overlap(a, b []string) int {
	inB := algo.Set(b)
	return algo.Count(a, func(text string) bool { return inB[text] })
}

func isNumber(text string) bool {
	digits := strings.TrimPrefix(text, "-")
	return digits != "" && strings.Trim(digits, "0123456789") == ""
}

// free returns the columns that the rows of an operation fill, and that have no role yet.
func (t *table) free(op *operation) []string {
	return slices.DeleteFunc(columnsOf(op.rows), func(column string) bool {
		for path := column; ; path = path[:strings.LastIndex(path, ".")] {
			if t.taken[path] || op.taken[path] {
				return true
			}
			if !strings.Contains(path, ".") {
				return false
			}
		}
	})
}

// freeInAll returns the columns that some row fills, and that have no role that all rows share.
func (t *table) freeInAll() []string { return t.free(&operation{rows: t.rows}) }

// set gives columns a role in an operation. It does nothing if the last is "", or if the user has named others.
func (op *operation) set(role string, columns ...string) {
	if len(columns) == 0 || columns[len(columns)-1] == "" || op.stated[role] {
		return
	}
	op.columns[role] = columns
	for _, column := range columns {
		op.taken[column] = true
	}
}

// column returns the last column that has a role in the operation, or "".
func (op *operation) column(role string) string {
	if columns := op.columns[role]; len(columns) > 0 {
		return columns[len(columns)-1]
	}
	return ""
}

// is reports whether the operation has one of the verbs.
func (op *operation) is(verbs string) bool { return slices.Contains(strings.Fields(verbs), op.verb) }

// checked returns the operations that are not skipped.
func (t *table) checked() []*operation {
	return algo.Filter(t.operations, func(op *operation) bool { return !op.is("skip") })
}

// having returns the operations that have one of the verbs.
func (t *table) having(verbs string) []*operation {
	return algo.Filter(t.operations, func(op *operation) bool { return op.is(verbs) })
}

// has reports whether some operation has one of the verbs.
func (t *table) has(verbs string) bool { return len(t.having(verbs)) > 0 }

// rowsOf returns the rows of the operations that have one of the verbs, in the order of the table.
func (t *table) rowsOf(verbs string) []*row {
	operations := t.having(verbs)
	return algo.Filter(t.rows, func(r *row) bool { return slices.Contains(operations, r.op) })
}

// mentions reports whether the name of some column or operation, or a cell of the first rows, has one of the words.
func (t *table) mentions(words string) bool {
	for _, r := range t.rows[:min(len(t.rows), 50)] {
		for _, column := range r.leaves {
			if logtext.HasWord(column+" "+r.text(column), words) {
				return true
			}
		}
	}
	return slices.ContainsFunc(t.sample.Columns, func(column string) bool { return logtext.HasWord(column, words) })
}
