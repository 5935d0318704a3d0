package propose

// This file works out how each row ended, from all its cells of statuses together. A status that can be read in several
// ways is a question.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/lazyregexp"
	"pinyon/internal/logtext"
	"pinyon/internal/phrase"
)

// readStatuses sets the meaning of each row.
func (t *table) readStatuses() (err error) {
	for _, op := range t.checked() {
		t.findPlaceholders(op)
		t.findStatusColumns(op)
		for _, r := range op.rows {
			if r.signal, err = t.signalOfRow(r); err != nil {
				return err
			}
		}
		if err := cmp.Or(t.askForResult(op), t.askForCustomAnswer(op)); err != nil {
			return err
		}
		t.settleVerb(op)
		for _, r := range op.rows {
			r.meaning = t.meaningOf(r)
		}
	}
	return nil
}

// shows reports whether some row of an operation has one of the signals.
func (op *operation) shows(signals ...signal) bool {
	return slices.ContainsFunc(op.rows, func(r *row) bool { return slices.Contains(signals, r.signal) })
}

// askForResult returns a question if a read has no column for its result, although its successful rows have cells
// without a role. Otherwise the draft would say that every read found nothing, and might drop what they returned.
func (t *table) askForResult(op *operation) error {
	if !op.is(readingVerbs) || op.column("out") != "" || t.stated.meaningOf(op, "") == "missing" {
		return nil
	}
	successes := algo.Filter(op.rows, func(r *row) bool { return r.returned && r.signal <= yes })
	candidates := algo.Filter(t.free(op), func(column string) bool {
		return len(filling(successes, column)) > 0 && !t.labelsTrials(column)
	})
	if len(candidates) == 0 {
		return nil
	}
	if telling := algo.Filter(candidates, func(c string) bool { return !t.hidesWrites(op, c) }); telling != nil {
		candidates = telling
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
	// chooseInitialValue asks.
	zeroIsData := op.is("get") && !t.has("delete")
	for _, r := range filling(op.rows, out) {
		text := r.text(out)
		isOdd := text == "0" && !zeroIsData || text == "-1" || decoratedWord().MatchString(text)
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

// decoratedWord matches a word between signs, such as <none> or __absent__, or only signs.
var decoratedWord = lazyregexp.New(`^[^\pL\pN"'\[{]+(\pL[\pL _-]*[^\pL\pN]+)?$`)

// findStatusColumns gives the role outcome to the columns that say how the rows of an operation ended.
func (t *table) findStatusColumns(op *operation) {
	signals := func(c string) bool {
		return slices.ContainsFunc(op.rows, func(r *row) bool { return t.signalIn(r, c) != silent })
	}
	// A plain write asks nothing, and a read that returns a value has found one. So their "no" is no answer.
	isPlain := op.is("put append enqueue") && op.column("if") == "" && !op.hasOptions ||
		op.is("get") && algo.All(op.rows, func(r *row) bool { return r.in("out") != "" && r.in("out") != "0" })
	stated := slices.Concat(t.stated.columns("outcome"), t.stated.columns("outcome."+op.name))
	var columns []string
	for _, column := range t.free(op) {
		role := statusRoleOf(column)
		isAnswer := role == answerRole || role == replyRole
		switch {
		case slices.Contains(stated, column):
			columns = append(columns, column)
		case isPlain && isAnswer && t.isZeroField(op, column) && !(op.is("get") && named(column, "found exists hit")):
			op.taken[column] = true
		case role == noStatus, isOfElements(column), t.isLabel(column), t.isArgument(column):
		case role == remarkRole && isFull(t.rows, column) && len(texts(t.rows, column)) == 1:
		// These return a length, an id or a count of elements.
		case isAnswer && op.is("enqueue push-front push-back append send poll dequeue list") &&
			op.hasIntegers(column) && !op.hasOneOf([]string{"0", "-1"})(column) && t.family != transactions:
		case signals(column):
			columns = append(columns, column)
		}
	}
	if out := op.column("out"); signals(out) {
		columns = append(columns, out)
	}
	op.set("outcome", columns...)
}

// signalIn returns what one cell of a row signals.
func (t *table) signalIn(r *row, column string) signal {
	text := r.text(column)
	role := statusRoleOf(column)
	switch {
	case !r.has(column):
		return silent
	case column == r.op.column("out"):
		return t.signalOfOutput(r, column)
	case !slices.Contains(r.leaves, column):
		return silent
	case role == replyRole && r.value(column) == r.in("key") && !isNumber(text):
		return silent // a create may return the name of what it made
	case named(column, "ret retval") && isNumber(text) && text[0] != '-' && anyNamed(t.sample.Columns, "errno"):
		return answered // as system calls do
	case isZero(text) && t.signalOfZero(column) != silent:
		return t.signalOfZero(column)
	}
	return signalOf(text, role)
}

// isZero reports whether a status is 0, also as curl or a data frame writes it.
func isZero(text string) bool { return text == "0" || text == "000" || text == "0.0" }

// httpStatus matches an HTTP status, with or without its reason.
var httpStatus = lazyregexp.New(`^[1-5]\d\d(\.0$| |$)`)

// signalOfZero returns what 0 signals in a column of HTTP statuses, and silent for any other column. HTTP has no such
// status, so clients log it if no response came.
func (t *table) signalOfZero(column string) signal {
	if known, isKnown := t.zeroStatuses[column]; isKnown {
		return known
	}
	others := algo.Filter(texts(t.rows, column), not(isZero))
	statuses := algo.Filter(others, httpStatus().MatchString)
	hasOnlyStatuses := len(statuses) > 0 && len(statuses) == len(others)
	hasSuccess := slices.ContainsFunc(statuses, func(status string) bool { return strings.HasPrefix(status, "20") })
	found := silent
	switch role := statusRoleOf(column); {
	case role == answerRole, role == errorRole: // a count, or no error
	case hasSuccess && (role == codeRole || hasOnlyStatuses), role == codeRole && named(column, "http"):
		found = indefinite
	// Some services answer 0 for a success, and borrow only their errors from HTTP.
	case role == codeRole && hasOnlyStatuses:
		found = unfamiliar
	}
	t.zeroStatuses[column] = found
	return found
}

// signalOfOutput returns what the output of a row signals, which is nothing if it is a value.
func (t *table) signalOfOutput(r *row, column string) signal {
	text := r.text(column)
	word := guessWord(text)
	isReply := statusRoleOf(column) == replyRole
	isErrorCode := isNumber(text) && len(text) == 3 && text[0] >= '4' && isReply && t.family == keyValues &&
		!t.has(countingVerbs) && !slices.ContainsFunc(t.writtenTexts(), isNumber)
	switch {
	case slices.Contains(r.op.placeholders, text):
		return notFound
	case t.written[r.value(column)]:
		return silent
	// Only its model knows what a custom operation may answer, so an error there is a question.
	case r.op.is(customVerb) && looksLikeError(text):
		return unfamiliar
	case r.op.is(customVerb):
		return silent
	// Some clients return false if they find nothing.
	case strings.EqualFold(text, "false"), r.op.is("acquire") && word == history.WordNo:
		return no
	case isErrorCode, !isNumber(text) && (word == history.WordNotFound || word == history.WordEmpty),
		isReply && r.cells[column].Kind() == history.KindString && looksLikeError(text):
		return signalOf(text, replyRole)
	}
	return silent
}

// answerHints are words of which an error is likely to have one if it is really an answer about the key.
const answerHints = "no not non missing absent exist exists found empty held owner lock locked condition version " +
	"expected wrong stale changed modified duplicate already key cas etag revision generation"

// signalOfRow combines the signals of a row. The one that says most counts.
func (t *table) signalOfRow(r *row) (signal, error) {
	columnOf := map[signal]string{}
	strongest := silent
	for _, column := range r.op.columns["outcome"] {
		s := t.signalIn(r, column)
		columnOf[s] = column
		strongest = max(strongest, s)
	}
	column := columnOf[strongest]
	text := r.text(column)
	role := statusRoleOf(column)
	leaveOut := func(column string) string { return inMap(t.unusedFor(r.op, column), column) } // it scans all rows
	switch stated := t.statedSignal(r, strongest); {
	case strongest == no && columnOf[yes] != "" && !r.op.is(readingVerbs):
		return silent, fmt.Errorf("on line %v, %s says no but %s says yes. Leave out the one that means "+
			"something else: either %s, or %s", r.line, column, columnOf[yes], leaveOut(column), leaveOut(columnOf[yes]))
	case stated != silent:
		return stated, nil
	case !r.returned:
		return indefinite, nil
	case strongest == silent:
		return t.signalOfSilence(r), nil
	// It may be a result of any kind, so no list of readings is sure to have the right one.
	case strongest == unfamiliar && role != codeRole && role != errorRole && !looksLikeError(text):
		readings := append(readingsOf(r, text, answered, no, failed, indefinite), "it is no status ("+leaveOut(column)+")")
		return silent, fmt.Errorf("it does not know what %s on line %v says about %s. Either %s", text, r.line,
			r.op.name, strings.Join(readings, ", or "))
	}
	has := func(s signal) bool { return columnOf[s] != "" }
	return t.askMeaning(r, text, t.possibleSignals(r, strongest, text, has)), nil
}

// possibleSignals returns what the strongest signal of a row may stand for, the likeliest first. text is its cell, and
// has reports whether some cell of the row has a signal.
func (t *table) possibleSignals(r *row, strongest signal, text string, has func(signal) bool) []signal {
	op := r.op
	hasCondition := op.is(askingVerbs+" release insert") || r.in("if") != ""
	isProse := len(logtext.Words(text)) > 2 && !logtext.HasWord(text, answerHints)
	mayBeAnswer := !looksLikeError(text) || !isProse && (hasCondition || strongest != notOK)
	hasStatusAndValue := func(other *row) bool {
		hasStatus := func(column string) bool { return other.text(column) == text }
		return other.in("out") != "" && slices.ContainsFunc(op.columns["outcome"], hasStatus)
	}
	// An error may or may not have had an effect, or it may be the store's answer.
	readings := []signal{indefinite, failed}
	if op.is("get peek exists contains members list") {
		readings = readings[:1] // which does not matter for a read
	}
	if mayBeAnswer && hasCondition {
		readings = append(readings, no)
	} else if mayBeAnswer && !op.is("put append enqueue send") && !t.isControl(op) {
		readings = append(readings, notFound)
	}
	switch {
	case op.is(customVerb) && strongest == unfamiliar && text == r.text(op.column("out")):
		return readingsOfCustomError(text)
	case op.is("abort") && strongest == failed:
		return []signal{answered}
	// The first reading is proposed if all agree. A lenient one would hide violations in the user's next log.
	case strongest == notOK && op.is(askingVerbs) && !looksLikeError(text):
		return append([]signal{no}, algo.Filter(readings, func(s signal) bool { return s != no })...)
	case strongest == notOK, strongest == unfamiliar && (looksLikeError(text) || has(notOK)):
		return readings
	// To call reads without a value successes would say that they found nothing, which is false of a 304.
	case strongest == unfamiliar && op.is("get") && mayBeAnswer && !slices.ContainsFunc(op.rows, hasStatusAndValue):
		return readings
	case strongest == unfamiliar:
		return append(readings, answered)
	// The no may be only the default beside an error, or a field that this operation does not use.
	case strongest == no && (has(unfamiliar) || has(notOK) && !hasCondition):
		return []signal{indefinite, failed, no}
	case strongest == no && op.is("delete") && algo.All(op.rows, func(other *row) bool { return other.status() == text }):
		return []signal{no, answered}
	case strongest == no && op.is("rename"):
		return []signal{notFound, failed}
	case strongest == indefinite && has(failed):
		return []signal{indefinite, failed}
	// A read of a queue may wait for an element until its time is up.
	case strongest == indefinite && op.is("dequeue pop-front pop-back") && !logtext.HasWord(text, "exception error"):
		return []signal{indefinite, notFound}
	case strongest == conflict && hasCondition && t.family != transactions:
		return []signal{refusal, failed}
	}
	return []signal{strongest}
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

// signalOfSilence returns what it means that a row has no status at all.
func (t *table) signalOfSilence(r *row) signal {
	op := r.op
	// Other rows of this operation say that they succeeded, or return a number.
	statesSuccess := func(roles ...statusRole) bool {
		return slices.ContainsFunc(op.columns["outcome"], func(c string) bool {
			return slices.Contains(roles, statusRoleOf(c)) && slices.ContainsFunc(op.rows, func(other *row) bool {
				return t.signalIn(other, c) == answered || t.signalIn(other, c) == yes
			})
		})
	}
	returnsNumbers := op.is(countingVerbs+" acquire") && op.column("out") != ""
	isNull := slices.ContainsFunc(r.leaves, func(c string) bool {
		return isResult(c) && !r.shows(c) && (r.text(c) != "" || r.cells[c] == history.Null)
	})
	switch {
	case r.in("out") != "":
		return silent
	case statesSuccess(codeRole, flagRole):
		return indefinite
	case op.is(readingVerbs):
		return silent
	case op.is(askingVerbs) && isNull && (returnsNumbers || statesSuccess(replyRole)):
		return no // as Redis answers SET NX with OK or null
	case op.is(countingVerbs) && (returnsNumbers || isNull):
		return t.askMeaning(r, "", []signal{notFound, indefinite, answered})
	case returnsNumbers, statesSuccess(replyRole, answerRole), op.is(askingVerbs) && (isNull || op.hasOptions):
		return t.askMeaning(r, "", []signal{indefinite, no, answered})
	}
	return silent
}

// askMeaning chooses among the signals that a status may stand for.
func (t *table) askMeaning(r *row, status string, among []signal) signal {
	if stated := signalsOfWords[t.stated.meaningOf(r.op, status)]; stated != silent && len(among) > 1 {
		return stated
	}
	question := fmt.Sprintf("What does the status %q mean for %s?", status, r.op.name)
	return among[t.choose(question, readingsOf(r, status, among...)...)]
}

// readingsOf describes each signal that the status of a row may stand for, with the assignment that says so.
func readingsOf(r *row, status string, among ...signal) (answers []string) {
	readings := map[signal][2]string{
		indefinite: {"it may have taken effect", "info"}, failed: {"it had no effect", "fail"},
		no: {"the store said no", "refused"}, refusal: {"the store said no", "refused"},
		notFound: {"nothing was found", "missing"}, answered: {"it succeeded", "ok"},
	}
	if r.op.is("get") {
		readings[indefinite] = [2]string{"the row does not show the result", "info"}
	}
	for _, s := range among {
		answers = append(answers, readings[s][0]+" ("+inMap(readings[s][1]+"."+r.op.name, status)+")")
	}
	return answers
}

// settleVerb decides whether the insert of a key-value store overwrites, and whether its update creates. A refusal
// shows that they do not.
func (t *table) settleVerb(op *operation) {
	switch {
	case t.family != keyValues:
	case op.is("insert") && op.shows(no, refusal, conflict):
		op.verb = "put-if-absent"
	case op.is("update") && op.shows(no, notFound):
		op.verb = "replace"
	// The weaker levels take only plain writes.
	case op.is("update") && isFull(op.rows, op.column("if")),
		op.is("update replace") && t.wantsWeakerLevel() && !op.shows(no, notFound, refusal):
		op.verb = "put"
	case op.is("insert"):
		op.verb = t.chooseValue("Does "+op.name+" fail if the key exists?", "op."+op.name, "put-if-absent", "put")
	case op.is("update"):
		op.verb = t.chooseValue("Does "+op.name+" create an absent key?", "op."+op.name, "put", "replace")
	}
}

// meaningOf returns the mapping's name for the status of a row.
func (t *table) meaningOf(r *row) string {
	op := r.op
	s := r.signal
	isConditional := op.is(askingVerbs) || r.in("if") != ""
	inTransaction := t.family == transactions
	// Without a column for the value, a success that stands beside a status for misses is a hit.
	hasFound := s == yes || s < yes && op.is(readingVerbs) && op.column("out") == "" && op.shows(no, notFound)
	switch {
	case !r.returned, s == indefinite:
		return "info"
	case op.is(customVerb) && s != failed:
		return cmp.Or(t.stated.meaningOf(op, r.status()), "ok")
	case s == failed, s == conflict && (inTransaction || !op.is("release")),
		inTransaction && op.is("commit") && s > no:
		return "fail"
	case s <= yes && op.is("delete") && op.column("if") != "" && !isFull(op.rows, op.column("if")):
		return "ok" // the same status must do for the rows with and without a condition
	case s <= yes && (isConditional || op.column("if") != ""):
		return "accepted"
	case s == yes && op.is("delete add remove insert update") && (t.family != keyValues || t.counts(r)):
		return "accepted"
	case s <= yes && op.is("delete") && t.family == keyValues:
		return t.meaningOfDelete(r)
	case hasFound && op.is(readingVerbs) && r.in("out") == "" && (t.family == keyValues || inTransaction):
		remark(&t.out.MayExcuse, "the %s on line %v found something, but has no value", op.name, r.line)
		return "ok"
	case s <= no && op.is(readingVerbs) && op.column("out") == "":
		return "missing"
	case s <= yes, t.isControl(op):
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
	case op.is("ack nack enqueue send"):
		return "fail"
	}
	// The no of a plain write may also say only that its key is not new, or be about a condition that was overlooked.
	switch t.stated.meaningOf(op, r.status()) {
	case "ok", "accepted":
		return "ok"
	case "refused", "missing":
		return "fail"
	}
	doubt := fmt.Sprintf("the %s on line %v says no, but has no condition. If it has one, name the column with %s. "+
		"Otherwise either %s", op.name, r.line, inMap("if."+op.name, "COLUMN"),
		strings.Join(readingsOf(r, r.status(), failed, answered), ", or "))
	remark(&t.out.MayHide, "%s", doubt)
	remark(&t.out.MayExcuse, "%s", doubt)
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
func (t *table) meaningOfDelete(r *row) string {
	name := r.op.name
	switch stated := t.stated.meaningOf(r.op, r.status()); {
	case stated == "accepted", r.op.shows(no, notFound):
		return "accepted"
	case stated == "ok", r.status() == "":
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
