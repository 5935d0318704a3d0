package table

// This file enforces the laws of rule.go. It compares the cells of a row with the row's rule, and warns if some cell says
// more than the operation that the rule makes of the row, or may mean something else.

import (
	"cmp"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/internal/algo"
	"pinyon/internal/logtext"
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
	r.doubtOmittedCells(row, u)
	r.doubtOutrankedOutcome(row, u)
	r.doubtDefaultFailure(row, u)
	r.doubtSharedInput(row, u)
	if row.isUnanswered() && u.outcome != ingest.EvInfo { // its cells may be mere placeholders
		warn := r.rep.WarnEitherWay
		if u.outcome == ingest.EvFail { // to take a pending call for a failed one can only make the check stricter
			warn = r.rep.WarnMayAccuse
		}
		r.warnOnce("no response, "+u.outcome.Outcome().String(), warn, unansweredAdvice, row.line, u.outcome.Outcome())
	}
	r.doubtUnusedCells(row, u)
}

// doubtUnusedCells warns of an error in a row that counts as a success, and of a result in a row that counts as pending
// only because it has no return time.
func (r *tableReader) doubtUnusedCells(row *tableRow, u *rule) {
	switch {
	case u.outcome == ingest.EvOK && !u.saysNo() && !(u.kind.errorSaysMissing && r.showsMiss(row, u)):
		for _, errorColumn := range r.m.columns["error"] {
			message, _ := r.combine(row, "error", []column{errorColumn}) // a bad cell is reported with the message
			if !r.m.listsWord("ok", message.text) {
				r.doubtUnused(row, u, "error", message, "put "+errorColumn.text+" first in outcome=, and add the error to info= "+
					"if the call may not have taken effect, or to missing= if the key was absent")
			}
		}
	case !u.hasOutcome && u.outcome == ingest.EvInfo:
		const remedy = "log its return time, or map a status that says that it timed out"
		out, _ := r.get(row, "out") // a bad cell has text, and so counts as filled
		if out = u.ownCell(out); !r.isInput(row, u, out) {
			r.doubtUnused(row, u, "result", out, remedy)
		}
		found, _ := r.get(row, "found")
		r.doubtUnused(row, u, "result", found, remedy)
	}
}

// isInput reports whether the cell for out= has only the input of its row.
func (r *tableReader) isInput(row *tableRow, u *rule, out cell) bool {
	if out.isSteps() {
		return !hasReadValue(out.v) && r.repeatsInput(row, out)
	}
	return u.inputIsInOut && !out.isOfResponse && algo.All(u.resultColumns, func(c column) bool {
		part, _ := row.find(c)
		return part.text == ""
	})
}

// isBlank reports whether a cell is empty, null or a dash, or has a text that the mapping lists under blank=.
func (r *tableReader) isBlank(c cell) bool {
	return history.WordOf(c.v) == history.WordBlank || c.text == "-" || r.m.listsWord("blank", c.text)
}

// doubtUnused warns of a cell that the rule of its row does not use, unless it is blank or serves as the status. what says
// what the cell holds.
func (r *tableReader) doubtUnused(row *tableRow, u *rule, what string, c cell, remedy string) {
	if r.isBlank(c) || c.text == u.kind.status || r.warned["unused "+what] {
		return
	}
	counted := "ok"
	if u.outcome == ingest.EvInfo {
		counted = "pending"
	}
	r.warnOnce("unused "+what, r.rep.WarnEitherWay, "line %d counts as %s, so nothing checks its %s %s; %s. If that text "+
		"only fills the cell, add it to blank=", row.line, counted, what, ingest.OrNone(c.text), remedy)
}

// doubtDefaultFailure warns of a call that counts as having had no effect only by a default word, such as ERROR. Clients
// log a timeout as an error too, and the call may then have taken effect.
func (r *tableReader) doubtDefaultFailure(row *tableRow, u *rule) {
	if u.outcome != ingest.EvFail || u.isOwn || u.meaning != "" || u.operation.Kind == opname.Read || r.m.isOfFormat {
		return
	}
	word, isType := u.kind.status, false
	if r.m.outcomeOfType(u.kind.eventType) == "fail" {
		word, isType = u.kind.eventType, true
	} else if row.answer != nil {
		direction, _ := r.get(row.answer, "direction") // an error was reported when the rows were paired
		isType = direction.text == word
	}
	message, _ := r.get(row, "error")
	hasError := IsError(message.v) && message.text != word || r.omissions.hasError
	// Jepsen's type fail, and Pinyon's outcome fail, are defined to mean that. So is the plain no of a compare-and-set.
	isDefined := strings.EqualFold(word, "fail") && (isType || !hasError) ||
		u.operation.Kind.IsConditional() && history.WordOfText(word) == history.WordNo && !hasError
	if isDefined || r.m.listsWord("fail", word) || r.m.listsWord("fail", anyOtherStatus) {
		return
	}
	r.warnOnce("failure "+word, r.rep.WarnMayAccuse, "the call on line %d ended with %s, which counts as certainly failed; add "+
		"fail=%[2]s if such a call has no effect, or else info=%[2]s", row.line, logtext.Escape(word))
}

// doubtSharedInput warns of a row whose input comes from a column that also holds its result, unless the mapping says so
// for that operation.
func (r *tableReader) doubtSharedInput(row *tableRow, u *rule) {
	if !u.sharesInputUnasked || u.outcome != ingest.EvOK {
		return
	}
	if in, _ := r.get(row, "in"); !r.isBlank(in) { // an error is reported when the call is read
		name := logtext.Escape(ingest.OpName(u.kind.name))
		warn := r.rep.WarnMayHide // a result that is taken for the input too can only excuse itself
		if u.isShared {
			warn = r.rep.WarnEitherWay
		}
		r.warnOnce("shared "+name, warn, "the %s on line %d takes its input from a column that also holds its "+
			"result; if it is the input, add in.%[1]s=%[3]s, and otherwise map only the inputs of the other operations, with "+
			"in.OP= in place of in=", name, row.line, r.m.joined("in"))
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
		outcome = r.m.typeWord(word, "end")
	}
	// For a read, it makes no difference whether it failed or timed out.
	hidesTimeout := outcome == "info" && (u.outcome == ingest.EvOK ||
		u.outcome == ingest.EvFail && u.operation.Kind != opname.Read)
	hidesFailure := outcome == "fail" && u.outcome == ingest.EvOK && !u.saysNo()
	if hidesTimeout || hidesFailure {
		r.warnOnce("two outcomes", r.rep.WarnEitherWay, "the type and the status of the call on line %d disagree: it counts as "+
			"%s, but %s means %s; if the status decides, list under end= every type that ends a call, and otherwise drop outcome=",
			row.line, u.outcome.Outcome(), ingest.OrNone(word), outcome)
	}
}

// IsError reports whether a cell in a column of errors tells of one. Logs fill that column with -, none or 0 otherwise.
func IsError(v history.Value) bool {
	return !history.SaysNoError(v) && v != history.String("-") && v != history.Int(0)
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
		name := ingest.FName(parts[0])
		isRead := opname.KindOf(name).Finds() || ingest.IsScan(name) || firstWord(name) == "select"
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
		r.warnOnce("value of a miss", r.rep.WarnEitherWay, "the read on line %d is taken to have found nothing, but it has "+
			"the value %s; correct that row, or add that text to nil= if it only says that nothing was found",
			out.line, ingest.OrNone(out.v.Text()))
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
	r.warnOnce("two answers", r.rep.WarnEitherWay, "the %s on line %d has the result %s beside a status that means %q, "+
		"and only one of them is checked; correct that row, or map the column only for the operations whose result it "+
		"holds, as in out.get=", u.f, out.line, ingest.OrNone(out.v.Text()), u.meaning)
}

// doubtEcho warns if a cell that is taken for a value, such as an echo of the input, could also be a refusal.
func (r *tableReader) doubtEcho(result history.Value, line int32) {
	if isRefusal(result) {
		r.warnOnce("echo", r.rep.WarnEitherWay, "the %s on line %d is taken for a value, but it may be a "+
			"refusal; log results in a column of their own", result.Text(), line)
	}
}

// doubtRepeatedInputs is for a table in which a call and its end have a row each, and one column for their values. It warns
// of a result that equals its input, which it may only repeat, unless the mapping names the results of that operation.
func (r *tableReader) doubtRepeatedInputs(h *history.Raw) {
	hasTwoRows := r.x == nil || r.m.columns["pair"] != nil
	if !hasTwoRows || r.txns != nil || r.m.joined("in") != r.m.joined("out") {
		return
	}
	isStated := map[string]bool{} // by the name that an operation has after op.NAME=
	for recorded, own := range r.m.ownNames {
		isStated[cmp.Or(r.m.ops[recorded], recorded)] = own["out"] != ""
	}
	for i := range h.Len() {
		if ingest.OrNull(h.Out(i)) == history.Null || h.Out(i) != h.In(i) || isStated[h.F(i)] {
			continue
		}
		if operation := r.operationNamed(h.F(i)); isIncrement(operation) || hasTwoValues(operation) {
			r.rep.WarnMayAccuse("the %s on line %d ends with its own input, which is taken for its result; if it is one, add "+
				"out.%[1]s=%[3]s, and otherwise map only the results of the other operations, with out.OP= in place of out=",
				logtext.Escape(h.F(i)), h.Origins[i].Line, r.m.joined("out"))
			return
		}
	}
}
