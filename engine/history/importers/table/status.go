package table

// This file looks up the status of a row in the words of the mapping. One status may mean different things for
// different operations: 0 is a success for a write, and a refusal for a tryLock. rule.go says what follows from the
// meaning.

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/internal/algo"
	"pinyon/internal/logtext"
)

// anyOtherStatus stands in ok=, fail= or info= for every status that the mapping does not list.
const anyOtherStatus = "*"

// notFoundStatus stands for the statuses of missing=.
const notFoundStatus = "not found"

// wordsByOperation are the names that may have words of their own for one operation.
var wordsByOperation = []string{"ok", "fail", "info", "accepted", "refused", "missing"}

// ownStatus is a status of one operation.
type ownStatus struct{ operation, status string }

// assignOwnWords takes an assignment such as refused.trylock=0, which has been split into its three parts.
func (m *Mapping) assignOwnWords(meaning, operation, value string) error {
	if m.ownWords == nil {
		m.ownWords = map[ownStatus]string{}
		m.ownOperations = map[string]bool{}
	}
	m.ownOperations[ingest.OpName(logtext.Unescape(operation))] = false
	for _, word := range logtext.SplitEscaped(value, '|') {
		at := ownStatus{operation: ingest.OpName(logtext.Unescape(operation)), status: logtext.Unescape(word)}
		if other := m.ownWords[at]; other != "" {
			return fmt.Errorf("%q already means %s", at.status, other)
		}
		m.ownWords[at] = meaning
		if at.status != anyOtherStatus && strings.HasSuffix(at.status, anyOtherStatus) {
			m.statusStarts = append(m.statusStarts, at)
		}
	}
	m.derives = true
	return nil
}

// ownMeaning returns the name under which the mapping lists the status of a kind of row for its operation alone, or "".
func (m *Mapping) ownMeaning(kind rowKind) string {
	operation, status := kind.name, kind.status
	if status == "" && kind.lacksReturn { // the operation is pending
		return ""
	}
	meaning := m.ownWords[ownStatus{operation: operation, status: status}]
	isListed := func(name string) bool { return slices.Contains(m.words[name], status) }
	if meaning != "" || status == "" || slices.ContainsFunc(wordsByOperation, isListed) {
		return meaning
	}
	for _, start := range m.statusStarts {
		if start.operation == operation && strings.HasPrefix(status, strings.TrimSuffix(start.status, anyOtherStatus)) {
			return m.ownWords[start]
		}
	}
	return m.ownWords[ownStatus{operation: operation, status: anyOtherStatus}]
}

// warnOfUnusedOwnWords warns of assignments such as fail.putt=0, whose operation no row has.
func (r *tableReader) warnOfUnusedOwnWords() {
	unused := map[string]bool{}
	for at, meaning := range r.m.ownWords {
		if !r.m.ownOperations[at.operation] {
			unused[meaning+"."+at.operation] = true
		}
	}
	for _, name := range algo.SortedKeys(unused) {
		r.rep.WarnUnmatched("no row has the operation of %s=, so those statuses are not applied", name)
	}
}

// listedStatus returns the status of a kind of row as the words for all operations list it, and its outcome or "".
func (m *Mapping) listedStatus(kind rowKind) (status, outcome string) {
	if m.word(kind.status, "missing") != "" {
		return notFoundStatus, "ok"
	}
	outcome = m.outcomeWord(kind.status)
	if outcome == "fail" && !m.listsWord("fail", kind.status) && m.listsWord("info", anyOtherStatus) {
		outcome = "" // the user has said that an error which is not listed may have had an effect
	}
	// The mapping's word for any other status must not erase an answer.
	if outcome != "" || kind.status == "" || kind.statusIsNull || m.meaningOf(kind.status) != "" {
		return kind.status, outcome
	}
	return anyOtherStatus, m.outcomeWord(anyOtherStatus)
}

// meaningOf returns "refused" or "missing" for a status that is an answer for any operation, and otherwise "". A bare
// false, no or 0 is not an answer: in a status column, false stands for any error, and 0 usually for success.
func (m *Mapping) meaningOf(status string) string {
	switch word := history.WordOfText(status); {
	case m.answerWord(status) == "accepted":
	case m.answerWord(status) == "refused", word == history.WordRefusal, word == history.WordConflict:
		return "refused"
	case word == history.WordNotFound:
		return "missing"
	}
	return ""
}

// outcomeOfType returns what the type of an event says: start, end, an outcome, or "" if it is unknown.
func (m *Mapping) outcomeOfType(eventType string) string {
	if m.columns["type"] == nil {
		return ""
	}
	word := m.typeWord(eventType, "start", "end")
	// Beside a column of outcomes, a type such as "done" says only that the call ended, unless the mapping says more.
	if word == "ok" && m.columns["outcome"] != nil && !m.listsWord("ok", eventType) && m.answerWord(eventType) == "" {
		return "end"
	}
	return word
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
func (r *tableReader) checkStatus(row *tableRow, u *rule, f string, out history.Value) error {
	// Without ok=, every status is a known word.
	if r.m.words["ok"] == nil || u.acknowledgment == "" || history.WordOf(out) != history.WordBlank || !r.mayBeDeclined(f) {
		return nil
	}
	name := "outcome"
	if r.x == nil && r.m.columns[name] == nil {
		name = "type"
	}
	status, _ := r.get(row, name) // an error was reported when the outcome was read
	status.text = u.acknowledgment
	first, seen := r.firstStatus[f]
	if !seen {
		r.firstStatus[f] = status
	}
	if !seen || strings.EqualFold(first.text, status.text) {
		return nil
	}
	for _, c := range [...]cell{status, first} {
		if history.WordOfText(c.text).Result() != history.ResultSucceeded && r.m.answerWord(c.text) == "" {
			return r.fail(c, name, "%s has both the status %s and %s, and Pinyon does not know what %s means; add "+
				"refused=%[4]s to the mapping if the store declined the operation, or accepted=%[4]s if it took effect",
				f, ingest.OrNone(first.text), ingest.OrNone(status.text), ingest.OrNone(c.text))
		}
	}
	return nil
}

// unmappedStatus returns the error for a row whose status the mapping assigns to no outcome.
func (r *tableReader) unmappedStatus(row *tableRow) error {
	c, err := r.get(row, "outcome")
	if err != nil {
		return err
	}
	if r.m.meaningOf(c.text) != "" {
		return r.fail(c, "outcome", "the status %s has no meaning yet; add it to ok= if it is the store's answer about "+
			"the key, so that it is checked", ingest.OrNone(c.text))
	}
	return r.fail(c, "outcome", "the status %s has no meaning yet; map it with ok= if the store answered, refused= if its "+
		"answer was no, fail= if the operation certainly had no effect, or info= if that is unknown. Only answers are checked",
		ingest.OrNone(c.text))
}
