package propose

// This file works out how each row ended, from all its cells of statuses together.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/logtext"
)

// askingVerbs are those to which a store answers yes or no.
const askingVerbs = "put-if-absent cas compare-and-delete replace exists contains acquire acquire-read renew write " +
	"create lookup unlink rename"

// readStatuses sets the meaning of each row.
func (t *table) readStatuses() error {
	for _, op := range t.operations {
		if op.is("skip") {
			continue
		}
		t.findStatusColumns(op)
		signals := map[*row]signal{}
		for _, r := range op.rows {
			signals[r] = t.signalOfRow(r)
		}
		if t.unexplained != nil {
			return t.unexplained
		}
		shows := func(wanted ...signal) bool {
			return slices.ContainsFunc(op.rows, func(r *row) bool { return slices.Contains(wanted, signals[r]) })
		}
		if op.is("mkdirs") { // it also succeeds if the directory exists
			if len(texts(op.rows, op.column("in"))) < len(op.rows) {
				remark(&t.out.MayExcuse, "%s is taken to fail if the directory exists", op.name)
			}
			op.verb = "create"
		}
		if t.family == keyValues {
			t.settleVerb(op, shows)
		}
		for _, r := range op.rows {
			r.meaning = t.meaningOf(r, signals[r], shows)
		}
	}
	return nil
}

// findStatusColumns gives the role outcome to the columns that say how the rows of an operation ended.
func (t *table) findStatusColumns(op *operation) {
	var columns []string
	for _, column := range t.free(op) {
		role := statusRoleOf(column)
		signalsAnything := func(r *row) bool { return t.signalIn(r, column) != silent }
		isAsked := under(column, requestWords+" "+conditionWords) && strings.Contains(column, ".") && !isResult(column)
		// A number that is neither a code nor a yes or no is data, such as a length or an id.
		// Such a column numbers the rows, or says the same in each.
		if count := len(texts(t.rows, column)); isFull(t.rows, column) && len(t.rows) > 2 &&
			(role == answerRole && count == len(t.rows) || role == remarkRole && count == 1) {
			continue
		}
		if op.is("size") && role == replyRole && slices.ContainsFunc(texts(op.rows, column), isYesOrNo) {
			continue
		}
		if op.is("size") && slices.ContainsFunc(texts(op.rows, column), isNumber) && role != codeRole &&
			role != errorRole &&
			role != flagRole {
			continue
		}
		isData := (role == replyRole || role == answerRole) && !t.isSyscall(column) && t.family != transactions &&
			!slices.ContainsFunc(op.rows, func(r *row) bool { return looksLikeError(r.text(column)) }) &&
			(op.is("enqueue push-front push-back append send") || role == answerRole && op.is("poll dequeue list")) &&
			all(texts(op.rows, column), isNumber) && !slices.Contains(texts(op.rows, column), "200")
		if role != noStatus && !isAsked && !isData && !strings.Contains(column, ".*") &&
			slices.ContainsFunc(op.rows, signalsAnything) {
			columns = append(columns, column)
		}
	}
	out := op.column("out")
	if out != "" && slices.ContainsFunc(op.rows, func(r *row) bool { return t.signalIn(r, out) != silent }) {
		columns = append(columns, out)
	}
	op.set("outcome", columns...)
}

// isSyscall reports whether a column holds what a system call returned, which is negative after an error.
func (t *table) isSyscall(column string) bool {
	return named(column, "ret retval") && find(t.sample.Columns, "errno", nil) != ""
}

// signalIn returns what one cell of a row signals.
func (t *table) signalIn(r *row, column string) signal {
	text := r.text(column)
	role := statusRoleOf(column)
	switch {
	case !r.has(column), !slices.Contains(r.leaves, column) && column != r.op.column("out"):
		return silent
	case column == r.op.column("out") && r.op.is("acquire") && text == "0":
		return no
	case column == r.op.column("out") && strings.EqualFold(text, "false") && !t.written[text]:
		return no // some clients say so if they find nothing
	case column == r.op.column("out"):
		word := guessWord(text)
		isWord := word == history.WordNotFound || word == history.WordEmpty || word == history.WordNo && text != "0" &&
			r.op.is("acquire")
		isCode := isNumber(text) && len(text) == 3 && text[0] >= '4' && role == replyRole && len(t.written) > 0 &&
			t.family == keyValues && !t.has(countingVerbs) && !t.writesNumbers()
		if t.written[r.value(column)] || isNumber(text) && !isCode || history.KindString != r.cells[column].Kind() &&
			!isCode && !isWord || !isWord && !isCode && (role != replyRole || !looksLikeError(text)) {
			return silent
		}
		role = replyRole
	case role == replyRole && r.value(column) == r.in("key") && !isNumber(text):
		return silent // a create may return the name of what it made
	case t.isSyscall(column) && isNumber(text):
		return map[bool]signal{true: notOK, false: answered}[text[0] == '-']
	case r.op.is("enqueue push-front push-back send") && isNumber(r.value(column)) && role == replyRole &&
		len(text) != 3:
		return answered // the new length, or an id
	}
	return signalOf(text, role)
}

// writesNumbers reports whether some input is a number.
func (t *table) writesNumbers() bool {
	for text := range t.written {
		if isNumber(text) {
			return true
		}
	}
	return false
}

// answerHints are words of which an error is likely to have one if it is really an answer about the key.
const answerHints = "no not non missing absent exist exists found empty held owner lock locked condition version " +
	"expected wrong stale changed modified duplicate already key cas etag revision generation"

// signalOfRow combines the signals of a row. The one that says most counts.
func (t *table) signalOfRow(r *row) (strongest signal) {
	var signals []signal
	text := ""
	isCode := false
	for _, column := range r.op.columns["outcome"] {
		s := t.signalIn(r, column)
		// An unknown word beside a success, or one that most rows have, is another way to say OK.
		if s == unfamiliar && statusRoleOf(column) != errorRole && !looksLikeError(r.text(column)) &&
			t.isUsualStatus(r, column) {
			s = answered
		}
		if s == no && statusRoleOf(column) == answerRole && r.text(column) == "0" {
			s = t.signalOfZero(r, column)
		}
		signals = append(signals, s)
		if s > strongest {
			strongest = s
			text = r.text(column)
			isCode = statusRoleOf(column) == codeRole || statusRoleOf(column) == errorRole
		}
	}
	has := func(s signal) bool { return slices.Contains(signals, s) }
	ask := func(among ...signal) signal { return t.askMeaning(r, text, among) }
	hasCondition := r.op.is(askingVerbs+" release insert") || r.in("if") != ""
	answer := map[bool]signal{true: no, false: notFound}[hasCondition]
	switch {
	case !r.returned && strongest != silent:
		return indefinite
	case strongest == silent:
		return t.signalOfSilence(r)
	case r.op.is("rollback") && strongest == failed:
		return answered
	case strongest == no && has(notOK) && !hasCondition, strongest == no && has(unfamiliar):
		return ask(indefinite, failed, no) // the no may be only the default beside an error
	case strongest == indefinite && has(failed):
		return ask(indefinite, failed)
	case strongest == indefinite && r.op.is("dequeue pop-front pop-back") && text == "TIMED_OUT":
		return notFound // so beanstalkd says that there is no job
	case strongest == indefinite && r.op.is("dequeue pop-front pop-back") &&
		strings.Contains(strings.ToLower(text), "time") &&
		!logtext.HasWord(text, "exception error"):
		return ask(indefinite, notFound)
	case strongest == conflict && hasCondition && t.family != transactions:
		return ask(refusal, failed)
	case strongest == notOK && hasCondition && !looksLikeError(text) && t.explainsErrors():
		return no
	case strongest == notOK && hasCondition:
		return ask(no, indefinite, failed)
	case strongest == notOK && strings.HasPrefix(strings.ToLower(text), "fail") && t.mentions("info unknown timeout"):
		return failed
	case strongest == notOK && r.op.is("get") && !looksLikeError(text):
		return ask(notFound, indefinite)
	case strongest == notOK:
		return ask(indefinite, failed)
	case strongest == unfamiliar && looksLikeError(text) && len(logtext.Words(text)) > 2 &&
		!logtext.HasWord(text, answerHints):
		return ask(indefinite, failed)
	case strongest == unfamiliar && (looksLikeError(text) || has(notOK)):
		return ask(indefinite, failed, answer)
	case strongest == unfamiliar && !isCode:
		// It may be a result of any kind, so no list of readings is sure to have the right one.
		t.unexplained = cmp.Or(t.unexplained, fmt.Errorf("it does not know what %s on line %d says about %s; list it "+
			"in ok=, refused=, fail= or info=, or map its column with out=", text, r.line, r.op.name))
	case strongest == unfamiliar:
		return ask(indefinite, failed, answer, answered)
	case strongest == no && r.op.is("rename"):
		return ask(notFound, failed)
	}
	return strongest
}

// signalOfZero returns what a count of 0 signals. If another answer in its row says yes, it may count something else.
func (t *table) signalOfZero(r *row, column string) signal {
	for _, other := range r.op.columns["outcome"] {
		switch {
		case statusRoleOf(other) != answerRole || t.signalIn(r, other) != yes || r.op.is(readingVerbs):
		case named(column, "modified upserted inserted"): // an update that matched need not have done any of these
			return answered
		default:
			return t.askMeaning(r, "0", []signal{no, answered})
		}
	}
	return no
}

// signalOfSilence returns what it means that a row has no status at all.
func (t *table) signalOfSilence(r *row) signal {
	if r.in("out") != "" {
		return silent
	}
	// Other rows of this operation return a number, so this one has not simply succeeded.
	if out := r.op.column("out"); r.op.is(countingVerbs+" acquire") && len(filling(r.op.rows, out)) > 0 && r.returned {
		answer := map[bool]signal{true: no, false: notFound}[r.op.is("acquire")]
		if r.text(out) != "" || r.cells[out] == history.Null {
			return answer
		}
		return t.askMeaning(r, "", []signal{answer, indefinite, answered})
	}
	for _, column := range r.op.columns["outcome"] {
		isStated := slices.ContainsFunc(r.op.rows, func(other *row) bool {
			return t.signalIn(other, column) == answered || t.signalIn(other, column) == yes
		})
		switch role := statusRoleOf(column); {
		case !isStated, role == errorRole, role == remarkRole:
		case role == codeRole, role == flagRole:
			return indefinite
		case r.op.is(readingVerbs):
		case r.op.is(askingVerbs) && role == replyRole:
			return no // as Redis answers SET NX with OK or null
		default:
			return t.askMeaning(r, "", []signal{indefinite, no, answered})
		}
	}
	if r.op.is(countingVerbs) && slices.ContainsFunc(r.leaves, func(c string) bool {
		return isResult(c) && !r.shows(c) && (r.text(c) != "" || r.cells[c] == history.Null)
	}) {
		return t.askMeaning(r, "", []signal{notFound, answered})
	}
	if strings.Contains(r.op.name, " nx") || strings.Contains(r.op.name, " xx") {
		return t.askMeaning(r, "", []signal{no, answered})
	}
	return silent
}

// explainsErrors reports whether the log has a column for errors, so that a bare false is none.
func (t *table) explainsErrors() bool {
	return slices.ContainsFunc(t.sample.Columns, func(c string) bool { return statusRoleOf(c) == errorRole })
}

// isUsualStatus reports whether an unknown status of a row is evidently a success.
func (t *table) isUsualStatus(r *row, column string) bool {
	same := where(t.rows, func(other *row) bool { return other.text(column) == r.text(column) })
	isReadBack := func(other *row) bool { return other.op.is(readingVerbs) && t.written[other.in("out")] }
	isOnly := len(texts(r.op.rows, column)) == 1 && len(r.op.rows) > 1 && !r.op.is(askingVerbs)
	// The ids that a queue returns differ from row to row.
	isID := r.op.is("enqueue send") && len(same) == 1 && strings.ContainsAny(r.text(column), "0123456789") &&
		statusRoleOf(column) == replyRole
	return slices.ContainsFunc(same, isReadBack) || isOnly || isID
}

// askMeaning chooses among the signals that a status may stand for.
func (t *table) askMeaning(r *row, status string, among []signal) signal {
	readings := map[signal][2]string{
		indefinite: {"it may have taken effect", "info"}, failed: {"it had no effect", "fail"},
		no: {"the store said no", "refused"}, refusal: {"the store said no", "refused"},
		notFound: {"nothing was found", "missing"}, answered: {"it succeeded", "ok"},
	}
	var answers []string
	for _, s := range among {
		answers = append(answers, readings[s][0]+" ("+inMap(readings[s][1]+"."+r.op.name, status)+")")
	}
	return among[t.choose(fmt.Sprintf("What does the status %s mean for %s?", status, r.op.name), answers...)]
}

// settleVerb decides whether an insert overwrites, and whether an update creates. shows reports whether some row of the
// operation has one of the signals.
func (t *table) settleVerb(op *operation, shows func(...signal) bool) {
	ask := func(question string, verbs ...string) string {
		return verbs[t.choose(fmt.Sprintf(question, op.name), inMap("op."+op.name, verbs[0]),
			inMap("op."+op.name, verbs[1]))]
	}
	switch {
	case op.is("insert") && (shows(no, refusal, conflict) || !t.isCQL() && (t.isSQL || t.has("put"))):
		op.verb = "put-if-absent"
	case op.is("update") && (shows(no, notFound) || !t.isCQL() && (t.isSQL || shows(yes))):
		op.verb = "replace"
	case op.is("insert update") && t.isCQL(), op.is("update") && isFull(op.rows, op.column("if")):
		op.verb = "put"
	case op.is("insert"):
		op.verb = ask("Does %s fail if the key exists?", "put-if-absent", "put")
	case op.is("update"):
		op.verb = ask("Does %s create a key that is absent?", "put", "replace")
	}
	// The weaker levels take only plain writes.
	if op.is("replace") && t.wantsWeakerLevel() && !shows(no, notFound, refusal) {
		op.verb = "put"
	}
}

// meaningOf returns the mapping's name for the status of a row whose signal is s.
func (t *table) meaningOf(r *row, s signal, shows func(...signal) bool) string {
	op := r.op
	isConditional := op.is(askingVerbs) || r.in("if") != ""
	inTransaction := t.family == transactions
	switch {
	case !r.returned, s == indefinite:
		return "info"
	case op.isSkipped():
		return map[bool]string{true: "ok", false: "fail"}[s <= yes || s == no]
	case s == failed, s == conflict && !op.is("release"), inTransaction && op.is("commit") && s >= no && s != no:
		return "fail"
	case s <= yes && op.is("delete") && op.column("if") != "" && !isFull(op.rows, op.column("if")):
		return "ok" // the same status must do for the rows with and without a condition
	case s <= yes && (isConditional || op.column("if") != ""):
		return "accepted"
	case s == yes && op.is("delete add remove insert update") && (t.family != keyValues || t.counts(r)):
		return "accepted"
	case s <= yes && op.is("delete") && t.family == keyValues:
		mayBeBlind := strings.Join(logtext.Words(op.name), "") == "deleteobject" // as in S3
		if shows(no, notFound) || !mayBeBlind && t.choose(fmt.Sprintf("Does %s succeed only if the key exists?",
			op.name),
			"no", "yes (list its status in "+inMap("accepted."+op.name, "STATUS")+")") == 1 {
			return "accepted"
		}
		return "ok"
	case s == yes && op.is(readingVerbs) && r.in("out") == "" && t.family == keyValues:
		remark(&t.out.MayExcuse, "the %s on line %d found something, but has no value", op.name, r.line)
		return "ok"
	case s <= no && op.is(readingVerbs) && op.column("out") == "":
		return "missing"
	case s <= yes, op.is("begin rollback control commit") && inTransaction:
		return "ok"
	case t.family == directories && (s == notFound || s == no && op.is("lookup unlink rename")):
		return "missing"
	case op.is(readingVerbs) && s != refusal, op.is("list") && s == no:
		return map[bool]string{true: "missing", false: "ok"}[r.has(op.column("out")) || s == notFound]
	case s == notFound && t.family == keyValues, s == no && op.is("exists delete "+countingVerbs) && r.in("if") == "":
		return "missing"
	case op.is("append") && t.family == keyValues: // memcached appends only to what exists
		return "missing"
	case isConditional, op.is("release add remove"), inTransaction && op.is("insert update delete"):
		return "refused"
	case s == no && op.is("put") && (op.base == "hset" || op.options != nil):
		return "ok" // it says whether the key is new
	case op.is("ack nack enqueue send"):
		return "fail"
	}
	remark(&t.out.MayHide, "the %s on line %d was refused, but the log shows no condition; if it has one, name the "+
		"column with %s", op.name, r.line, inMap("if."+op.name, "COLUMN"))
	remark(&t.out.MayExcuse, "the status of the %s on line %d is taken as a failure without effect", op.name, r.line)
	return "fail"
}

// counts reports whether the yes of a row is a count, or in a column that is named for what it found. A bare true may
// say only that the operation succeeded.
func (t *table) counts(r *row) bool {
	return slices.ContainsFunc(r.op.columns["outcome"], func(column string) bool {
		return t.signalIn(r, column) == yes && (statusRoleOf(column) == answerRole ||
			strings.ContainsAny(r.text(column), "0123456789"))
	})
}
