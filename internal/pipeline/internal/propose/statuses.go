package propose

// This file works out how each row ended, from all its cells of statuses together.

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/logtext"
	"pinyon/internal/opname"
	"pinyon/internal/phrase"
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
		t.findPlaceholders(op)
		t.findStatusColumns(op)
		signals := map[*row]signal{}
		for _, r := range op.rows {
			signals[r] = t.signalOfRow(r)
		}
		if t.unexplained != nil {
			return t.unexplained
		}
		if err := t.askForResult(op, where(op.rows, func(r *row) bool { return signals[r] <= yes })); err != nil {
			return err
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

// askForResult returns a question if a read has no column for its result, although its successful rows have cells
// without a role. Otherwise the draft would say that every read found nothing, and might drop what they returned.
func (t *table) askForResult(op *operation, successes []*row) error {
	if !op.is(readingVerbs) || op.column("out") != "" || t.stated.meaningOf(op, "") == "missing" {
		return nil
	}
	successes = where(successes, func(r *row) bool { return r.returned })
	candidates := slices.DeleteFunc(t.free(op), func(column string) bool {
		return len(filling(successes, column)) == 0 || t.stated.isUnused(column)
	})
	if len(candidates) == 0 {
		return nil
	}
	return fmt.Errorf("it cannot tell which column holds what %s returned. Either %s, or no %s found anything (%s)",
		op.name, phrase.Join(candidates, ", or ", func(column string) string { return inMap("out."+op.name, column) }),
		op.name, inMap("missing."+op.name))
}

// findPlaceholders finds the results with which a read says that it found nothing, such as -1 or <none>. Such a result
// was never written, and does not look like data. It may also be an initial or an invented value, so that is a
// question.
func (t *table) findPlaceholders(op *operation) {
	out := op.column("out")
	if !op.is("get dequeue peek pop-front pop-back") || t.has(countingVerbs+" append add") {
		return
	}
	// Without deletes, a key is absent only at the start. A read of 0 is then a question about the initial value, which
	// chooseDefaultValue asks.
	zeroIsData := op.is("get") && !t.has("delete")
	for _, r := range filling(op.rows, out) {
		text := r.text(out)
		isOdd := text == "0" && !zeroIsData || text == "-1" || decoratedWord.MatchString(text)
		isCandidate := isOdd && !t.written[r.value(out)] && r.returned && t.signalIn(r, out) == silent
		readings := []signal{notFound, answered}
		if text == "0" { // another run may well write 0, and the user may keep the mapping for it
			slices.Reverse(readings)
		}
		if (isCandidate || t.stated.meaningOf(op, text) == "missing") &&
			t.askMeaning(r, text, readings) == notFound && !slices.Contains(op.placeholders, text) {
			op.placeholders = append(op.placeholders, text)
		}
	}
}

// keepStatedValues puts it into --answer if the user has said that a negative result is a value. The mapping does not
// record that, so the proposed command would ask again.
func (t *table) keepStatedValues() {
	var answers []string
	for _, op := range t.checked() {
		for _, text := range texts(op.rows, op.column("out")) {
			if isNumber(text) && text[0] == '-' && !t.written[text] && t.stated.meaningOf(op, text) == "ok" &&
				!slices.Contains(op.columns["outcome"], op.column("out")) {
				answers = append(answers, op.verb+":"+text+"=value")
			}
		}
	}
	t.out.Answers = strings.Join(answers, ",")
}

// decoratedWord matches a word between signs, such as <none> or __absent__, or only signs.
var decoratedWord = regexp.MustCompile(`^[^\pL\pN"'\[{]+(\pL[\pL _-]*[^\pL\pN]+)?$`)

// findStatusColumns gives the role outcome to the columns that say how the rows of an operation ended.
func (t *table) findStatusColumns(op *operation) {
	var columns []string
	for _, column := range t.free(op) {
		role := statusRoleOf(column)
		if slices.Contains(slices.Concat(t.stated.columns("outcome"), t.stated.columns("outcome."+op.name)), column) {
			columns = append(columns, column)
			continue
		}
		if t.stated.isUnused(column) {
			continue
		}
		// A plain write asks nothing, and a read that returns a value has found one. So their "no" is no answer.
		isPlain := op.is("put append enqueue") && op.column("if") == "" && op.options == nil ||
			op.is("get") && all(op.rows, func(r *row) bool { return r.in("out") != "" && r.in("out") != "0" }) &&
				!named(column, "found exists hit")
		if isPlain && (role == answerRole || role == replyRole) && t.isZeroField(op, column) {
			op.taken[column] = true
			continue
		}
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
	case column == r.op.column("out") && slices.Contains(r.op.placeholders, text):
		return notFound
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
		if s == no && r.op.is("delete") && t.isZeroField(r.op, column) {
			s = t.askMeaning(r, r.text(column), []signal{no, answered})
		}
		signals = append(signals, s)
		if s > strongest {
			strongest = s
			text = r.text(column)
			isCode = statusRoleOf(column) == codeRole || statusRoleOf(column) == errorRole
		}
	}
	has := func(s signal) bool { return slices.Contains(signals, s) }
	if stated := t.statedSignal(r, strongest); stated != silent {
		return stated
	}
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
		t.unexplained = cmp.Or(t.unexplained, fmt.Errorf("it does not know what %s on line %d says about %s. Either %s",
			text, r.line, r.op.name, strings.Join(readingsOf(r, text, answered, no, failed, indefinite), ", or ")))
	case strongest == unfamiliar:
		return ask(indefinite, failed, answer, answered)
	case strongest == no && r.op.is("rename"):
		return ask(notFound, failed)
	}
	return strongest
}

// statedSignal returns what the user has said about the statuses of a row, or silent. guessed is what they seem to
// signal.
func (t *table) statedSignal(r *row, guessed signal) (stated signal) {
	for _, column := range r.op.columns["outcome"] {
		if r.shows(column) {
			stated = max(stated, signalsOfWords[t.stated.meaningOf(r.op, r.text(column))])
		}
	}
	// ok= says only that the store answered, which it also does with a 404.
	isAnswer := guessed == yes || guessed == notFound || guessed == refusal
	if stated == answered && isAnswer {
		return guessed
	}
	return stated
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
	if stated := signalsOfWords[t.stated.meaningOf(r.op, status)]; stated != silent {
		return stated
	}
	question := fmt.Sprintf("What does the status %s mean for %s?", status, r.op.name)
	return among[t.choose(question, readingsOf(r, status, among...)...)]
}

// readingsOf describes each signal that the status of a row may stand for, with the assignment that says so.
func readingsOf(r *row, status string, among ...signal) (answers []string) {
	readings := map[signal][2]string{
		indefinite: {"it may have taken effect", "info"}, failed: {"it had no effect", "fail"},
		no: {"the store said no", "refused"}, refusal: {"the store said no", "refused"},
		notFound: {"nothing was found", "missing"}, answered: {"it succeeded", "ok"},
	}
	for _, s := range among {
		answers = append(answers, readings[s][0]+" ("+inMap(readings[s][1]+"."+r.op.name, status)+")")
	}
	return answers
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
		return t.meaningOfDelete(r, shows(no, notFound))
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
	if t.askMeaning(r, r.status(), []signal{failed, answered}) == answered {
		return "ok"
	}
	remark(&t.out.MayHide, "the %s on line %d was refused, but the log shows no condition; if it has one, name the "+
		"column with %s", op.name, r.line, inMap("if."+op.name, "COLUMN"))
	remark(&t.out.MayExcuse, "the status of the %s on line %d is taken as a failure without effect", op.name, r.line)
	return "fail"
}

// status returns the first cell of a row that says how it ended, or "".
func (r *row) status() string {
	if at := slices.IndexFunc(r.op.columns["outcome"], r.shows); at >= 0 {
		return r.text(r.op.columns["outcome"][at])
	}
	return ""
}

// meaningOfDelete returns accepted if the success of a delete says that its key existed, and otherwise ok.
// reportsAbsence says that some other delete found no key.
func (t *table) meaningOfDelete(r *row, reportsAbsence bool) string {
	name := r.op.name
	switch stated := t.stated.meaningOf(r.op, r.status()); {
	case stated == "accepted", reportsAbsence:
		return "accepted"
	// S3 does not say whether the key existed, and neither does a row without a status.
	case stated == "ok", opname.Squeeze(name) == "deleteobject", r.status() == "":
		return "ok"
	}
	chosen := t.choose(fmt.Sprintf("Does %s succeed only if the key exists?", name),
		"no ("+inMap("ok."+name, r.status())+")", "yes ("+inMap("accepted."+name, r.status())+")")
	return []string{"ok", "accepted"}[chosen]
}

// counts reports whether the yes of a row is a count, or in a column that is named for what it found. A bare true may
// say only that the operation succeeded.
func (t *table) counts(r *row) bool {
	return slices.ContainsFunc(r.op.columns["outcome"], func(column string) bool {
		return t.signalIn(r, column) == yes && (statusRoleOf(column) == answerRole ||
			strings.ContainsAny(r.text(column), "0123456789"))
	})
}
