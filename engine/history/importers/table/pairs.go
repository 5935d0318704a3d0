package table

// Some logs have one row for a request and another for its response. With pair= in the mapping, this file joins the two
// into one row, so that everything else in the mapping works as it does for one row per operation. Other logs have
// one row for a whole transaction, which steps= splits into one row for each statement.

import (
	"cmp"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/internal/algo"
)

// answerPrefix starts the path of a column of the response, as in answer.status.
const answerPrefix = "answer"

// positionColumn is a column that paired rows have besides their own: the position of each in the file. It serves as
// the clock of a log that has none.
const positionColumn = "(row)"

// splitTimeOfPairs makes one column of times the call time of a request and the return time of its response. As the only
// time of the joined row, it would show no real time.
func (m *Mapping) splitTimeOfPairs() {
	time := m.columns["time"]
	switch invoke := m.columns["invoke"]; {
	case m.columns["took"] != nil:
		return
	case time == nil && invoke != nil && m.joined("invoke") == m.joined("return"):
		time = invoke
	case time == nil, invoke != nil, m.columns["return"] != nil:
		return
	}
	if _, isOfResponse := time[0].ofAnswer(); isOfResponse {
		return
	}
	m.columns["invoke"] = time
	m.columns["return"] = algo.Map(time, column.inAnswer)
	delete(m.columns, "time")
	if unit := m.units["time"]; unit != 0 {
		m.units["invoke"] = unit
		m.units["return"] = unit
	}
}

// pairSide says in which row of a pair a column without answerPrefix is looked up.
type pairSide uint8

const (
	requestOnly pairSide = iota
	requestFirst
	responseFirst
)

// pairSides has the names whose cells a response may supply. To look for them only in the request would drop them.
var pairSides = map[string]pairSide{
	"out": responseFirst, "outcome": responseFirst, "error": responseFirst, "found": responseFirst,
	"return": responseFirst, "took": responseFirst,
	"hint": requestFirst, "node": requestFirst, "version": requestFirst, "receipt": requestFirst,
}

// assignPairSides gives each column the side of its name.
func (m *Mapping) assignPairSides() {
	for name, columns := range m.columns {
		base, _, _ := strings.Cut(name, ".")
		m.columns[name] = algo.Map(columns, func(c column) column {
			// In c+answer.c, the first can only be that of the request.
			if !slices.ContainsFunc(columns, func(other column) bool { return other.text == c.inAnswer().text }) {
				c.side = pairSides[base]
			}
			return c
		})
	}
}

// findInPair is find for a request that has a response, and for a column that either may fill.
func (r *tableRow) findInPair(c column) (cell, error) {
	side := c.side
	c.side = requestOnly
	asked, requestErr := r.find(c)
	answered, responseErr := r.answer.find(c)
	if answered.v == history.Absent || side == requestFirst && ingest.OrNull(asked.v) != history.Null {
		return asked, cmp.Or(requestErr, responseErr)
	}
	answered.isOfResponse = true
	answered.isEcho = answered.v == asked.v
	return answered, responseErr
}

// isUnanswered reports whether a row is a request that no response has followed.
func (r *tableRow) isUnanswered() bool { return r.position > 0 && r.answer == nil }

// rows calls visit with each row of the table, or with those that pair= or steps= make of them.
func (r *tableReader) rows(visit func(*tableRow) error) error {
	if r.m.columns["steps"] != nil {
		return r.operationRows(func(row *tableRow) error { return r.visitSteps(row, visit) })
	}
	if r.m.columns["pair"] == nil {
		return r.operationRows(visit)
	}
	var requests []*tableRow
	position := 0
	waiting := map[history.Value]*tableRow{}
	err := r.operationRows(func(reused *tableRow) error {
		row := *reused
		position++
		row.position = position
		row.cells = slices.Clone(row.cells)
		row.fields = slices.Clone(row.fields)
		id, err := r.get(&row, "pair")
		if err != nil {
			return err
		}
		direction, err := r.get(&row, "direction")
		isRequest := r.m.word(direction.text, "start") != ""
		switch {
		case err != nil:
			return err
		case r.hasSkippedName(&row) && (id.v == history.Absent || !isRequest && waiting[id.v] == nil):
			requests = append(requests, &row) // it is counted when it is left out
		case id.v == history.Absent:
			return r.fail(id, "pair", "the row has nothing by which to pair a request with its response")
		case isRequest:
			if err := r.checkIDIsFree(&row, waiting[id.v], id); err != nil {
				return err
			}
			requests = append(requests, &row)
			waiting[id.v] = &row
		case waiting[id.v] == nil:
			return r.fail(id, "pair", "no request awaits this response; if the row is a request, add its type to "+
				"start=")
		default:
			waiting[id.v].answer = &row
			delete(waiting, id.v)
		}
		return nil
	})
	for i := 0; err == nil && i < len(requests); i++ {
		err = visit(requests[i])
	}
	return err
}

// checkIDIsFree refuses a request whose id is that of another client's request, which still awaits its response. Nothing
// would tell whose the next response is. waiting is the request that has the id, or nil.
func (r *tableReader) checkIDIsFree(request, waiting *tableRow, id cell) error {
	if waiting == nil {
		return nil
	}
	// The errors of these cells are reported when the rows are read.
	client, _ := r.get(request, "process")
	other, _ := r.get(waiting, "process")
	if client.process() == other.process() {
		return nil
	}
	return r.fail(id, "pair", "another client's request on line %d has the same id, and no response yet; if each client "+
		"numbers its own requests, write pair=%s+%s", waiting.line, r.m.joined("process"), r.m.joined("pair"))
}

// operationRows calls visit with each row of the file, except for faults and the other messages of a log. Those name no
// operation, and skip= must list them by their type, unless they cannot end a call.
func (r *tableReader) operationRows(visit func(*tableRow) error) error {
	maySkip := r.m.words["skip"] != nil
	hasFaults := r.m.columns["fault"] != nil
	isNameless := func(row *tableRow) bool { return r.m.columns["f"] != nil && r.firstText(row, "f", "steps") == "" }
	isMessage := func(row *tableRow) bool { return isNameless(row) && !r.mayEndCall(row) }
	isOfSkippedType := func(row *tableRow) bool {
		eventType := r.firstText(row, "type", "direction")
		return maySkip && eventType != "" && r.m.word(eventType, "skip") != "" && isNameless(row)
	}
	r.faults = nil // the rows may be read several times
	return r.src.rows(r.checkNames, func(row *tableRow) error {
		if hasFaults && (isMessage(row) && !r.mayBeOperation(row) || isOfSkippedType(row) || r.hasSkippedName(row)) {
			if isFault, err := r.readFault(row); isFault {
				return err
			}
		}
		if isKnown := isOfSkippedType(row); isKnown || maySkip && r.m.word("", "skip") != "" && isMessage(row) {
			r.skipRow(row, isKnown)
			return nil
		}
		err := visit(row)
		if err != nil && err != ingest.ErrEnough && isMessage(row) {
			return r.fail(cell{line: int(row.line)}, "f", "the row names no operation; if such rows are other "+
				"messages of the log, leave them out with an empty skip= in the mapping")
		}
		return err
	})
}

// hasSkippedName reports whether skip= lists the operation of a row.
func (r *tableReader) hasSkippedName(row *tableRow) bool {
	if r.m.words["skip"] == nil {
		return false
	}
	name := r.firstText(row, "f")
	return name != "" && r.m.word(name, "skip") != ""
}

// mayEndCall reports whether a row has a type, and what would join it with a call.
func (r *tableReader) mayEndCall(row *tableRow) bool {
	joinedBy := "process"
	if r.m.columns["pair"] != nil {
		joinedBy = "pair"
	}
	return r.firstText(row, "type", "direction") != "" && r.firstText(row, joinedBy) != ""
}

// firstText returns the text of the first cell that a row fills for any of the names, or "".
func (r *tableReader) firstText(row *tableRow, names ...string) string {
	for _, name := range names {
		for _, c := range r.m.columns[name] {
			c, _ = c.ofAnswer()
			if found, _ := row.find(c); found.text != "" { // a cell with an error is filled too
				return found.text
			}
		}
	}
	return ""
}

// skipRow counts a row that names no operation. Its text cannot show whether it is a harmless message or an operation
// in another notation, so the user must say that, unless its type isKnown from skip=.
func (r *tableReader) skipRow(row *tableRow, isKnown bool) {
	// The rows may be read several times, and several may share a line.
	if row.line > r.lastSkipped {
		r.lastSkipped = row.line
		r.rep.Skip(row.line, "no "+r.m.joined("f"))
	}
	if !isKnown && (r.unknown == nil || row.line > r.unknown[len(r.unknown)-1]) {
		r.unknown = append(r.unknown, row.line)
	}
}

// statusOfResponse returns the type of the response to a row without a status, if that type gives the outcome.
// Otherwise it returns an empty cell.
func (r *tableReader) statusOfResponse(row *tableRow) (cell, error) {
	direction, _ := r.get(row.answer, "direction") // an error was reported when the rows were paired
	switch word := r.m.typeWord(direction.text, "end"); {
	case word == "fail", word == "info":
	case word == "end", r.m.columnsFor("outcome", row.name) != nil:
		return cell{line: int(row.line)}, nil
	case word == "":
		return direction, r.fail(direction, "pair", "%s is not a known type of response; map it with ok=, fail= or "+
			"info=, or with end= if it says nothing about the outcome", ingest.OrNone(direction.text))
	}
	return direction, nil
}

// inAnswer returns the column c of the response.
func (c column) inAnswer() column {
	return column{text: answerPrefix + "." + c.text, parts: slices.Concat([]string{answerPrefix}, c.parts)}
}

// ofAnswer returns the column of the response that c names, if c starts with answerPrefix.
func (c column) ofAnswer() (column, bool) {
	if len(c.parts) < 2 || c.parts[0] != answerPrefix {
		return c, false
	}
	return column{text: c.text[len(answerPrefix)+1:], parts: c.parts[1:]}, true
}

// visitSteps calls visit with a begin, a row for each element of the list in steps=, and a commit. In those rows, the
// field of the list holds one element. Only the commit has the status of the transaction.
func (r *tableReader) visitSteps(row *tableRow, visit func(*tableRow) error) error {
	list, err := r.get(row, "steps")
	if err != nil {
		return err
	}
	name := r.m.columns["steps"][0].text
	steps, isList := list.v.Elems()
	verb := r.m.columns["f"]
	if !isList || row.table != nil || verb == nil || len(verb[0].parts) != 2 || verb[0].parts[0] != name {
		return r.fail(list, "steps", "expected a JSON list of objects, with f= or statement= naming one of their "+
			"fields")
	}
	control := func(statement string) history.Value {
		return ingest.Object(verb[0].parts[1],
			history.String(statement))
	}
	var statuses []string
	for role, columns := range r.m.columns {
		for _, c := range columns {
			if strings.HasPrefix(role, "outcome") && c.parts[0] != name {
				statuses = append(statuses, c.parts[0])
			}
		}
	}
	for i, step := range slices.Concat([]history.Value{control("begin")}, steps, []history.Value{control("commit")}) {
		one := &tableRow{src: row.src, line: row.line, at: row.at}
		for _, field := range row.fields {
			if field.Key == name {
				field.Value = step
				field.Literal = ""
			}
			if i > len(steps) || !slices.Contains(statuses, field.Key) {
				one.fields = append(one.fields, field)
			}
		}
		if err := visit(one); err != nil {
			return err
		}
	}
	return nil
}
