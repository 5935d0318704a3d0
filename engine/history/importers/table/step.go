package table

// This file turns one statement of a log into the steps of a transaction, as the transactional models take them.
// For example, a select of x that returned 5 becomes ["r", x, 5], and an update of x that changed no row becomes
// ["read-missing", x, null]. txn.go calls stepsOfStatement for each row, and
// grammar.go interprets results. A writing statement without a result counts as a write.

import (
	"cmp"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
)

// accumulatingSteps lists the models in which a row is only added to and never overwritten, each with the verb of
// its one updating step.
var accumulatingSteps = map[string]string{"txn-counter": "add", "txn-set": "add", "list-append": "append"}

// missingRowStep is the read of a statement that counted no row. An empty result may also be a row that holds NULL.
func missingRowStep(key history.Value) ingest.RowStep {
	return ingest.WriteStep("read-missing", key, history.Null)
}

// loggedStatement is a row that reads or writes.
type loggedStatement struct {
	// f is the name of the statement, such as read, insert or update-if. See statementForms in grammar.go.
	f                  string
	key, value, result history.Value
	// at locates the row, for errors.
	at cell
	// transaction is the outcome of the transaction that the statement belongs to.
	transaction history.Outcome
}

// stepsOfStatement returns the steps of a statement. One that did nothing and learned nothing has none.
func (r *tableReader) stepsOfStatement(s loggedStatement) ([]ingest.RowStep, error) {
	switch {
	case s.f == "read" || s.f == "scan":
		step, err := r.stepOfSelect(s)
		return []ingest.RowStep{step}, err
	case s.key == history.Absent:
		return nil, r.fail(s.at, "key", "this %s has no key", s.f)
	case s.key.Kind() == history.KindObject:
		return nil, r.fail(s.at, "key", "this %s has the range %s as its key, but only a select can have a range; "+
			"log one statement for each row that it changed. Write a key of several columns as a list",
			s.f, ingest.OrNone(s.key.Text()))
	case s.f == "delete" || s.f == "delete-if":
		return r.stepsOfDelete(s)
	}
	return r.stepsOfWrite(s)
}

// isBlank reports whether the input of a statement says nothing. Programs that log structs fill unused fields with
// "" or 0 (isZero).
func isBlank(input history.Value) bool { return ingest.OrNull(input) == history.Null || isZero(input) }

// stepOfSelect returns a read of one key, or a scan if the key or else the input is a range.
func (r *tableReader) stepOfSelect(s loggedStatement) (ingest.RowStep, error) {
	target := cmp.Or(s.key, s.value)
	hasInput := !isBlank(s.value) && s.value != target && s.value != s.result
	switch {
	case hasInput:
		return ingest.RowStep{}, r.fail(s.at, "in",
			"this %s has the input %s beside its key; write a condition as part of "+
				`a range, as in {"prefix": "a/", "where": "value > 3"}`, s.f, ingest.OrNone(ingest.FName(s.value)))
	case target.Kind() == history.KindObject:
		rows, err := r.rowsRead(s.result, s.at)
		return ingest.RowStep{Verb: "scan", Key: target, Input: history.Null, Output: rows}, err
	case s.f == "scan":
		return ingest.RowStep{}, r.fail(s.at, "key",
			`this scan has no range, such as {"prefix": "a/"}, or {} for everything`)
	case s.key == history.Absent:
		return ingest.RowStep{}, r.fail(s.at, "key", "this read has no key")
	}
	found, err := r.valueRead(s.result, s.at)
	if _, isCount := parseCommandTag(s.result); isCount {
		return missingRowStep(s.key), err
	}
	return ingest.ReadStep(s.key, found), err
}

// stepsOfWrite returns the steps of any statement but a select or a delete.
func (r *tableReader) stepsOfWrite(s loggedStatement) ([]ingest.RowStep, error) {
	if r.m.oneColumn() {
		if _, isTag := parseCommandTag(s.value); isTag {
			// The one column holds the result here, which is enough if the statement wrote nothing.
			s.result = s.value
			s.value = history.Absent
		}
	}
	effect, err := r.effectOf(s.f, s.value, s.result, s.at)
	switch {
	case err != nil:
		return nil, err
	case effect == effectNoRow && s.f == "update":
		r.noteMissingRow(s)
		return []ingest.RowStep{missingRowStep(s.key)}, nil
	case effect == effectNoRow, effect == effectRefused:
		return nil, nil
	case s.value == history.Absent:
		return nil, r.fail(s.at, "in", "this %s has no value", s.f)
	}
	switch s.f {
	case "insert":
		if step := accumulatingSteps[r.opts.Model]; step != "" {
			return nil, r.fail(s.at, "f", "the model %s has no insert; if it gives a new row its first amount or "+
				"element, add op.insert=%s", r.opts.Model, step)
		}
		// A create step is a write that cannot overwrite an existing row.
		return []ingest.RowStep{ingest.WriteStep("create", s.key, s.value)}, nil
	case "write":
		return []ingest.RowStep{ingest.WriteStep("w", s.key, s.value)}, nil
	case "update", "update-if":
		if r.countedRow(s) {
			return []ingest.RowStep{ingest.WriteStep("update-existing", s.key, s.value)}, nil
		}
		return []ingest.RowStep{ingest.WriteStep("update", s.key, s.value)}, nil
	case "cas":
		pair, _ := s.value.Elems()
		if len(pair) != 2 {
			return nil, r.fail(s.at, "in", "a cas needs the expected and the new value, as with in=old+new; "+
				"if the log has only the new value, name the statement update-if")
		}
		return []ingest.RowStep{ingest.ReadStep(s.key, pair[0]), ingest.WriteStep("w", s.key, pair[1])}, nil
	}
	return []ingest.RowStep{ingest.WriteStep(s.f, s.key, s.value)}, nil
}

// stepsOfDelete returns the step of a delete, if any. The output of a delete step is false if it found no row, and
// its input is true if the transaction is pending and the delete is known to have found the row.
func (r *tableReader) stepsOfDelete(s loggedStatement) ([]ingest.RowStep, error) {
	effect, err := r.effectOfDelete(s)
	step := ingest.RowStep{Verb: "delete", Key: s.key, Input: history.Null, Output: history.Null}
	switch {
	case err != nil:
		return nil, err
	case effect == effectRefused, effect == effectNoRow && s.f == "delete-if":
		return nil, nil
	case effect == effectNoRow && s.transaction != history.OK:
		// A pending or failed transaction has no output that could say false, and its delete would count as a
		// possible write. So record only that the row was missing.
		step = ingest.ReadStep(s.key, history.Null)
	case effect == effectNoRow:
		step.Output = history.False
		if !r.m.oneColumn() && !isBlank(s.value) { // the value may be a condition
			r.noteMissingRow(s)
		}
	case effect == effectChanged && s.transaction == history.Info:
		step.Input = history.True // if the transaction commits, the row is certainly gone
	case effect == effectChanged && r.countedRow(s):
		step.Verb = "delete-existing"
	}
	return []ingest.RowStep{step}, nil
}

// countedRow reports whether the result of a statement that changed its row also says that it found that row, as a
// count of rows does. Many clients log true or "ok" for every statement that succeeds, or repeat the written value.
func (r *tableReader) countedRow(s loggedStatement) bool {
	result := s.result
	if result == history.Absent && r.m.oneColumn() {
		result = s.value
	}
	_, isTag := parseCommandTag(result)
	isCount := s.result == history.Int(1) && !(r.echoes && s.result == s.value)
	return s.transaction != history.Fail && (isTag || isCount)
}

// effectOfDelete is effectOf for a delete. If inputs and outputs share a column, that column may hold either the
// result or the value that was deleted.
func (r *tableReader) effectOfDelete(s loggedStatement) (effect, error) {
	if !r.m.oneColumn() || s.result != history.Absent {
		return r.effectOf(s.f, s.value, s.result, s.at)
	}
	_, isTag := parseCommandTag(s.value)
	switch {
	// 0 may be a count of rows or the deleted value, so the row is refused with an error.
	case s.value == history.Int(0):
		return 0, r.ambiguousResult(s.f, s.value, s.at)
	case !isTag && history.ResultOf(s.value) == history.ResultOther:
		return effectChanged, nil
	}
	return r.effectOf(s.f, history.Absent, s.value, s.at)
}

// noteMissingRow tells the user, once for each verb, that a statement which changed no row is taken as evidence
// that the row was missing. The log does not show whether the statement had a condition that was false instead.
func (r *tableReader) noteMissingRow(s loggedStatement) {
	if s.transaction == history.OK {
		r.warnOnce(s.f, r.rep.WarnMayAccuse, "the %s on line %d changed no row, which is checked as finding the row "+
			"missing. %s", s.f, s.at.line, conditionAdvice(s.f))
	}
}
