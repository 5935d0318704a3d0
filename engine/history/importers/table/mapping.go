package table

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/internal/algo"
	"pinyon/internal/logtext"
	"pinyon/internal/phrase"
)

// MappingText describes the grammar of mappings, for help and documents.
const MappingText = `A mapping (--map) describes the columns of a CSV table or the fields of JSON
Lines. It is a comma-separated list of assignments:

    process=client_id,f=op,key=key,in=value,out=output,invoke=call_ns,return=return_ns

If the mapping lacks something essential, pinyon check prints a draft with a ?
for each open question. A mapping does not run while it has such a hole.

Where the rows are:

    rows     the list that has them, if the file is one JSON object
    header   names for the columns of a table that has none: a+b+c
    optional the first of the last columns, which rows omit if they are empty

Columns:

    process  the client; omit it if clients are asynchronous
    f        the operation's name, in any case; optional if in and out are
             transactions, such as [["r","x",1],["w","y",2]]
    txn      for one row per SQL statement: its transaction; optional if
             sessions have begin or commit rows
    key      the object
    in, out  input and output; both may name the same column. a+b makes a list
             of the columns a and b, or a single value if one is empty
    found    a boolean; if false, the output is null
    invoke   for one row per operation: the call time
    return   the return time; empty if the operation is pending
    took     the latency, instead of invoke or return
    type     for one row per event: start, end or an outcome (see below)
    time     the event's time; without it, row order is used. Without type, the
             row's only time: it orders each client's rows, but is not real time
    outcome  ok, fail or info; by default an operation that returned is ok.
             a+b takes the column a, or b where a is empty
    error    the error message
    node     the node that received the request
    fault    the text of a row that is no operation, such as "killed n2", for
             reports to show. Such a row names no operation, or one of skip=
    hint.x   the hint x
    request  the id by which the store recognizes a retry; rows with the same
             id are one operation
    if       the value that a write expects; where filled, the write is a cas
    version  the version of the value in a row; if= then names a version.
             versions=hashes says that equal values have equal versions
    if-absent
             where true or *, the write is a put-if-absent
    statement
             instead of f, key and in: simple SQL, or a command such as SET k v;
             a+b takes its parameters from the list in column b
    prefix   the prefix of the keys that a list or a scan reads
    receipt  the name of a delivery, by which an ack refers to its element
    pair     with type: what a request shares with its response. The two are
             then one row. out, found, outcome, error, return and took come from
             the response if it has them. So do hints, node, version and receipt,
             if the request lacks them. answer.c is always the response's column
             c. time is read in both. Without it, use invoke=(row),return=(row).
             A request without a response is pending. If its own cells say
             otherwise, Pinyon warns or stops
    steps    a JSON list with the statements of a transaction; each is then a
             row, in which LIST.c is its field c
    in.x     in for the operation x alone; likewise out, key, process, outcome,
             if, version, prefix and receipt
    f.x      the options of x, which are added to its name: with f.set=args.2,
             SET k v NX is the operation "set nx"

A column may be a path, such as data.value. In a list or a text, args.0 is the
first element or word, and url.cas is what follows cas=. rows.*.id is the id of
each element. a+b joins columns, as in process=host+thread or invoke=date+time,
except in type, found, took, prefix and steps. Repeating process, key or error
joins too. A backslash escapes the next character.

Words, with defaults in brackets. To give several, separate them by |, or repeat
the name:

    ok       the store answered, even if with 404 [true]
    fail     had no effect [false]
    info     may have had an effect [none]. By default, these three also take
             common words such as OK and 200, error, and timeout. But a
             violation needs your word that a write's error had no effect
    accepted a status or result that says yes, and counts as ok [none]
    refused  the same for no, as in refused=BUSY [none]
    missing  a status that says that the key is absent; counts as ok [none]
    ok.x     ok for the operation x alone; likewise the five names after it.
             Here Timeout* stands for every status that starts with Timeout
    skip     operations that are left out, such as skip=ping [none]; skip= means
             the rows that name no operation
    unused   columns or fields that bear on no result [none]. unused=* answers
             a draft's remaining holes for columns, but vouches for none
    blank    texts that only fill a cell, such as blank=0|none, besides an empty
             cell, null and - [none]
    pending  return times that mean "never", such as pending=-1 [none]
    committed the numbers with which a successful commit answers [none]
    start    [invoke, invocation, call, start, request]
    end      [return, response, complete, end, finish]
    nil      cells that mean null [none]; nil= means empty cells and ""
    op.x     the model's name for operation x: op.INCR=add, op.1=put
    field.x  the model's name for the field x of objects in inputs and outputs:
             field.amt=amount. field.x= drops the field

In ok, fail or info, * stands for every status that is not listed.

values=printed reads 7, "7" and Redis's (integer) 7 as the same value.
values=text does so too, and takes that value as a string.

autocommit=on says that statements outside a transaction commit by themselves.
With autocommit=off, they belong to the next transaction of their session.

keys=literal says that keys and bounds mean what they say, even if a key looks
like a range. A mapping with only this, op.x and field.x works with any format.
So do unused and request; request then names a hint, or an extra field of
Jepsen's events.
In object-log, violin and porcupine-kv, op.x renames only names that they know.

unit is ns (default), us, ms or s; unit.took=us sets it for one column. Times may
also be durations (12ms), times of day, or dates (2020-05-13 10:57:38.07).`

// Mapping says what the columns of a CSV table, or the members of JSON Lines,
// mean; see MappingText.
type Mapping struct {
	// isOfFormat says that a format has supplied the mapping. Options.Map can then only add to it.
	isOfFormat bool

	layout  layout
	pending []string // see MappingText
	unused  []column // see MappingText
	// leavesRestUnused says that the mapping has unused=*.
	leavesRestUnused bool
	closedHoles      []column            // the columns whose holes it has answered
	request          []column            // also in columns, if the mapping describes a table
	columns          map[string][]column // by name
	words            map[string][]string
	ops              map[string]string // the model's names of operations, by those in the file, in lower case
	fields           map[string]string // the same for the fields of values; "" drops one
	hints            []string          // names, in order
	units            map[string]int64  // nanoseconds, by the name of a column; "": of all others
	noClock          bool              // rows do not have both a call and a return time
	// timestamp is the name that gives each row its one time, if noClock; "": rows have none.
	timestamp string
	choices   map[string]string // see mappingChoices
	// hasAnswers says that there are words for accepted or refused.
	hasAnswers bool
	derives    bool // some assignment needs derive.go
	// byOperation has the names such as out.get, and whether a row has used each.
	byOperation map[string]bool
	ownNames    map[string]map[string]string // the same names, by operation and then by their first part
	statements  *statementLog                // nil until the table has been read for statement=
	// onlyByOperation lists the names, such as out, that have columns only for single operations.
	onlyByOperation []string
	ownWords        map[ownStatus]string // the name, such as refused, under which each is listed
	statusStarts    []ownStatus          // those of ownWords that end in *
	ownOperations   map[string]bool      // the operations of ownWords, and whether a row has each
	stated, holes   []string             // the assignments as they were written
}

// column is the name of a column, or a path into one.
type column struct {
	text  string // as messages have it
	parts []string
	side  pairSide
}

var mappingColumns = []string{"process", "f", "key", "in", "out", "invoke", "return", "took", "type", "time", "outcome", "error", "node", "found", "txn", "fault"}

// mappingWords are the names that take words, with their defaults. Those of the outcomes also come from the table of
// answers; see outcomeOfWord.
var mappingWords = map[string][]string{
	"ok": {"true"}, "fail": {"false"}, "info": nil, "accepted": nil, "refused": nil, "committed": nil, "nil": nil,
	"missing": nil, "skip": nil, "blank": nil,
	"start": {"invoke", "invocation", "call", "start", "request"},
	"end":   {"return", "response", "complete", "end", "finish"},
}

// outcomeOfWord gives the outcome that a class of words stands for by default. Yes and no are missing, since 1 and 0
// may as well be exit codes.
var outcomeOfWord = map[history.Word]string{
	history.WordSuccess: "ok", history.WordError: "fail", history.WordTimeout: "info",
}

// mappingChoices are the names that choose between readings, with the values that they take.
var mappingChoices = map[string][]string{
	"autocommit": {"on", "off"}, "keys": {"literal"}, "values": {"printed", "text"}, "versions": {"hashes"},
}

var mappingUnits = map[string]int64{"ns": 1, "us": 1e3, "ms": 1e6, "s": 1e9}

// timeColumns are the names whose cells are times.
var timeColumns = []string{"invoke", "return", "took", "time"}

// ErrIncomplete matches the error about a mapping that is right as far as it goes, but lacks something essential.
var ErrIncomplete = errors.New("the mapping is incomplete")

// incomplete is an error that matches ErrIncomplete.
type incomplete string

func (e incomplete) Error() string      { return string(e) }
func (incomplete) Is(target error) bool { return target == ErrIncomplete }

// MappingOf reads o.Map, which may be empty. Rows need no times if Order is "file".
// With an error that matches ErrIncomplete, it also returns the mapping.
func MappingOf(o ingest.Options) (*Mapping, error) {
	if o.Map == "" {
		return &Mapping{}, nil
	}
	return parseMapping(o.Map, o.Order)
}

func parseMapping(text, order string) (*Mapping, error) {
	m := &Mapping{columns: map[string][]column{}, words: map[string][]string{}, ops: map[string]string{}, units: map[string]int64{}}
	m.choices = map[string]string{}
	m.fields = map[string]string{}
	var given algo.Repeats
	for _, part := range logtext.SplitEscaped(text, ',') {
		sides := logtext.SplitEscaped(part, '=')
		name, value := strings.TrimSpace(sides[0]), strings.Join(sides[1:], "=")
		if isHole(name, value) {
			m.holes = append(m.holes, part)
			continue
		}
		if given.Again(name + strings.TrimPrefix(part, sides[0])) { // two holes of a draft may have the same answer
			continue
		}
		m.stated = append(m.stated, part)
		if field, isField := strings.CutPrefix(name, "field."); isField && field != "" && len(sides) > 1 {
			if _, twice := m.fields[logtext.Unescape(field)]; twice {
				return nil, fmt.Errorf("mapping %s: %q appears twice", part, name)
			}
			m.fields[logtext.Unescape(field)] = logtext.Unescape(value)
			continue
		}
		base, _, _ := strings.Cut(name, ".")
		if _, isWord := mappingWords[base]; len(sides) == 1 || value == "" && !isWord {
			return nil, fmt.Errorf("mapping %q: expected name=column, as in f=op", part)
		}
		if err := m.assign(name, value); err != nil {
			return nil, fmt.Errorf("mapping %s: %w", part, err)
		}
	}
	m.closeHolesOfColumns()
	if m.request != nil && m.HasColumns() {
		m.columns["request"] = m.request
	}
	m.completeDerived()
	return m, m.check(order)
}

// allOtherColumns stands in unused= for every column that the mapping does not name.
const allOtherColumns = "*"

// Hole stands in a mapping for an answer that the user has yet to give.
const Hole = "?"

// closeHolesOfColumns lets unused=* answer the holes of a draft that ask for the role of a column. A hole for a status has
// the same form, so the reader makes sure that each is a column.
func (m *Mapping) closeHolesOfColumns() {
	if !m.leavesRestUnused {
		return
	}
	var open []string
	for _, hole := range m.holes {
		if name, isOfColumn := strings.CutPrefix(strings.TrimSpace(hole), Hole+"="); isOfColumn && name != "" && name != anyOtherStatus {
			m.closedHoles = append(m.closedHoles, newColumn(name))
		} else {
			open = append(open, hole)
		}
	}
	m.holes = open
}

// isHole reports whether an assignment leaves its name or its column open. Among words, a ? is only a word.
func isHole(name, value string) bool {
	base, _, _ := strings.Cut(name, ".")
	_, takesWords := mappingWords[base]
	takesWords = takesWords || base == "pending"
	return strings.HasSuffix(base, Hole) || !takesWords && slices.Contains(logtext.SplitEscaped(value, '+'), Hole)
}

func (m *Mapping) assign(name, value string) error {
	hint, isHint := strings.CutPrefix(name, "hint.")
	op, isOp := strings.CutPrefix(name, "op.")
	timed, isUnit := strings.CutPrefix(name, "unit")
	timed = strings.TrimPrefix(timed, ".")
	isUnit = isUnit && (name == "unit" || slices.Contains(timeColumns, timed))
	op = ingest.OpName(logtext.Unescape(op))
	base, operation, _ := strings.Cut(name, ".")
	mayRepeat := name == "process" || name == "key" || name == "error" // the order of their columns does not matter
	switch {
	case name == "outcome" && m.columns[name] != nil:
		return fmt.Errorf("%q appears twice; to take the first column that a row fills, write outcome=%s+%s",
			name, m.joined(name), value)
	case name == "rows" && m.layout.rowsAt != nil:
		return errors.New(`"rows" appears twice; join the lists into one first, as with jq '.a + .b'`)
	case m.choices[name] != "", m.columns[name] != nil && !mayRepeat,
		name == "header" && m.layout.header != nil, name == "optional" && m.layout.optional != "",
		isUnit && m.units[timed] != 0 || isOp && m.ops[op] != "", name == "request" && m.request != nil:
		return fmt.Errorf("%q appears twice", name)
	case isUnit:
		if m.units[timed] = mappingUnits[value]; m.units[timed] == 0 {
			return fmt.Errorf("unknown unit %q; expected ns, us, ms or s", value)
		}
	case isOp && op != "":
		m.ops[op] = logtext.Unescape(value)
	case mappingChoices[name] != nil:
		if !slices.Contains(mappingChoices[name], value) {
			return fmt.Errorf("expected %s", strings.Join(mappingChoices[name], " or "))
		}
		m.choices[name] = value
	case operation != "" && slices.Contains(wordsByOperation, base):
		return m.assignOwnWords(base, operation, value)
	case m.assignDerived(name, value):
	case name == "rows":
		m.layout.rowsAt = newColumn(value).parts
	case name == "header":
		m.layout.header = phrase.Each(logtext.SplitEscaped(value, '+'), logtext.Unescape)
	case name == "optional":
		m.layout.optional = logtext.Unescape(value)
	case base == "unused" && value == allOtherColumns:
		m.leavesRestUnused = true
	case base == "unused":
		m.unused = append(m.unused, algo.Map(logtext.SplitEscaped(value, '|'), newColumn)...)
	case name == "request":
		m.request = joinedColumns(value)
	case name == "pending":
		m.pending = append(m.pending, phrase.Each(logtext.SplitEscaped(value, '|'), logtext.Unescape)...)
	case isHint && hint != "" || slices.Contains(mappingColumns, name):
		if isHint {
			m.hints = append(m.hints, hint)
		}
		m.columns[name] = append(m.columns[name], joinedColumns(value)...)
	default:
		if _, known := mappingWords[name]; known {
			return m.assignWords(name, value)
		}
		known := append(slices.Clone(mappingColumns), "ok", "fail", "info", "accepted", "refused", "committed",
			"missing", "statement", "if", "if-absent", "version", "values", "prefix", "receipt", "pair", "steps",
			"skip", "rows", "header", "optional", "unused", "pending", "request", "versions",
			"start", "end", "nil", "blank", "unit", "autocommit", "keys", "op.NAME", "hint.NAME")
		return fmt.Errorf("unknown name %q%s", name, ingest.Likely(name, known, "the names are "))
	}
	return nil
}

// assignWords refuses a word that would have two meanings.
func (m *Mapping) assignWords(name, value string) error {
	for _, w := range logtext.SplitEscaped(value, '|') {
		w = logtext.Unescape(w)
		for _, rivals := range [...][]string{
			{"ok", "fail", "info"}, {"accepted", "refused", "fail", "info"}, {"start", "end"},
		} {
			for _, other := range rivals {
				if slices.Contains(rivals, name) && slices.Contains(m.words[other], w) {
					return fmt.Errorf("%q already means %s", w, other)
				}
			}
		}
		m.words[name] = append(m.words[name], w)
		m.hasAnswers = m.hasAnswers || name == "accepted" || name == "refused"
	}
	return nil
}

// check refuses mappings from which no history can come. order is Options.Order.
func (m *Mapping) check(order string) error {
	has := func(name string) bool { return m.columns[name] != nil }
	ends := algo.Count([]string{"invoke", "return", "took"}, has)
	wholeTxns := !has("f") && !has("txn") && !has("key") && has("in") && has("out") && m.byOperation == nil
	if has("process") && !has("type") {
		m.timestamp = m.onlyTime()
	}
	hasOrder := wholeTxns || has("txn") || has("process") || order == "file"
	m.noClock = m.timestamp != "" || ends == 0 && !has("type") && hasOrder
	switch {
	case m.holes != nil:
		return incomplete("the mapping has the hole " + m.holes[0] + "; replace the ? by your answer")
	case !m.HasColumns() && (m.ownWords != nil || m.words["skip"] != nil):
		return incomplete("skip and the words for one operation apply only to a table, whose columns must be mapped")
	case !m.HasColumns() && (m.layout.rowsAt != nil || m.layout.header != nil || m.layout.optional != "" ||
		m.pending != nil):
		return incomplete("rows, header, optional and pending apply only to a table, whose columns must be mapped")
	case !m.HasColumns():
	case has("pair") && !has("direction"):
		return incomplete("the mapping has pair, but no type that tells a request from its response")
	case has("pair") && has("steps"):
		return errors.New("the mapping has both pair and steps; join each request with its response before the check")
	case has("txn") && (has("type") || !has("key") || !has("in") || !has("out")):
		return incomplete("with txn each row is one statement, so the mapping needs key, in and out, and " +
			"cannot have type")
	case !has("f") && !wholeTxns:
		return incomplete("the mapping names no column for f, the operation")
	case has("type") && ends > 0:
		return fmt.Errorf("the mapping has type, for rows that are events, and invoke or return, for rows that are operations")
	case has("type") && !has("process"):
		return incomplete("the mapping of events names no column for process, which pairs them")
	case !has("type") && has("time") && has("took"):
		return incomplete("the mapping has time and took; call that time invoke if it is when the call began, or else return")
	case !has("type") && ends < 2 && !m.noClock:
		return incomplete(needsTimes)
	case ends == 3:
		return fmt.Errorf("the mapping has invoke, return and took; give only two of them")
	case m.timestamp != "":
	case !has("type") && has("time"):
		return incomplete("the mapping has time without type: a row that is an operation has invoke and return")
	case has("invoke") && has("return") && m.joined("invoke") == m.joined("return"):
		return fmt.Errorf("invoke and return name the same column; if rows have one time and a latency, use took=")
	}
	return nil
}

const needsTimes = "the mapping needs columns for invoke and return, or for type; " +
	"without them it needs process, as only the order of each client's rows is known"

// onlyTime returns the name of the time column, if the mapping has exactly one and it is no latency.
func (m *Mapping) onlyTime() (only string) {
	for _, name := range timeColumns {
		switch {
		case m.columns[name] == nil:
		case name == "took", only != "" && m.joined(only) != m.joined(name):
			return ""
		case only == "":
			only = name
		}
	}
	return only
}

// fitsStatements reports whether the rows can be statements of sessions, even without txn=.
func (m *Mapping) fitsStatements() bool {
	return m.columns["type"] == nil && !slices.ContainsFunc([]string{"process", "f", "key", "in", "out"}, func(name string) bool { return m.columns[name] == nil })
}

// HasColumns reports whether the mapping describes a table. One without columns
// adds to the format that is detected.
func (m *Mapping) HasColumns() bool { return len(m.columns) > 0 }

// HasValues reports whether the mapping has columns for both inputs and outputs.
func (m *Mapping) HasValues() bool { return m.columns["in"] != nil && m.columns["out"] != nil }

// HasOperation reports whether the mapping names a column for the operation. Without one, each row is a transaction.
func (m *Mapping) HasOperation() bool { return m.columns["f"] != nil }

// word tells for which of the names a cell stands, "" for none. The mapping's own
// words outrank the program's, and those in the very case of the cell all others.
func (m *Mapping) word(cell string, names ...string) string {
	for _, name := range names {
		if slices.Contains(m.words[name], cell) {
			return name
		}
	}
	found := ""
	for _, name := range names {
		if slices.ContainsFunc(m.words[name], func(w string) bool { return strings.EqualFold(w, cell) }) {
			if found != "" {
				return "" // of two that are not quite it, none is
			}
			found = name
		}
	}
	if found != "" {
		return found
	}
	plain := ingest.OpName(cell)
	outcome := outcomeOfWord[history.WordOfText(plain)]
	for _, name := range names {
		if m.words[name] == nil && (name == outcome || slices.Contains(mappingWords[name], plain)) {
			return name
		}
	}
	return ""
}

// outcomeWord is word for the outcomes and the other names given. It returns "ok" for accepted and refused.
func (m *Mapping) outcomeWord(cell string, others ...string) string {
	if m.answerWord(cell) != "" {
		return "ok"
	}
	var names [5]string
	return m.word(cell, append(append(names[:0], others...), "ok", "fail", "info")...)
}

// typeWord is outcomeWord for the type of an event. The default words stay, whatever the mapping lists for the statuses.
func (m *Mapping) typeWord(cell string, others ...string) string {
	if word := m.outcomeWord(cell, others...); word != "" {
		return word
	}
	return new(Mapping).outcomeWord(cell, others...)
}

// listsWord reports whether the mapping itself lists a cell under a name, in any case.
func (m *Mapping) listsWord(name, cell string) bool {
	return slices.ContainsFunc(m.words[name], func(w string) bool { return strings.EqualFold(w, cell) })
}

// answerWord returns "accepted" or "refused" if the mapping says so of a cell, and otherwise "".
func (m *Mapping) answerWord(cell string) string {
	if !m.hasAnswers {
		return ""
	}
	return m.word(cell, "accepted", "refused")
}

// unit is that of the times of a column, in nanoseconds; given tells whether the
// mapping names it.
func (m *Mapping) unit(name string) (ns int64, given bool) {
	ns = cmp.Or(m.units[name], m.units[""])
	return cmp.Or(ns, 1), ns != 0
}

// oneColumn reports whether inputs and outputs stand in one column.
func (m *Mapping) oneColumn() bool {
	in, out := m.columns["in"], m.columns["out"]
	if len(in) != 1 || len(out) != 1 || in[0].text != out[0].text {
		return false
	}
	for _, own := range m.ownNames {
		if own["in"] != "" || own["out"] != "" {
			return false
		}
	}
	return true
}

// assignment is how the mapping wrote a name, for messages.
func (m *Mapping) assignment(name string) string {
	if slices.Contains(m.onlyByOperation, name) {
		isOther := func(own string) bool { return !strings.HasPrefix(own, name+".") }
		return phrase.Join(slices.DeleteFunc(algo.SortedKeys(m.byOperation), isOther), ",", m.assignment)
	}
	return name + "=" + m.joined(name)
}

// joined returns the columns of a name, as in a+b.
func (m *Mapping) joined(name string) string {
	return phrase.Join(m.columns[name], "+", func(c column) string { return c.text })
}

// joinedColumns reads the columns of an assignment, as in a+b.
func joinedColumns(text string) []column { return algo.Map(logtext.SplitEscaped(text, '+'), newColumn) }

// newColumn reads the name of a column, or a path with dots between its parts.
func newColumn(text string) column {
	return column{text: logtext.Unescape(text), parts: phrase.Each(logtext.SplitEscaped(text, '.'), logtext.Unescape)}
}
