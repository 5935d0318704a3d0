package importers

// A status column gives the outcome of a row, but some statuses also give its result: 404 says that a read found
// nothing, and 412 that a condition was false. Such a status is an answer of the store, like any value that it
// returns. If mapping it to fail left the row unchecked, a lost object would pass.

import (
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/opname"
)

// meaningOfStatus returns ResultRefused or ResultNotFound for a status that is an answer, and otherwise
// ResultOther. A bare false, no or 0 is not an answer: in a status column, false stands for any error, and 0
// usually for success. r.statuses caches the results.
func (r *tableReader) meaningOfStatus(status string) history.Result {
	meaning, known := r.statuses[status]
	if known {
		return meaning
	}
	switch word := history.WordOfText(status); {
	case r.m.answerWord(status) == "refused":
		meaning = history.ResultRefused
	case r.m.answerWord(status) == "accepted":
	case word == history.WordRefusal, word == history.WordConflict, word == history.WordNotFound:
		meaning = word.Result()
	}
	r.statuses[strings.Clone(status)] = meaning
	return meaning
}

// answerStatus returns the status of a row if it is an answer, and otherwise "".
func (r *tableReader) answerStatus(row *tableRow) string {
	// The status is mapped to outcome if a row is a whole operation, and to type if it is one event.
	for _, name := range [...]string{"outcome", "type"} {
		status, _ := r.get(row, name) // an error was reported when the outcome was read
		if status.text != "" && r.meaningOfStatus(status.text) != history.ResultOther {
			return status.text
		}
	}
	return ""
}

// notFoundError returns the error of a row if it is a read and the error says only that the key was absent, as
// client libraries that raise NoSuchKey do. Otherwise it returns "".
func (r *tableReader) notFoundError(row *tableRow, f string) string {
	if r.m.columns["error"] == nil || !r.onlyReads(f) {
		return ""
	}
	message, _ := r.get(row, "error") // an error is reported when the column is read for the operation
	if message.text == "" || history.ResultOf(history.String(message.text)) != history.ResultNotFound {
		return ""
	}
	return message.text
}

// applyStatus returns the outcome and output of an operation named f, on the given line, whose status is an
// answer. mapped and out are the outcome and output that the row has by the mapping alone. An outcome is given as
// a kind of event: evOK, evFail or evInfo.
func (r *tableReader) applyStatus(f, status string, line int32, mapped kind, out history.Value) (kind, history.Value) {
	notFound := r.meaningOfStatus(status) == history.ResultNotFound
	operation := r.operationNamed(f)
	reads := r.onlyReads(f)
	deletes := operation.kind == opname.Delete || operation.Name == "unlink"
	conditional := operation.kind.IsConditional() || f == "update-if" || f == "delete-if"
	// A conflict may only mean that the store was busy. It then says nothing about the value, so it is an answer only
	// if it is mapped to ok.
	mayBeTransient := history.WordOfText(status) == history.WordConflict
	answer := cellValue(status)
	if r.m.answerWord(status) != "" {
		answer = r.declaredAnswer(f, status)
	}
	switch {
	case mapped == evInfo:
		if notFound && reads {
			r.warnOnce("not found", r.rep.warnMayHide, "the read on line %d found nothing, but its status is mapped to "+
				"info, so a lost value would pass; map the status with ok= to check it", line)
		}
		return mapped, out
	case notFound && reads:
		r.doubtValueOfMiss(out, line)
		return evOK, history.Null
	case notFound && deletes:
		return evOK, answer
	case !notFound && conditional && (mapped == evOK || !mayBeTransient):
		// In a log of statements the status becomes the result, which a later stage (effectOf) interprets.
		if r.txns != nil {
			return evOK, answer
		}
		return evOK, history.False
	case reads && r.m.answerWord(status) != "":
		return evFail, history.Absent // a refused read has no result
	case mapped == evFail, reads:
		if mapped == evFail && operation.HasOutput && !mayBeTransient {
			r.warnOnce("answer", r.rep.warnMayHide, "the %s on line %d is mapped to fail, so its status %s is not "+
				"checked; if that is the store's answer about the object, map it with ok=", f, line, orNone(status))
		}
		return mapped, out
	case conditional, operation.kind.ReturnsNoValue(), r.txns != nil,
		orNull(out) == history.Null, out == history.String(""):
		// The status becomes the output. A model takes it as a refusal, or rejects it if f cannot be refused.
		return evOK, answer
	}
	return mapped, out
}

// declaresAnswer reports whether the result of the operation f is a word of accepted= or refused=.
func (r *tableReader) declaresAnswer(f string, result cell) bool {
	return r.m.hasAnswers && result.v.Kind() == history.KindString && f != "" && !r.onlyReads(f) &&
		r.m.answerWord(result.text) != ""
}

// declaredAnswer returns the output of the operation f for a word of accepted= or refused=.
func (r *tableReader) declaredAnswer(f, word string) history.Value {
	accepted := r.m.answerWord(word) == "accepted"
	if !accepted && (r.txns != nil || r.operationNamed(f).Name == "delete") {
		return history.String("not applied") // here false would say that the key was absent
	}
	return history.Bool(accepted)
}

// checkStatus is called for each row that is ok, with its operation and output. It refuses a status of unknown
// meaning if an operation that the store may decline has nothing else to tell success from refusal, and has several
// statuses. A single status for all its rows is taken as success.
func (r *tableReader) checkStatus(row *tableRow, f string, out history.Value) error {
	// Without ok=, every status is a known word.
	if r.m.words["ok"] == nil || history.WordOf(out) != history.WordBlank || !r.mayBeDeclined(f) {
		return nil
	}
	name := "outcome"
	if r.x == nil && r.m.columns[name] == nil {
		name = "type"
	}
	status, _ := r.get(row, name) // an error was reported when the outcome was read
	if r.meaningOfStatus(status.text) != history.ResultOther || r.m.outcomeWord(status.text) != "ok" ||
		settledOutcome(status.text) != "" {
		return nil
	}
	first, seen := r.firstStatus[f]
	if !seen {
		status.text = strings.Clone(status.text)
		r.firstStatus[f] = status
	}
	if !seen || strings.EqualFold(first.text, status.text) {
		return nil
	}
	for _, c := range [...]cell{status, first} {
		if history.WordOfText(c.text).Result() != history.ResultSucceeded && r.m.answerWord(c.text) == "" {
			return r.fail(c, name, "%s has both the status %s and %s, and Pinyon does not know what %s means; add "+
				"refused=%[4]s to the mapping if the store declined the operation, or accepted=%[4]s if it took effect",
				f, orNone(first.text), orNone(status.text), orNone(c.text))
		}
	}
	return nil
}

// unmappedStatus returns the error for the status in c, which the mapping assigns to no outcome.
func (r *tableReader) unmappedStatus(c cell) error {
	if r.meaningOfStatus(c.text) != history.ResultOther {
		return r.fail(c, "outcome", "%s is not an outcome; add it to ok= if it is the store's answer about the key, "+
			"so that it is checked", orNone(c.text))
	}
	return r.fail(c, "outcome", "%s is not an outcome; map it with ok= if the store answered, refused= if its answer was "+
		"no, fail= if the operation certainly had no effect, or info= if that is unknown. Only answers are checked",
		orNone(c.text))
}
