package table

// A rule says how to read all the rows of a table that have the same operation and the same status. It gives their
// outcome, and says where their inputs and outputs come from. It is made from the mapping, the shapes that the
// operation declares, and the table of words in package history. It never depends on another row, or on a verdict.
//
// Rules keep two laws. A row that breaks one is still read, but with a warning that puts the verdict in doubt
// (doubts.go).
//
//   - No result is dropped. A cell that the rule does not use must be blank, and if the status takes the place of the
//     cell of the output, that cell must not say more.
//   - No value is invented. A status supplies only a yes, a no, or the null of a miss. A cell that the mapping names
//     for both the input and the output is the input if the operation returns no value, and the output if it takes
//     none. Otherwise the mapping must say which.

import (
	"cmp"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/internal/algo"
	"pinyon/internal/opname"
)

// rowKind is all that the rule of a row depends on.
type rowKind struct {
	// name is the operation as the file has it, and f as it is checked: a put with a condition is a cas.
	name, f string
	// status and eventType are the texts of the cells for outcome= and type=.
	status, eventType string
	statusIsNull      bool
	lacksReturn       bool // see tableRow
	errorSaysMissing  bool // the cell for error= says only that the key was absent, as NoSuchKey does
}

// rule says how to read one kind of row.
type rule struct {
	kind      rowKind
	f         string
	operation *ingest.Resolved // of f

	outcome ingest.Kind // ingest.EvOK, ingest.EvFail or ingest.EvInfo
	// hasOutcome says that a word of the row gives the outcome, and isUnmapped that the row has a status which does not.
	hasOutcome, isUnmapped bool
	// outcomeOfStatus is "ok", "fail", "info" or "", even if the type of an event outranks it.
	outcomeOfStatus string
	// meaning is the name under which the status is an answer of the store: accepted, refused or missing. It is "" for
	// a status that gives only the outcome.
	meaning string
	// isOwn says that the mapping lists the status for this operation alone, as in refused.trylock=0.
	isOwn bool
	// acknowledgment is the status, if it is listed for all operations and says only that the call was answered.
	acknowledgment string

	// isShared says that the mapping names one cell for the input and the output.
	isShared bool
	// skipsInput and skipsOutput say that the cell for in= or out= holds something else in these rows.
	skipsInput, skipsOutput bool
	// inputIsInOut says that some columns for out= hold the input. resultColumns are then the others.
	inputIsInOut  bool
	resultColumns []column
	// sharesInputUnasked says that the operation has both an input and a result, and that the mapping does not say for this
	// operation that the input is in a column of the result.
	sharesInputUnasked bool
	// inputMayBeResult says that a filled input outranks the status, as it may be a command tag such as DELETE 0.
	inputMayBeResult bool
	source           outputSource
	answer           history.Value // the output that the status supplies

	// doubt, if not nil, warns of a row if the rule may misread it. It gets the row's cell for out=.
	doubt func(out cell)
}

// outputSource says where the output of a row comes from.
type outputSource uint8

const (
	fromCell outputSource = iota
	fromStatus
	fromCellOrStatus // from the status if the cell is blank
)

// maxRules limits the rules that a reader remembers, since a status may be a message that never repeats.
const maxRules = 1 << 12

// ruleOf returns the rule of a row whose operation is checked as f.
func (r *tableReader) ruleOf(row *tableRow, f string) *rule {
	// The errors of these cells are reported when the row is read.
	status, _ := r.get(row, "outcome")
	eventType, _ := r.get(row, "type")
	message, _ := r.get(row, "error")
	return r.ruleFor(rowKind{
		name: row.name, f: f, status: status.text, eventType: eventType.text, statusIsNull: status.v == history.Null,
		lacksReturn: row.lacksReturn, errorSaysMissing: history.WordOfText(message.text) == history.WordNotFound,
	})
}

// ruleFor returns the rule of a kind of row, and makes it only once.
func (r *tableReader) ruleFor(kind rowKind) *rule {
	if known := r.rules[kind]; known != nil {
		return known
	}
	for _, text := range [...]*string{&kind.name, &kind.f, &kind.status, &kind.eventType} {
		*text = strings.Clone(*text) // or its row would stay alive
	}
	made := r.makeRule(kind)
	if len(r.rules) < maxRules {
		r.rules[kind] = made
	}
	return made
}

// makeRule works out the rule of a kind of row. Words for the row's own operation outrank those for all operations,
// and these outrank the default words.
func (r *tableReader) makeRule(kind rowKind) *rule {
	u := &rule{kind: kind, f: kind.f, operation: r.operationNamed(kind.f)}
	own := r.m.ownMeaning(kind)
	u.isOwn = own != ""
	var status, outcome string
	switch {
	case own == "fail", own == "info":
		outcome = own
	case u.isOwn:
		outcome = "ok"
	case kind.status != "" || r.m.columnsFor("outcome", ingest.OpName(kind.name)) != nil:
		status, outcome = r.m.listedStatus(kind)
	}
	u.outcomeOfStatus = outcome
	if outcome == "ok" {
		u.acknowledgment = status
	}
	if byType := r.m.outcomeOfType(kind.eventType); byType == "ok" || byType == "fail" || byType == "info" {
		outcome = byType
		if byType == "ok" && r.m.columns["outcome"] == nil {
			u.acknowledgment = kind.eventType
		}
	}
	u.hasOutcome = outcome != ""
	u.isUnmapped = !u.hasOutcome && status != "" && !kind.statusIsNull
	u.outcome = ingest.Kinds[cmp.Or(outcome, "ok")]
	if !u.hasOutcome && kind.lacksReturn {
		u.outcome = ingest.EvInfo
	}

	r.divideSharedCell(u)
	name := ingest.OpName(kind.name)
	takesInput := !u.skipsInput && !r.takesNoInput(u.operation) && !ingest.IsScan(u.f) && firstWord(u.f) != "select"
	out := r.m.columnsFor("out", name)
	u.resultColumns = algo.Filter(out, func(c column) bool { return !slices.Contains(r.m.Columns("in", name), c.text) })
	u.inputIsInOut = takesInput && len(u.resultColumns) < len(out)
	hasOneRow := r.x != nil && r.txns == nil && r.m.columns["pair"] == nil
	// Without a model, a name such as poll does not tell whether the operation takes an input.
	isUnknown := !u.operation.HasInput && !u.operation.HasOutput &&
		(u.operation.Kind == opname.Other || u.operation.Kind == opname.Take)
	hasTwoValues := hasTwoValues(u.operation) || isUnknown && !u.isShared
	// The name of an increment says what its cell is, or else divideSharedCell has asked.
	sharesInput := !u.skipsInput && len(u.resultColumns) < len(out)
	u.sharesInputUnasked = hasOneRow && sharesInput && r.m.ownNames[name]["in"] == "" &&
		!isIncrement(u.operation) && hasTwoValues
	switch {
	case r.m.meaningOf(status) != "":
		r.takeAnswer(u, status)
	case r.m.meaningOf(kind.eventType) != "":
		r.takeAnswer(u, kind.eventType)
	case kind.errorSaysMissing && r.onlyReads(u.f):
		r.takeAnswer(u, notFoundStatus)
	case own == "accepted", own == "refused", own == "missing":
		r.takeOwnAnswer(u, own)
	}
	return u
}

// divideSharedCell gives a cell that the mapping names for both the input and the output to one of them. The value
// that a write stores is then no result, even if it looks like a refusal, as 0 and false do.
func (r *tableReader) divideSharedCell(u *rule) {
	name := ingest.OpName(u.kind.name)
	hasPrefix := r.m.columns["prefix"] != nil && (u.f == "list" || u.f == "scan") // which is then its input
	// The steps of a transaction hold both what was asked and what was found.
	if !r.sharesCell(name) || hasPrefix || u.operation.Kind == opname.Transaction {
		return
	}
	if r.x == nil { // a call and its completion have a row each, but old logs repeat the answer in the call
		u.skipsInput = u.operation.Kind.Finds()
		return
	}
	u.isShared = true
	own := r.m.ownNames[name]
	switch {
	case (own["in"] == "") != (own["out"] == ""):
		u.skipsInput = own["in"] == ""
		u.skipsOutput = own["out"] == ""
	case u.f == "scan": // its range is an object, and its rows are a list
	case r.takesNoInput(u.operation):
		u.skipsInput = true
	default:
		u.skipsOutput = true
		if names, isOptional := amountNames[u.f]; isOptional && r.txns == nil {
			u.doubt = func(shared cell) {
				if u.outcome == ingest.EvOK && !shared.isOfResponse && history.WordOf(shared.v) != history.WordBlank {
					r.warnOnce("amount "+name, r.rep.WarnEitherWay, "the value of the %[1]s on line %[2]d is read as its "+
						"amount, but it may be the new count; add op.%[1]s=%[3]s to the mapping if it is the amount, or "+
						"op.%[1]s=%[4]s if it is the new count", name, shared.line, names.amount, names.newCount)
				}
			}
		}
	}
}

// sharesCell reports whether the mapping names one cell for the input and the output of the operation with this name.
// Events and statements have their own rules for an echo, so they share a cell only if all operations do.
func (r *tableReader) sharesCell(name string) bool {
	switch {
	case r.m.columns["statement"] != nil:
		return false
	case r.x == nil, r.txns != nil:
		return r.m.oneColumn()
	}
	in, out := r.m.columnsFor("in", name), r.m.columnsFor("out", name)
	return len(in) == 1 && len(out) == 1 && in[0].text == out[0].text
}

// takeAnswer completes a rule whose status is an answer for any operation: 404 says that a read found nothing, and 412
// that a condition was false. Such rows are checked even if the status is mapped to fail, or a lost object would pass.
func (r *tableReader) takeAnswer(u *rule, status string) {
	u.meaning = r.m.meaningOf(status)
	u.isOwn = false
	u.acknowledgment = ""
	isMiss := u.meaning == "missing"
	isDeclared := r.m.answerWord(status) != ""
	reads := r.onlyReads(u.f)
	deletes := u.operation.Kind == opname.Delete || u.operation.Name == "unlink"
	isConditional := u.operation.Kind.IsConditional() || u.f == "update-if" || u.f == "delete-if"
	// A conflict may only mean that the store was busy. It then says nothing about the value, so it is an answer only
	// if it is mapped to ok.
	mayBeTransient := history.WordOfText(status) == history.WordConflict
	answer := CellValue(status)
	if isDeclared {
		answer = r.declaredAnswer(u.f, status)
	}
	switch {
	case u.outcome == ingest.EvInfo:
		if isMiss && reads {
			u.doubt = func(out cell) {
				r.warnOnce("not found", r.rep.WarnMayHide, "the read on line %d found nothing, but its status is mapped to "+
					"info, so a lost value would pass; map the status with ok= to check it", out.line)
			}
		}
	case isMiss && reads:
		u.supply(fromStatus, history.Null)
	case isMiss && deletes:
		u.supply(fromStatus, answer)
	case !isMiss && isConditional && (u.outcome == ingest.EvOK || !mayBeTransient):
		if r.txns == nil { // for a statement, effectOf interprets the status itself
			answer = history.False
		}
		u.supply(fromStatus, answer)
	case reads && isDeclared:
		u.outcome = ingest.EvFail // a refused read has no result
	case u.outcome == ingest.EvFail && u.operation.HasOutput && !mayBeTransient:
		u.doubt = func(out cell) {
			r.warnOnce("answer", r.rep.WarnMayHide, "the %s on line %d is mapped to fail, so its status %s is not "+
				"checked; if that is the store's answer about the object, map it with ok=", u.f, out.line, ingest.OrNone(status))
		}
	case u.outcome == ingest.EvFail:
	case reads:
		u.doubt = func(out cell) {
			if saysNothing(out) || isRefusal(out.v) {
				r.warnOnce("refusal as ok", r.rep.WarnEitherWay, "the read on line %d is checked as an answered one, but "+
					"its status %s says that it was refused; map that status with fail=", out.line,
					ingest.OrNone(status))
			}
		}
	// A model takes the status as a refusal, or rejects it if the operation cannot be refused.
	case isConditional, u.operation.Kind.ReturnsNoValue(), r.txns != nil:
		u.supply(fromStatus, answer)
	default:
		u.supply(fromCellOrStatus, answer)
	}
}

// takeOwnAnswer completes a rule whose status the mapping lists for one operation, as accepted, refused or missing.
func (r *tableReader) takeOwnAnswer(u *rule, meaning string) {
	u.meaning = meaning
	// The words were given for the operation of the file, before a condition made another of it.
	written := ingest.OpName(u.kind.name)
	name := r.operationNamed(cmp.Or(r.m.ops[written], written)).Name
	switch {
	case r.opts.Model == "namespace" && (meaning != "accepted" || name != "lookup"):
		u.source = fromStatus
		u.answer = namespaceAnswer(name, meaning)
	case meaning == "accepted" && returnsOldValue(name):
	case meaning == "accepted" && u.returnsValue():
		u.doubt = func(out cell) {
			if ingest.OrNull(u.ownCell(out).v) == history.Null && !out.isFinal {
				r.warnOnce("accepted read", r.rep.WarnEitherWay, "the read on line %d has no value, although its status is "+
					"mapped with accepted.%s=; log the value, or if an empty cell means that it found nothing, use ok.%[2]s= "+
					"and nil= instead", out.line, written)
			}
		}
	case meaning == "accepted":
		u.source = fromCellOrStatus
		u.answer = history.True
		u.inputMayBeResult = u.skipsOutput && r.txns != nil
		if name == "delete" || r.txns != nil {
			u.answer = history.Int(1) // true would not say that the key existed
		}
	case meaning == "missing" && r.onlyReads(u.f):
		u.source = fromStatus
		u.answer = history.Null
	case meaning == "missing" && r.opts.Model == "kv" && name != "delete":
		// Whatever the operation would have done, it changed nothing and found the key absent.
		u.f = "get"
		u.operation = r.operationNamed(u.f)
		u.skipsInput = true
		u.source = fromStatus
		u.answer = history.Null
		u.doubt = nil
	default:
		u.source = fromStatus
		u.answer = history.False
	}
}

// namespaceAnswer returns the output with which an operation of the model namespace is accepted, refused or missing.
func namespaceAnswer(name, meaning string) history.Value {
	switch {
	case meaning == "accepted":
		return history.Absent
	case meaning == "missing":
		return history.String("ENOENT")
	case name == "unlink":
		return history.String("ENOTEMPTY")
	}
	return history.String("EEXIST")
}

// supply makes the rows of the rule answered ones, whose status gives the output.
func (u *rule) supply(source outputSource, answer history.Value) {
	u.outcome = ingest.EvOK
	u.source = source
	u.answer = answer
}

// saysNo reports whether the status says that a condition was false or that the key was absent.
func (u *rule) saysNo() bool { return u.meaning == "refused" || u.meaning == "missing" }

// returnsValue reports whether the output is a value of the object. A yes or no would be taken for such a value.
func (u *rule) returnsValue() bool {
	return u.operation.Kind.Finds() || returnsOldValue(u.operation.Name) || firstWord(u.f) == "select"
}

// ownCell returns the cell for out= if it is about the output, and otherwise an empty one.
func (u *rule) ownCell(out cell) cell {
	isRange := u.isShared && u.f == "scan" && out.v.Kind() != history.KindArray
	if (u.skipsOutput || isRange) && !out.isFinal && !out.isOfResponse {
		return cell{line: out.line, isFinal: u.inputMayBeResult && ingest.OrNull(out.v) != history.Null}
	}
	return out
}

// replaces reports whether the status gives the output, in place of this result of ownCell.
func (u *rule) replaces(out cell) bool {
	// For a status that says yes, an empty text may be the value that came with it.
	isBlank := ingest.OrNull(out.v) == history.Null || out.v == history.String("") && u.saysNo()
	return !out.isFinal && (u.source == fromStatus || u.source == fromCellOrStatus && isBlank)
}

// result returns the output of a row with this cell for out=. Unlike tableReader.output, it warns of nothing.
func (u *rule) result(out cell) cell {
	out = u.ownCell(out)
	if u.replaces(out) {
		return out.holding(u.answer)
	}
	return out
}
