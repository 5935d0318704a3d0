package importers

// This file enforces the laws of rule.go. It compares the cells of a row with the row's rule, and warns if some cell says
// more than the operation that the rule makes of the row, or may mean something else.

import (
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/opname"
)

// unansweredAdvice is about a request that is not pending, although it has no response. It takes its line and its outcome.
const unansweredAdvice = "the request on line %d has no response, but counts as %s by its own cells; if it is pending, " +
	"put answer. before the column of outcome=, and beside invoke= also before that of return= or took="

// raiseDoubt warns of a row if its rule may misread it.
func (r *tableReader) raiseDoubt(row *tableRow, u *rule) {
	if u.doubt != nil {
		out, _ := r.get(row, "out") // an error is reported when the output is read
		u.doubt(out)
	}
	r.doubtOutrankedOutcome(row, u)
	if row.isUnanswered() && u.outcome != evInfo { // its cells may be mere placeholders
		warn := r.rep.warnEitherWay
		if u.outcome == evFail { // to take a pending call for a failed one can only make the check stricter
			warn = r.rep.warnMayAccuse
		}
		r.warnOnce("no response, "+u.outcome.outcome().String(), warn, unansweredAdvice, row.line, u.outcome.outcome())
	}
	switch {
	case u.outcome == evOK && !u.saysNo():
		r.doubtErrorBesideSuccess(row, u)
	case !u.hasOutcome && u.outcome == evInfo:
		r.doubtResultOfPending(row, u)
	}
}

// doubtOutrankedOutcome is for a row whose type and status both give an outcome. The type of an event outranks its status,
// and the status of a response outranks its type. It warns if the other one says less of the call: that its outcome is
// unknown, or that a success has failed.
func (r *tableReader) doubtOutrankedOutcome(row *tableRow, u *rule) {
	word, outcome := u.kind.status, u.outcomeOfStatus
	if row.answer != nil {
		direction, _ := r.get(row.answer, "direction") // an error was reported when the rows were paired
		if direction.text == u.kind.status {
			return
		}
		word = direction.text
		outcome = r.m.outcomeWord(word, "end")
	}
	// For a read, it makes no difference whether it failed or timed out.
	hidesTimeout := outcome == "info" && (u.outcome == evOK || u.outcome == evFail && u.operation.kind != opname.Read)
	hidesFailure := outcome == "fail" && u.outcome == evOK && !u.saysNo()
	if hidesTimeout || hidesFailure {
		r.warnOnce("two outcomes", r.rep.warnEitherWay, "the type and the status of the call on line %d disagree: it counts as "+
			"%s, but %s means %s; if the status decides, list under end= every type that ends a call, and otherwise drop outcome=",
			row.line, u.outcome.outcome(), orNone(word), outcome)
	}
}

// IsError reports whether a cell in a column of errors tells of one. Logs fill that column with -, none or 0 otherwise.
func IsError(v history.Value) bool {
	return !history.SaysNoError(v) && v != history.String("-") && v != history.Int(0)
}

// doubtErrorBesideSuccess warns of a row that counts as a success, although it has an error which neither the mapping nor
// its output explains. A status is often set before the reply has arrived.
func (r *tableReader) doubtErrorBesideSuccess(row *tableRow, u *rule) {
	if u.kind.errorSaysMissing && r.showsMiss(row, u) {
		return
	}
	for _, errorColumn := range r.m.columns["error"] {
		message, _ := r.combine(row, "error", []column{errorColumn}) // a bad cell is reported with the message
		switch {
		case !IsError(message.v), message.text == u.kind.status, r.m.word(message.text, "ok") != "" && u.hasOutcome:
		case u.hasOutcome:
			r.warnOnce("error beside a success", r.rep.warnEitherWay, "line %d counts as ok, but it has an error; put %s+ "+
				"before the columns of outcome=, and add the error to info= if the call may not have taken effect, or to "+
				"missing= if the key was absent. If the error does not matter, drop that column from error=",
				row.line, errorColumn.text)
		default:
			r.warnOfErrorWithoutOutcome(row.line)
		}
	}
}

// warnOfErrorWithoutOutcome warns that a row counts as ok although it has an error.
func (r *tableReader) warnOfErrorWithoutOutcome(line int32) {
	advice := "map outcome="
	if r.m.columnsFor("outcome", "") != nil {
		advice = "write " + r.m.assignment("outcome") + "+" + r.m.joined("error") + ", and add the error to info="
	}
	r.warnOnce("error", r.rep.warnEitherWay, "line %d has an error but no outcome, so it counts as ok; if it may not "+
		"have taken effect, %s", line, advice)
}

// showsMiss reports whether the output of a row says that the key was absent or unchanged.
func (r *tableReader) showsMiss(row *tableRow, u *rule) bool {
	out, _ := r.resultCell(row, u) // a bad cell is reported when the output is read
	out = u.result(out)
	if u.returnsValue() {
		return out.v == history.Null
	}
	// An event that ends a read need not name its operation.
	return saysUnchanged(out) || u.f == "" && out.v == history.Null
}

// saysUnchanged reports whether a result is a refusal, or a command tag such as DELETE 0.
func saysUnchanged(out cell) bool {
	tag, isTag := parseCommandTag(out.v)
	return isRefusal(out.v) || isTag && tag.rows == 0
}

// doubtResultOfPending warns of a row that has a result, although it lacks both a status and a return time. Such a row is
// pending, so that nothing checks its result.
func (r *tableReader) doubtResultOfPending(row *tableRow, u *rule) {
	// A bad cell has text, and so counts as filled.
	out, _ := r.get(row, "out")
	found, _ := r.get(row, "found")
	message, _ := r.get(row, "error")
	returned, _ := r.get(row, r.timeName())
	out = u.ownCell(out)
	if r.onlyReads(u.f) && saysNothing(out) && found.text != "" {
		out = found
	}
	// A program that prints a struct has zero values for the fields that it did not set. They are not a result if the row
	// shows that no answer came: it has an error or a placeholder for the time, or is a request without a response.
	saysNoAnswerCame := returned.text != "" || IsError(message.v) || row.isUnanswered()
	isUnsetField := (isZero(out.v) || out.v == history.False) && saysNoAnswerCame
	isEmpty := func(c column) bool {
		part, _ := row.find(c)
		return part.text == ""
	}
	switch word := history.WordOf(out.v); {
	case word == history.WordBlank, word == history.WordNull, out.v == history.String("-"), isUnsetField:
	case word == history.WordError, word == history.WordTimeout:
	case out.isSteps() && !hasReadValue(out.v) && r.repeatsInput(row, out):
	case !out.isSteps() && u.inputIsInOut && !out.isOfResponse && algo.All(u.resultColumns, isEmpty):
	default:
		r.warnOnce("result of a pending row", r.rep.warnMayHide, "line %d has no return time, so it counts as pending, and "+
			"its result %s is not checked; log that time, or leave the result empty if the call got no answer",
			row.line, orNone(out.v.Text()))
	}
}

// repeatsInput reports whether a cell has the same value as the row's cell for in=.
func (r *tableReader) repeatsInput(row *tableRow, c cell) bool {
	in, _ := r.get(row, "in") // a bad cell is reported when the call is read
	return c.v == in.v
}

// hasReadValue reports whether some step of a transaction, such as ["r","x",1], says what it has found.
func hasReadValue(transaction history.Value) bool {
	steps, _ := transaction.Elems()
	return slices.ContainsFunc(steps, func(step history.Value) bool {
		parts, _ := step.Elems()
		name := fName(parts[0])
		isRead := opname.KindOf(name).Finds() || isScan(name) || firstWord(name) == "select"
		return isRead && len(parts) > 2 && parts[len(parts)-1] != history.Null
	})
}

// saysNothing reports whether a cell has no value: it is blank, a word for nothing, or the zero value that Go returns
// beside an error.
func saysNothing(c cell) bool {
	word := history.WordOf(c.v)
	return word == history.WordBlank || word == history.WordNull || word == history.WordEmpty || isZero(c.v) ||
		c.v == history.String("-")
}

// onlySaysMissing reports whether a result says no more than that nothing was found, as {"error":"not found"} does.
func onlySaysMissing(v history.Value) bool {
	members, isObject := v.Members()
	if !isObject {
		return saysNothing(cell{v: v}) || isRefusal(v)
	}
	// An object of zeros may be a stored value, so some member must say that it is a miss.
	namesMiss := func(m history.Member) bool {
		return m.Value.Kind() == history.KindObject || history.WordOf(m.Value) == history.WordNotFound
	}
	return slices.ContainsFunc(members, namesMiss) &&
		algo.All(members, func(m history.Member) bool { return onlySaysMissing(m.Value) })
}

// doubtValueOfMiss warns if a read that is said to have found nothing has a value all the same.
func (r *tableReader) doubtValueOfMiss(out cell) {
	if !onlySaysMissing(out.v) {
		r.warnOnce("value of a miss", r.rep.warnEitherWay, "the read on line %d is taken to have found nothing, but it has "+
			"the value %s; correct that row, or add that text to nil= if it only says that nothing was found",
			out.line, orNone(out.v.Text()))
	}
}

// doubtResultOfRefusal warns if the status of a row is an answer, and the cell of its output gives another. Only one of
// the two can be checked.
func (r *tableReader) doubtResultOfRefusal(u *rule, out cell) {
	saysNo := saysUnchanged(out) || r.m.meaningOf(out.text) != ""
	saysYes := history.ResultOf(out.v) == history.ResultSucceeded
	agrees := out.text == u.kind.status || u.saysNo() && saysNo || !u.saysNo() && saysYes
	// A cell that takes the place of the status is checked, even if it is 0.
	if u.replaces(out) && saysNothing(out) || agrees {
		return
	}
	r.warnOnce("two answers", r.rep.warnEitherWay, "the %s on line %d has the result %s beside a status that means %q, "+
		"and only one of them is checked; correct that row, or map the column only for the operations whose result it "+
		"holds, as in out.get=", u.f, out.line, orNone(out.v.Text()), u.meaning)
}

// doubtEcho warns if a cell that is taken for a value, such as an echo of the input, could also be a refusal.
func (r *tableReader) doubtEcho(result history.Value, line int32) {
	if isRefusal(result) {
		r.warnOnce("echo", r.rep.warnEitherWay, "the %s on line %d is taken for a value, but it may be a "+
			"refusal; log results in a column of their own", result.Text(), line)
	}
}

// doubtEchoedAmounts is for a table in which a call and its end have a row each, and one column for their values. It warns
// if every increment that has an amount ends with that amount, which may then be an echo and not the new count.
func (r *tableReader) doubtEchoedAmounts(h *history.Raw) {
	hasTwoRows := r.x == nil || r.m.columns["pair"] != nil
	if !hasTwoRows || r.m.joined("in") != r.m.joined("out") {
		return
	}
	echoes := 0
	for i := range h.Len() {
		if h.Out(i).Kind() != history.KindInt || h.In(i).Kind() != history.KindInt {
			continue
		}
		if _, isIncrement := amountNames[strings.TrimSuffix(r.operationNamed(h.F(i)).squeezed, "by")]; !isIncrement {
			continue
		}
		if h.Out(i) != h.In(i) {
			return
		}
		echoes++
	}
	if echoes > 0 {
		r.rep.warnMayAccuse("each increment ends with its own amount, which is taken for the new count; if it is only " +
			"repeated, map the results of the other operations alone, as in out.get= in place of out=")
	}
}
