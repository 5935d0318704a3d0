package table

import (
	"cmp"
	"fmt"
	"maps"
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

// tableReader reads rows by a mapping.
type tableReader struct {
	nullWords []string // those of nil= in the mapping

	src         *tableSource
	m           *Mapping
	opts        *ingest.Options
	rep         *ingest.Report
	x           *ingest.Intervals // rows that are operations
	kind        tableKind
	txns        *tableTxns        // nil: rows are not statements
	fields      [128][]tableField // by their first letter, which is faster than hashing
	events      ingest.EventList  // rows that are events
	seen        map[string]bool   // by column that was looked for: some row has it
	clock, took tableClock        // of instants, and of how long operations took
	nulls       map[string]cell   // answers that may mean null, by their text
	written     map[string]bool   // inputs of the same texts
	clockError  int64             // that of opts, less any resolution that it includes
	lastSkipped int32             // the latest line that skip= has left out because it names no operation
	unknown     []int32           // such lines, if they have no type either
	warned      map[string]bool   // see warnOnce
	opNames     map[string]string // by the text of their cells

	versionAt   map[string]int            // see Mapping.versionIndex; for in and out
	echoes      bool                      // see writesEcho
	decimals    tableDecimals             // see decimal.go
	timestamps  []int64                   // by row, if rows have one time each, with or without a latency
	rules       map[rowKind]*rule         // see ruleFor
	firstStatus map[string]cell           // by operation; see checkStatus
	lastCall    ingest.PerProcess[string] // the operation that each process called last, for checkStatus
	deriver     *deriver                  // nil unless the mapping needs one
	omissions   omissions                 // see omitted.go
	faults      []history.Note            // see faults.go
	// skippedCall says, by process, that skip= has left out its latest call.
	skippedCall ingest.PerProcess[bool]
}

// tableField is a name of the mapping, prepared for reading many rows.
type tableField struct {
	name    string
	columns []column
	plain   int // the CSV column that is taken as it is; -1: none
}

// Read reads CSV and JSON Lines by the user's mapping, or by the one that
// Porcupine's operations have.
func Read(src *ingest.Source, o *ingest.Options, rep *ingest.Report) (*history.Raw, error) {
	if m, _ := MappingOf(*o); m.HasColumns() { // Load has accepted it
		return readMapped(&tableSource{Source: src}, o.Map, o, rep)
	}
	return readPorcupine(&tableSource{Source: src}, o, rep)
}

// readMapped reads a table by a mapping. Without txn=, a select, begin, commit or rollback shows that
// its rows are statements, unless one of them is no statement at all.
func readMapped(src *tableSource, mapping string, o *ingest.Options, rep *ingest.Report) (*history.Raw, error) {
	m, err := parseMapping(mapping, o.Order)
	if err != nil {
		return nil, err
	}
	m.isOfFormat = mapping != o.Map
	src.layout = m.layout
	clean := *rep
	rows := mappedRows
	if err := m.settleJoins(src); err != nil {
		return nil, err
	}
	if (o.Statements || o.Model == streamModel) && m.fitsStatements() && m.columns["txn"] == nil {
		rows = unsureRows
	}
	decimalsAreText := false
	for {
		clean.Dropped = maps.Clone(clean.Dropped)
		switch h, err := readRows(src, m, rows, decimalsAreText, o, rep); err {
		case errStatements:
			rows = statementRows
		case errNoStatements:
			rows = mappedRows
		case errDecimalsAreText:
			decimalsAreText = true
			clean.Remarks.AddRemarks(rep.Remarks[len(rep.Remarks)-1]) // keep the warning that says why
		default:
			return h, err
		}
		*rep = clean
	}
}

// tableKind says what the rows of a table without txn= are taken for.
type tableKind uint8

const (
	mappedRows tableKind = iota // what the mapping says
	unsureRows                  // the same, until one is a select, begin, commit or rollback
	statementRows
)

func readRows(src *tableSource, m *Mapping, rows tableKind, decimalsAreText bool, o *ingest.Options, rep *ingest.Report) (*history.Raw, error) {
	r := &tableReader{kind: rows, src: src, m: m, rep: rep, seen: map[string]bool{}, nulls: map[string]cell{}, written: map[string]bool{}, opNames: map[string]string{}}
	r.opts = o
	r.warned = map[string]bool{}
	r.took.unix = notUnix
	r.clockError = o.ClockError
	r.versionAt = map[string]int{"in": m.versionIndex("in"), "out": m.versionIndex("out")}
	r.rules = map[rowKind]*rule{}
	r.firstStatus = map[string]cell{}
	r.decimals = tableDecimals{byText: map[string]int{}, asText: decimalsAreText}
	if m.isOfFormat && o.Map != "" {
		more, _ := MappingOf(*o) // Load has accepted it
		m.ops, m.units, src.Ops = more.ops, more.units, nil
		maps.Copy(m.words, more.words)
		m.choices = more.choices
		m.hasAnswers = more.hasAnswers
	}
	r.nullWords = m.words["nil"]
	for name, columns := range m.columns {
		r.fields[name[0]] = append(r.fields[name[0]], tableField{name, columns, -1})
	}
	if m.columns["txn"] != nil || rows == statementRows {
		r.txns = &tableTxns{}
	}
	visit, events := r.operation, m.columns["type"] != nil
	if events {
		visit = r.event
		if o.Order == "" && m.columns["time"] == nil {
			rep.Order = history.ByLine
		}
	} else if err := ingest.RefuseLineOrder(src.Source, rep); err != nil && !m.noClock {
		return nil, err
	} else {
		r.x = ingest.NewIntervals(src.Source)
	}
	if m.derives {
		var err error
		if visit, err = r.withDerivedCells(visit); err != nil {
			return nil, err
		}
	}
	if err := r.checkClosedHoles(); err != nil {
		return nil, err
	}
	err := r.rows(func(row *tableRow) error {
		r.watchDecimals(row)
		return visit(row)
	})
	if err != nil {
		return nil, err
	}
	err = cmp.Or(r.checkRenamed(), r.checkSeen(), src.checkUnused(m.unused, r.checkNames), r.checkNulls(), r.checkDecimals(),
		r.checkNamedUnits())
	if err != nil {
		return nil, err
	}
	unjoined := r.x
	o.Transcript.NoteTable(func(f *ingest.WrittenFile) { r.transcribe(f, unjoined) })
	rep.BareTime = r.bareTime()
	if o.MeasuresTime {
		if err := r.checkUnit(); err != nil {
			return nil, err
		}
	}
	h, err := r.assemble()
	if err != nil {
		return nil, err
	}
	if r.txns == nil { // the keys of statements were checked before these were joined
		if err := r.checkKeys(h); err != nil {
			return nil, err
		}
		if err := r.translateStatements(h); err != nil {
			return nil, err
		}
	}
	r.finish(h)
	return h, nil
}

// finish completes the history of a table that has been read without an error.
func (r *tableReader) finish(h *history.Raw) {
	h.Header.LacksVersions = h.Header.LacksVersions || len(versionsOf(r.rep).relied) > 0
	r.addFaults(h) // before the rows are read again
	r.warnOfWhatIsLeftOut()
	r.doubtRepeatedInputs(h)
	if isDate(r.clock.way) && !r.m.noClock {
		history.CountFromFirstCall(h)
	}
	if r.m.goStructs() && r.m.columns["found"] == nil {
		r.readZeroValues(h)
	}
}

// warnOfWhatIsLeftOut warns of the parts of the table and of the mapping that have no effect on the history.
func (r *tableReader) warnOfWhatIsLeftOut() {
	r.warnOfUnmappedConditions()
	r.src.warnOfTitles(r.rep)
	skipped := phrase.Counted(len(r.unknown), "line that has", "lines that have")
	r.rep.WarnOfLeftOut(remark.LinesSkipped, "skip= leaves out "+skipped+" no "+r.m.joined("f"), r.unknown)
	if r.m.columns["version"] != nil && r.m.columns["if"] == nil {
		r.rep.WarnMayHide("version= only tells what the conditions of if= mean, and the mapping has none, so the column "+
			"%s is not checked; remove version=, or map the column as a hint", r.m.joined("version"))
	}
	for _, name := range [...]string{"f", "key", "in"} {
		if r.m.Has("statement") && r.m.Has(name) {
			r.rep.Warn("statement= takes the place of %s=, which is ignored; remove it", name)
		}
	}
	r.warnOfUnusedOwnWords()
	r.warnOfCutValues()
	if names := r.src.besideRows; len(names) > 0 {
		r.rep.Warn("the fields beside the rows are not read (%s)", ingest.OrNone(strings.Join(names, ", ")))
	}
}

// warnOnce calls warn, unless it has already done so for this topic.
func (r *tableReader) warnOnce(topic string, warn func(string, ...any), format string, args ...any) {
	if !r.warned[topic] {
		r.warned[topic] = true
		warn(format, args...)
	}
}

// assemble makes a history of the rows that were read.
func (r *tableReader) assemble() (*history.Raw, error) {
	if r.x == nil {
		if err := r.orderEvents(); err != nil {
			return nil, err
		}
		return ingest.Build(r.src.Source, &r.events, r.opts, r.rep)
	}
	r.orderByTimestamps()
	r.findResolution()
	isOrdered := true
	if r.rep.Resolution > 0 {
		var err error
		if isOrdered, err = r.orderCoarseCalls(); err != nil {
			return nil, err
		}
	}
	if r.txns != nil {
		if err := r.joinStatements(); err != nil {
			return nil, err
		}
	}
	if !r.m.noClock {
		if err := r.checkSpans(); err != nil {
			return nil, err
		}
	}
	withoutResolution := *r.opts
	withoutResolution.ClockError = r.clockError
	h, err := r.x.Finish(&withoutResolution, r.rep)
	if err != nil {
		return nil, err
	}
	r.rep.Timed = !r.m.noClock
	if r.m.noClock {
		r.useRowOrder(h)
	}
	if !isOrdered {
		r.separateNearbyCalls(h)
	}
	h.Header.ClockError.All = r.rep.Resolution
	return h, nil
}

// checkNames refuses a mapping to a column that a CSV table lacks, or has twice.
func (r *tableReader) checkNames(names []string) error {
	for _, name := range algo.SortedKeys(r.m.columns) {
		for _, c := range r.m.columns[name] {
			if r.m.columns["pair"] != nil {
				c, _ = c.ofAnswer()
				if c.text == positionColumn {
					continue
				}
			}
			i := c.indexIn(names)
			if i >= 0 && !slices.Contains(names[i+1:], names[i]) {
				continue
			}
			err := r.src.noColumn(c.text, names).(*history.Error)
			if i >= 0 {
				err.Msg = "the column " + ingest.EDNString(names[i]) + " appears twice"
			} else {
				err.Msg += " (mapping " + r.m.assignment(name) + ")"
			}
			return err
		}
	}
	r.findValueColumns(names)
	for _, fields := range r.fields {
		for i, f := range fields {
			if len(f.columns) == 1 && f.columns[0].side == requestOnly {
				fields[i].plain = columnOf(names, f.columns[0].text)
			}
		}
	}
	return nil
}

// checkSeen refuses a mapping to what no row has, as it is misspelt.
func (r *tableReader) checkSeen() error {
	for _, name := range algo.SortedKeys(r.m.columns) {
		var missing []string
		for _, c := range r.m.columns[name] {
			if seen, asked := r.seen[c.text]; asked && !seen {
				missing = append(missing, c.text)
			}
		}
		if len(missing) == 0 {
			continue
		}
		text := fmt.Sprintf("no row has %q (mapping %s)", missing[0], r.m.assignment(name))
		// A run may not need each part of a value or an outcome, as without a cas or an error. But half the name of a
		// session, a transaction or a key would merge several.
		field, _, _ := strings.Cut(name, ".")
		isName := field == "process" || field == "txn" || field == "key" && r.opts.StrictKeys
		hasEnough := !isName && len(missing) < len(r.m.columns[name])
		// JSON may leave out of every row what failed, on which node, request ids, and hints, of which an oracle says
		// that it found none.
		mayBeNowhere := name == "error" || name == "node" || name == "request" || strings.HasPrefix(name, "hint.") ||
			name == "fault" || field == "outcome" && r.mayHaveNoErrors(missing[0])
		if !hasEnough && !mayBeNowhere {
			advice := ingest.Likely(missing[0], r.src.firstNames(), "the first row has ")
			isOfRequest := r.m.columns[name][0].side == requestOnly && !strings.HasPrefix(missing[0], answerPrefix+".")
			if r.m.columns["pair"] != nil && isOfRequest {
				text = strings.Replace(text, "no row", "no request", 1)
				advice = fmt.Sprintf(", and a response's column is written %s.%s%s", answerPrefix, missing[0], advice)
			}
			return r.src.ErrorOn(1, "%s%s", text, advice)
		}
		if other := r.omissions.sparseField(); field == "outcome" && !hasEnough && other != "" {
			return r.src.ErrorOn(1, "%s, but some rows have %s; map that instead if it shows their errors, or else add "+
				"unused=%[2]s", text, logtext.Escape(other))
		}
		r.rep.Add(ingest.UnmatchedHarmless, "%s", text)
	}
	return nil
}

// firstNames are the names in the first JSON object, and paths to their members.
func (s *tableSource) firstNames() (names []string) {
	s.jsonObjects(false, func(es []ingest.Entry, _ int) error {
		(&tableRow{fields: es}).eachCell(func(name string, _ history.Value) bool {
			names = append(names, name)
			return !strings.Contains(name, ".")
		})
		if names == nil { // a line of text
			return nil
		}
		return ingest.ErrEnough
	})
	return names
}

// fail builds the error about a cell; it names the mapping that led there.
func (r *tableReader) fail(c cell, name, format string, args ...any) error {
	return &history.Error{Path: r.src.Path, Line: c.line, Col: c.col, Msg: fmt.Sprintf(format, args...) + " (mapping " + r.m.assignment(name) + ")"}
}

// get returns the value that a name has in a row, or Absent if its cells are empty or the mapping lacks the name.
func (r *tableReader) get(row *tableRow, name string) (cell, error) {
	if i := row.derived.index(name); i >= 0 {
		return row.derived[i].cell, nil
	}
	fields := r.fields[name[0]]
	for i := range fields {
		f := &fields[i]
		if f.name != name {
			continue
		}
		if f.plain >= 0 && f.plain < len(row.cells) && utf8.ValidString(row.cells[f.plain].text) {
			c := *row.parsed(f.plain)
			if r.isNull(c, name, false) {
				c.v = history.Null
			}
			return c, nil
		}
		return r.combine(row, name, f.columns)
	}
	return cell{line: int(row.line)}, nil
}

// combine is get for paths, lists of columns, and JSON.
func (r *tableReader) combine(row *tableRow, name string, columns []column) (cell, error) {
	cells := make([]cell, 0, 4)
	for _, column := range columns {
		c, err := row.find(column)
		if err != nil {
			return c, err
		}
		if !r.seen[column.text] {
			r.seen[column.text] = c.there
		}
		if r.isNull(c, name, len(columns) > 1) {
			c.v = history.Null
		}
		if len(columns) == 1 {
			return c, nil
		}
		cells = append(cells, c)
	}
	return joinCells(name, columns, cells), nil
}

// isNull reports whether the mapping says that a cell means null. One that is
// empty does so only as an input or an output, and not where it is one of
// several.
func (r *tableReader) isNull(c cell, name string, several bool) bool {
	if r.nullWords == nil ||
		c.text == "" && (c.v == history.Absent || c.v == history.String("")) && (several || name != "in" && name != "out") {
		return false
	}
	return slices.ContainsFunc(r.nullWords, func(word string) bool { return strings.EqualFold(word, c.text) })
}

// operationName returns the operation of a row that is a call, as the model has it.
func (r *tableReader) operationName(row *tableRow) (string, error) {
	f, err := r.name(row)
	if f != "" || err != nil {
		return f, err
	}
	switch in, err := r.get(row, "in"); {
	case err != nil:
		return "", err
	case in.isSteps() || in.text == "[]" && r.m.columns["f"] == nil:
		return "txn", nil
	case r.m.columns["f"] == nil:
		return "", r.fail(in, "in", `the mapping names no column for f, the operation, and %s is not a transaction such `+
			`as [["w","x",1]]`, ingest.OrNone(in.text))
	}
	return "", r.fail(cell{line: int(row.line)}, "f", "the row names no operation")
}

// call reads who has called the operation of a row, and with what.
func (r *tableReader) call(row *tableRow, u *rule) (process, key, in history.Value, err error) {
	var cells [3]cell
	for i, name := range [...]string{"process", "key", "in"} {
		if cells[i], err = r.get(row, name); err != nil {
			return process, key, in, err
		}
	}
	process = cells[0].process()
	key = cells[1].v
	in = r.input(u, cells[2])
	if r.txns == nil && (u.f == "scan" || u.f == "list") {
		switch {
		case ingest.OrNull(in) == history.Null && ingest.IsRange(key):
			return process, history.Absent, key, nil // models take the range as the input
		case key == history.Null:
			key = history.Absent
		}
	}
	return process, key, in, nil
}

// process is the client that a cell names. Rows with a null there are not all one
// client.
func (c cell) process() history.Value {
	switch k := c.v.Kind(); {
	case c.v == history.Null || c.text == "" || looksNull(c):
		return history.Absent
	case k == history.KindInt || k == history.KindString:
		return c.v
	}
	return history.String(c.text)
}

// name reads the name of the operation, as the model has it; "" where there is none.
func (r *tableReader) name(row *tableRow) (string, error) {
	c, err := r.get(row, "f")
	if r.deriver == nil {
		row.name = c.text
	}
	if err != nil || c.v == history.Absent {
		return "", err
	}
	if f, known := r.opNames[c.text]; known {
		return f, nil
	}
	f := cmp.Or(r.src.Renamed(r.m.ops, c.text), ingest.OpName(c.text))
	switch {
	case r.txns != nil:
		if f, err = r.statementOf(c); err != nil {
			return "", err
		}
	case r.kind == unsureRows && r.showsStatements(row, f):
		return "", errStatements
	}
	f = strings.Clone(f) // or its row would stay alive
	r.opNames[strings.Clone(c.text)] = f
	return f, nil
}

// showsStatements reports whether a row with the operation f shows that the table is a log of statements.
func (r *tableReader) showsStatements(row *tableRow, f string) bool {
	name := StatementName(f)
	key, _ := r.get(row, "key") // errors are reported when the row is read
	in, _ := r.get(row, "in")
	out, _ := r.get(row, "out")
	_, hasTag := parseCommandTag(out.v)
	switch {
	case r.opts.Model == streamModel:
		return name == "begin"
	case name == "begin" || endsTransaction(name):
		return r.opts.Transactional || key.process() == history.Absent // a consumer of a stream commits a key
	case firstWord(f) == "select", hasTag && isSQLVerb(name):
		return true
	}
	return r.opts.Transactional && name != "" && !in.isSteps() && in.text != "[]"
}

// statementOf returns the name of the statement in a cell, after op.NAME of the mapping.
func (r *tableReader) statementOf(c cell) (string, error) {
	renamed := r.src.Renamed(r.m.ops, c.text)
	if name := StatementName(c.text); renamed == "" && name == firstWord(c.text) {
		renamed = r.src.Renamed(r.m.ops, name) // op.insert also renames INSERT INTO
	}
	name := StatementName(cmp.Or(renamed, ingest.OpName(c.text)))
	certain := r.kind != statementRows || r.opts.Transactional || r.m.noClock || isSQLVerb(firstWord(c.text))
	switch {
	case r.opts.Model == streamModel && name != "begin" && !endsTransaction(name):
		return cmp.Or(renamed, ingest.OpName(c.text)), nil
	case name != "":
		return name, nil
	case !certain:
		return "", errNoStatements
	case renamed != "":
		return renamed, nil // the user says that it is a step of the model
	}
	return "", r.unknownStatement(c)
}

// operation reads a row that is an operation.
func (r *tableReader) operation(row *tableRow) error {
	f, err := r.operationName(row)
	if err != nil {
		return err
	}
	var op ingest.RawOp
	var hasReturn bool
	if op.Invoke, op.Return, hasReturn, err = r.span(row); err != nil {
		return err
	}
	// A request may have a 0 for the latency that it cannot know.
	row.lacksReturn = !hasReturn || row.isUnanswered() && op.Return <= op.Invoke
	if r.txns != nil {
		f = r.withCondition(row, f)
		// A consumer of a stream commits offsets, which is not the end of a transaction.
		if r.opts.Model == streamModel && f == "commit" && r.namesOffsets(row) {
			f = "commit-offsets"
		}
	}
	u := r.ruleOf(row, f)
	process, key, in, err := r.call(row, u)
	if err != nil {
		return err
	}
	f = u.f
	op.F = f
	op.Key = key.Label()
	op.In = in
	op.Outcome = u.outcome.Outcome()
	switch {
	case u.isUnmapped:
		return r.unmappedStatus(row)
	case u.outcome != ingest.EvInfo && !hasReturn && row.isUnanswered() && u.kind.status != "":
		return r.fail(cell{line: int(row.line)}, "outcome", unansweredAdvice, row.line, op.Outcome)
	case u.outcome != ingest.EvInfo && !hasReturn:
		return r.fail(cell{line: int(row.line)}, r.timeName(), "the operation is %s, but has no return time", op.Outcome)
	case u.outcome == ingest.EvInfo && hasReturn && !r.m.noClock:
		r.rep.Dropped["return time of a pending operation"]++
	}
	r.raiseDoubt(row, u)
	if u.outcome == ingest.EvOK {
		c, err := r.resultCell(row, u)
		if err != nil {
			return err
		}
		op.Out = r.output(u, c)
		if !c.isFinal {
			err = r.checkStatus(row, u, f, op.Out)
		}
		if err != nil {
			return err
		}
	}
	if f == "commit" && r.txns != nil {
		if op.F, err = r.readCommit(row, u); err != nil {
			return err
		}
	}
	if err := r.extras(row, &op); err != nil {
		return err
	}
	hasOnlyError := !u.hasOutcome && u.outcome == ingest.EvOK && op.Error != "" && !u.saysNo() && ingest.OrNull(op.Out) == history.Null
	if hasOnlyError && r.txns != nil && op.F != "abort" && !r.m.oneColumn() {
		return r.fail(cell{line: int(row.line)}, "error", "this %s has an error, and neither a result nor an "+
			"outcome; map a column with outcome= that says fail if it had no effect, or info if that is unknown", f)
	}
	r.x.Add(process, op, row.line)
	r.x.H.Origins[len(r.x.H.Origins)-1].Refused = u.outcome == ingest.EvFail && history.IsConditional(f) &&
		op.Error == ""
	if r.txns != nil {
		return r.statement(row, op.F)
	}
	return nil
}

// readCommit returns "commit", or "abort" if the result of the commit says that it rolled back.
func (r *tableReader) readCommit(row *tableRow, u *rule) (string, error) {
	result, err := r.get(row, "out")
	if u.outcome != ingest.EvOK {
		if strings.EqualFold(result.text, "rollback") {
			return "abort", nil
		}
		return "commit", nil // its result may be any message
	}
	if err != nil {
		return "", err
	}
	if u.saysNo() {
		status, _ := r.get(row, "outcome")
		if u.meaning == "refused" && (u.isOwn || r.m.answerWord(status.text) != "") {
			return "abort", nil
		}
		return "", r.fail(status, "outcome", "the status %s says that this commit was refused; map it with fail=", status.text)
	}
	if word := r.m.answerWord(result.text); word != "" {
		return map[string]string{"accepted": "commit", "refused": "abort"}[word], nil
	}
	return r.endOfCommit(result)
}

// span reads when an operation was called and when it returned: two of the call,
// the return and how long it took.
func (r *tableReader) span(row *tableRow) (invoke, ret int64, returned bool, err error) {
	if r.m.noClock {
		return 0, 0, true, r.readTimestamp(row)
	}
	var at [3]int64
	var has [3]bool
	for i, name := range [...]string{"invoke", "return", "took"} {
		if at[i], has[i], err = r.time(row, name); err != nil {
			return 0, 0, false, err
		}
	}
	if r.m.columns["took"] != nil {
		r.timestamps = append(r.timestamps, cmp.Or(at[0], at[1])) // only one of the two is mapped
	}
	switch {
	case has[0] && has[2]:
		at[1], has[1] = at[0]+at[2], true
	case has[1] && has[2]:
		at[0], has[0] = at[1]-at[2], true
	}
	if !has[0] {
		return 0, 0, false, r.fail(cell{line: int(row.line)}, "invoke", "the operation has no invoke time; if such rows "+
			"are not operations, leave them out by their name, with skip=NAME in the mapping")
	}
	return at[0], at[1], has[1], nil
}

// checkSpans refuses times from which no order follows, or a false one.
func (r *tableReader) checkSpans() error {
	answered, still, backwards, first := 0, 0, 0, -1
	for i := range r.x.H.Len() {
		if r.x.H.Outcome(i) == history.Info {
			continue
		}
		answered++
		switch took := r.x.H.Return(i) - r.x.H.Invoke(i); {
		case took == 0:
			still++
		case took < -r.clockError:
			if backwards++; first < 0 {
				first = i
			}
		}
	}
	if 2*backwards > answered {
		return r.failAt(r.x.H, first, "return",
			"the operation returns at %d ns, before its call, as do most operations; if the column is a latency, "+
				"map it with took=. Only if the clock stepped back, set --clock-error to the size of that step; "+
				"it hides violations that are shorter", r.x.H.Return(first))
	}
	// No clock steps back to 0 or -1, so --clock-error would be the wrong remedy.
	if first >= 0 && r.x.H.Return(first) <= 0 && r.x.H.Invoke(first) > 0 && r.m.columns["return"] != nil {
		unit, _ := r.m.unit("return")
		return r.failAt(r.x.H, first, "return", "the operation returns at %d, before its "+
			"call; if that means that it never returned, add pending=%[1]d to the mapping", r.x.H.Return(first)/unit)
	}
	return r.checkStill(answered, still)
}

// checkStill refuses times that were rounded so far that no operation takes any, and warns if most take none.
func (r *tableReader) checkStill(answered, still int) error {
	c := r.clock.first
	switch {
	case still > 0 && r.clock.short.text != "":
		c = r.clock.short
	case answered < 2 || still < answered:
		if answered >= 2 && 2*still > answered {
			r.warnOfCoarseTimes()
		}
		return nil
	}
	return r.fail(c, r.timeName(), "operations have zero duration: times like %s look rounded, perhaps by a spreadsheet; export them at full precision", c.text)
}

// timeName is the name whose column tells when an operation returned.
func (r *tableReader) timeName() string {
	for _, name := range [...]string{"time", "return"} {
		if r.m.columns[name] != nil {
			return name
		}
	}
	return "took"
}

// extras reads error, node, hints and the request id.
func (r *tableReader) extras(row *tableRow, op *ingest.RawOp) error {
	to := [...]*string{&op.Error, &op.Node}
	for i, name := range [...]string{"error", "node"} {
		c, err := r.get(row, name)
		if err != nil {
			return err
		}
		if ingest.OrNull(c.v) != history.Null && !(name == "error" && r.m.listsWord("blank", c.text)) {
			*to[i] = c.text
		}
	}
	for _, name := range r.m.hints {
		c, err := r.get(row, "hint."+name)
		if err != nil {
			return err
		}
		r.rep.KeepHint(op, history.Hint{Name: name, Value: c.v})
	}
	op.Hints = ingest.LatestHints(op.Hints)
	return r.readRequest(row, op)
}

// checkKeys applies the function of that name in ingest/rangekeys.go to the rows of a table.
func (r *tableReader) checkKeys(h *history.Raw) error {
	if r.m.HasLiteralKeys() {
		return nil
	}
	refuse := func(i int, format string, args ...any) error { return r.failAt(h, i, "key", format, args...) }
	return ingest.CheckKeys(h, ingest.KeyRules{Refuse: refuse, Table: true, Statements: r.txns != nil})
}
