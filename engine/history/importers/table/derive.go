package table

// Some assignments of a mapping do not name one column for all rows: in.OP= applies to one operation, statement= and
// outcome=a+b take apart or choose among cells, and if= turns a write into another operation. This file works out
// what they give for each row before the row is read. The rest of the reader then sees those cells as if the table had
// them. A table whose mapping has none of these assignments does not pass through here.

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/internal/algo"
	"pinyon/internal/logtext"
	"pinyon/internal/reading"
)

// namesByOperation are the names that may have a column of their own for one operation, as in out.get=value.
var namesByOperation = []string{"process", "key", "in", "out", "if", "version", "prefix", "receipt"}

// assignDerived takes the assignments of this file that name columns, and reports whether name is one of them.
func (m *Mapping) assignDerived(name, value string) bool {
	base, op, isForOne := strings.Cut(name, ".")
	switch {
	case isForOne && op != "" && (slices.Contains(namesByOperation, base) || base == "f" || base == "outcome"):
		op = ingest.OpName(logtext.Unescape(op))
		name = base + "." + op
		if m.byOperation == nil {
			m.byOperation = map[string]bool{}
			m.ownNames = map[string]map[string]string{}
		}
		if m.ownNames[op] == nil {
			m.ownNames[op] = map[string]string{}
		}
		m.byOperation[name] = false
		m.ownNames[op][base] = name
	case name == "outcome" && len(logtext.SplitEscaped(value, '+')) > 1:
	case !slices.Contains([]string{
		"statement", "if", "if-absent", "version", "prefix", "receipt", "pair", "steps",
	}, name):
		return false
	}
	m.derives = true
	m.columns[name] = append(m.columns[name], joinedColumns(value)...)
	return true
}

// completeDerived is called when all assignments are known.
func (m *Mapping) completeDerived() {
	if statement := m.columns["statement"]; statement != nil {
		// Messages about these parts then point to the statement.
		for _, name := range [...]string{"f", "key", "in"} {
			m.columns[name] = statement[:1]
		}
	}
	// The rest of the reader asks whether the mapping has a name at all, so each name in use gets some columns.
	standIn := func(name string, columns []column) {
		if m.columns[name] == nil {
			m.columns[name] = columns
			m.onlyByOperation = append(m.onlyByOperation, name)
		}
	}
	for _, own := range algo.SortedKeys(m.byOperation) {
		if name, _, _ := strings.Cut(own, "."); name != "f" {
			standIn(name, m.columns[own])
		}
	}
	if statement := m.columns["statement"]; statement != nil {
		standIn("out", statement[:1])
	}
	if m.ownWords != nil && m.columns["f"] != nil {
		standIn("outcome", m.columns["f"])
		standIn("out", m.columns["f"])
	}
	// Paired rows are operations, and no longer events.
	if m.columns["pair"] != nil && m.columns["type"] != nil {
		m.columns["direction"] = m.columns["type"]
		delete(m.columns, "type")
		m.splitTimeOfPairs()
		m.assignPairSides()
	}
	m.derives = m.derives || m.words["missing"] != nil || m.choices["values"] != "" || m.words["skip"] != nil ||
		m.words["blank"] != nil || m.word(anyOtherStatus, "ok", "fail", "info") != "" ||
		slices.Contains(slices.Collect(maps.Values(m.ops)), "exists")
}

// checkRenamed refuses an assignment such as out.get= that no row has used, if op.select=get gives that name to another
// operation. Its column would go unread, and the model's complaint about that would not show why.
func (r *tableReader) checkRenamed() error {
	for _, own := range algo.SortedKeys(r.m.byOperation) {
		role, operation, _ := strings.Cut(own, ".")
		for _, recorded := range algo.SortedKeys(r.m.ops) {
			if !r.m.byOperation[own] && recorded != operation && ingest.OpName(r.m.ops[recorded]) == operation &&
				r.m.ownNames[recorded][role] == "" {
				return r.src.ErrorOn(1, "no row has the operation of %s; name it as the file does, with %s.%s=",
					r.m.assignment(own), role, logtext.Escape(recorded))
			}
		}
	}
	return nil
}

// columnsFor returns the columns that a name has for one operation.
func (m *Mapping) columnsFor(name, operation string) []column {
	if own := m.columns[m.ownNames[operation][name]]; own != nil || slices.Contains(m.onlyByOperation, name) {
		return own
	}
	return m.columns[name]
}

// deriver works out the cells of rows.
type deriver struct {
	*tableReader
	versions      *versionedValues
	deliveries    map[receipt]delivery
	inTransaction map[history.Value]bool // by process
	names         map[string]string      // the results of StatementName
	cells         [12]derivedCell        // room for tableRow.derived, which each row takes over from the one before
}

// derivedCells are the cells that a row has in place of its columns. There are so few that a map would be slower.
type derivedCells []derivedCell

// derivedCell is the cell for one name of the mapping.
type derivedCell struct {
	name string
	cell
}

// index returns the place of the cell for a name, or -1.
func (cells derivedCells) index(name string) int {
	for i := range cells {
		if cells[i].name == name {
			return i
		}
	}
	return -1
}

// cell returns the cell for a name, or an empty one.
func (cells derivedCells) cell(name string) cell {
	if i := cells.index(name); i >= 0 {
		return cells[i].cell
	}
	return cell{}
}

// set adds or replaces the cell for a name.
func (cells *derivedCells) set(name string, c cell) {
	if i := cells.index(name); i >= 0 {
		(*cells)[i].cell = c
	} else {
		*cells = append(*cells, derivedCell{name, c})
	}
}

// statementLog is what the statements of a table show together. It is kept if the table must be read again.
type statementLog struct {
	schema logtext.Schema
	verbs  map[string]bool // the names of the statements that the log has
	// parsed has up to maxParsed statements by their text. It leaves out those with values, which seldom repeat.
	parsed map[string]logtext.Statement
}

const maxParsed = 1 << 12

// rowStatement is the statement of a row, and the cell that it was parsed from.
type rowStatement struct {
	logtext.Statement
	at cell
}

// nameOf is StatementName, which is too slow to run for each row.
func (d *deriver) nameOf(verb string) string {
	name, known := d.names[verb]
	if !known {
		name = StatementName(verb)
		d.names[verb] = name
	}
	return name
}

// withDerivedCells returns a function that derives the cells of a row and then calls visit. Statements and versions
// make sense only together with the other rows, so for those it first reads the whole table.
func (r *tableReader) withDerivedCells(visit func(*tableRow) error) (func(*tableRow) error, error) {
	d := &deriver{tableReader: r, names: map[string]string{}, deliveries: map[receipt]delivery{}}
	d.inTransaction = map[history.Value]bool{}
	r.deriver = d
	if r.m.columns["statement"] != nil && r.m.statements == nil {
		log := &statementLog{schema: logtext.Schema{}, verbs: map[string]bool{}, parsed: map[string]logtext.Statement{}}
		r.m.statements = log
		err := r.rows(func(row *tableRow) error {
			statement, _, err := d.parseStatement(row)
			log.schema.Learn(statement)
			log.verbs[d.nameOf(statement.Verb)] = true
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	if r.m.columns["version"] != nil {
		d.versions = new(newVersionedValues(r))
		r.rep.Versions = d.versions
		defer func(clock, took tableClock) { r.clock, r.took = clock, took }(r.clock, r.took) // the times are read again
		if err := r.rows(d.learnVersion); err != nil {
			return nil, err
		}
	}
	return func(row *tableRow) error {
		if err := d.derive(row); err != nil {
			return err
		}
		if d.endsSkippedCall(row) {
			return nil
		}
		if d.skips(row) {
			r.rep.Dropped["the operation "+row.name]++
			return nil
		}
		if err := cmp.Or(d.applyReceipt(row), d.applyCondition(row)); err != nil {
			return err
		}
		if r.m.columns["statement"] != nil {
			return d.visitStatements(row, visit)
		}
		return visit(row)
	}, nil
}

// skips reports whether skip= names the operation of a row that has been derived.
func (d *deriver) skips(row *tableRow) bool {
	return row.name != "" && d.m.word(row.name, "skip") != ""
}

// endsSkippedCall must see every event. It reports whether one that names no operation ends a call that skip= has left out.
func (d *deriver) endsSkippedCall(row *tableRow) bool {
	if d.m.words["skip"] == nil || d.m.columns["type"] == nil {
		return false
	}
	// The errors of these cells are reported when the row is read.
	process, _ := d.get(row, "process")
	eventType, _ := d.get(row, "type")
	if process.process() == history.Absent {
		return false
	}
	isCall := d.m.outcomeOfType(eventType.text) == "start"
	wasSkipped := d.skippedCall.Get(process.process())
	d.skippedCall.Set(process.process(), isCall && d.skips(row))
	return wasSkipped && !isCall && row.name == ""
}

// derive sets row.name and row.derived, except for what a condition or a receipt changes.
func (d *deriver) derive(row *tableRow) error {
	row.derived = d.cells[:0]
	for _, name := range d.m.onlyByOperation {
		row.derived.set(name, cell{line: int(row.line)})
	}
	if err := d.deriveName(row); err != nil {
		return err
	}
	ownNames := d.m.ownNames[row.name]
	for _, name := range namesByOperation {
		if own := ownNames[name]; own != "" {
			d.m.byOperation[own] = true
			c, err := d.get(row, own)
			if err != nil {
				return err
			}
			if d.isNull(c, name, len(d.m.columns[own]) > 1) {
				c.v = history.Null
			}
			row.derived.set(name, c)
		}
	}
	if d.m.choices["values"] != "" || d.m.columns["statement"] != nil {
		for _, name := range [...]string{"in", "out", "if"} {
			c, _ := d.get(row, name) // an error is reported when the row is read
			c = printedValue(c)
			if d.m.choices["values"] == "text" && c.v.Kind() == history.KindInt {
				c.v = history.String(c.text)
			}
			row.derived.set(name, c)
		}
	}
	if f := d.operationOf(row); d.m.columns["prefix"] != nil && (f == "list" || f == "scan") {
		prefix, _ := d.get(row, "prefix")
		if len(d.m.columnsFor("prefix", row.name)) > 1 && prefix.v.Kind() == history.KindArray {
			return d.fail(prefix, "prefix", "a prefix cannot be joined from several columns")
		}
		row.derived.set("in", prefix.holding(ingest.Object("prefix", history.String(prefix.text))))
		row.derived.set("key", prefix.holding(history.Absent))
	}
	return d.chooseStatus(row)
}

// deriveName sets row.name to the name of the operation in the file, followed by the options that f.NAME= maps.
func (d *deriver) deriveName(row *tableRow) error {
	if d.m.columns["statement"] != nil {
		statement, at, err := d.parseStatement(row)
		if err != nil {
			return err
		}
		row.statement = rowStatement{statement, at}
		if err := d.splitParsed(row, statement, at); err != nil {
			return err
		}
	}
	f, err := d.get(row, "f")
	if err != nil {
		return err
	}
	row.name = ingest.OpName(f.text)
	own := d.m.ownNames[row.name]["f"]
	row.options = d.m.columns[own]
	for _, one := range row.options {
		d.m.byOperation[own] = true
		option, err := d.combine(row, own, []column{one})
		if err != nil {
			return err
		}
		row.name += logtext.Variant(one.text, option.v)
		row.derived.set("f", f.holding(history.String(row.name)))
	}
	return nil
}

// printedValue reads a text as a client prints a value: "(integer) 7", "7" and 7 are one number.
func printedValue(c cell) cell {
	if c.v.Kind() != history.KindString {
		return c
	}
	if text := logtext.Printed(c.text); text != "" {
		c.text = text
		c.v = CellValue(text)
	}
	return c
}

// chooseStatus takes the first filled column of outcome= for the status of a row.
func (d *deriver) chooseStatus(row *tableRow) error {
	status := cell{line: int(row.line)}
	if own := d.m.ownNames[row.name]["outcome"]; d.m.columns[own] != nil {
		d.m.byOperation[own] = true
	}
	for _, one := range d.m.columnsFor("outcome", row.name) {
		c, err := d.combine(row, "outcome", []column{one})
		if err != nil {
			return err
		}
		// The later columns are read too, or they might seem to be in no row.
		if status.text == "" && c.text != "" && c.v != history.Null && !d.m.listsWord("blank", c.text) {
			status = c
		}
	}
	if status.text == "" && row.answer != nil && !d.skips(row) {
		var err error
		if status, err = d.statusOfResponse(row); err != nil {
			return err
		}
	}
	row.lacksReturn = false
	if _, hasWords := d.m.ownOperations[row.name]; hasWords {
		d.m.ownOperations[row.name] = true
		if status.text == "" && !d.m.noClock {
			_, hasReturn, _ := d.time(row, d.timeName()) // an error is reported when the row is read
			row.lacksReturn = !hasReturn
		}
	}
	row.derived.set("outcome", status)
	return nil
}

// parseStatement parses the statement of a row, with the parameters in the second column of statement=, if any.
func (d *deriver) parseStatement(row *tableRow) (logtext.Statement, cell, error) {
	columns := d.m.columns["statement"]
	text, isFound := row.findString(columns[0])
	if !isFound {
		var err error
		if text, err = row.find(columns[0]); err != nil {
			return logtext.Statement{}, text, err
		}
	}
	var parameters []reading.Part
	for _, column := range columns[1:] {
		list, _ := row.find(column) // without its parameters, the statement is refused below
		parameters = append(parameters, logtext.Parts(list.v)...)
	}
	parsed := d.m.statements.parsed
	if statement, isKnown := parsed[text.text]; isKnown && parameters == nil {
		return statement, text, nil
	}
	statement, err := logtext.ParseStatement(text.text, parameters)
	if err != nil {
		return statement, text, d.fail(text, "statement", "cannot read %s: %v", ingest.OrNone(text.text), err)
	}
	hasValue := statement.Assigned != nil || len(statement.Arguments) > 1
	if !hasValue && parameters == nil && len(parsed) < maxParsed {
		parsed[text.text] = statement
	}
	return statement, text, nil
}

// splitParsed derives the operation, the key and the input of a row from a statement that was parsed from the cell at.
func (d *deriver) splitParsed(row *tableRow, statement logtext.Statement, at cell) error {
	verb, key, literals, err := d.m.statements.schema.Split(statement)
	if err != nil {
		return d.fail(at, "statement", "cannot read %s: %v", ingest.OrNone(at.text), err)
	}
	values := make([]history.Value, 0, 2)
	for _, literal := range literals {
		if strings.EqualFold(literal, "null") {
			literal = "null"
		}
		values = append(values, printedValue(at.holding(history.String(literal))).v)
	}
	row.derived.set("f", at.holding(history.String(verb)))
	row.derived.set("key", at.holding(history.Absent))
	if key != "" {
		row.derived.set("key", at.holding(history.String(key)))
	}
	row.derived.set("in", at.holding(oneOrList(values)))
	return nil
}

// holding returns a cell with the value v at the place of c.
func (c cell) holding(v history.Value) cell {
	c.v = v
	c.text = ingest.FName(ingest.OrNull(v))
	return c
}

// final returns c as a cell that the rule of its row leaves alone.
func (c cell) final() cell {
	c.isFinal = true
	return c
}
