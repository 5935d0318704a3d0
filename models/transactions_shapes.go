package models

// This file declares the steps that the transactional models take and return. The declarations word the errors and the
// help. The parser in transactions.go accepts the same steps straight from their text, which is much faster, and leaves
// anything else to these shapes.

import (
	"cmp"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/models/internal/decode"
)

// stepKinds returns the kinds of step in an input or, if filled is true, in an output.
func (d *txnFormat) stepKinds(filled bool) []decode.StepKind {
	key := decode.Required("key", decode.Anything)
	value := decode.Required("value", decode.Anything)
	if d.update == spec.CellAdd {
		value = decode.Required("amount", decode.Integer)
	}
	// An input has a placeholder where the output has a result. In a history that records no calls, it has the result
	// too, and txnFormat.answers compares the two.
	result := decode.Optional("null", decode.Anything)
	rows := result
	if filled {
		result = d.resultOfRead()
		rows = decode.Required("rows", scannedRows)
	}
	kinds := []decode.StepKind{
		{Verbs: []string{"r", "read", decode.VerbReadMissing}, Key: key, Value: result},
		{Verbs: d.updateVerbs, Key: key, Value: value},
	}
	if !d.hasTableSteps {
		return kinds
	}
	// The further verbs differ only for the rule in transactions_rows.go, so they count as spellings here.
	kinds[1].Verbs = []string{"w", "write", verbUpdate, verbUpdateExisting}
	return append(kinds,
		decode.StepKind{Verbs: []string{verbInsert, verbCreate}, Key: key, Value: value},
		decode.StepKind{
			Verbs: []string{verbDelete, verbDeleteExisting}, Key: key, Value: decode.Optional("null", deleteAnswer),
		},
		decode.StepKind{Verbs: []string{verbScan}, Key: decode.Required("range", rangeShape), Value: rows},
	)
}

// resultOfRead returns the last part of a read in an output.
func (d *txnFormat) resultOfRead() decode.Field {
	name, form := "value", "a value"
	switch {
	case d.update == spec.CellAdd:
		name, form = "count", "an integer, or null for 0"
	case d.read != spec.CellRead:
		name, form = "elements", "a list, or null for an empty one"
	}
	isResult := func(v history.Value) bool { return d.isResult(v.Literal()) }
	return decode.Required(name, decode.Anything.Where(form, isResult))
}

// The shapes of the parts of the steps on rows.
var (
	deleteAnswer = decode.Anything.Where("null, true or false (no row)", func(v history.Value) bool {
		return v == history.Null || v.Kind() == history.KindBool
	})
	scannedRows = decode.Checked(rowsDoc, func(r decode.Recorded) (want string) {
		return textStep{key: r.In.Literal(), value: r.Out.Literal()}.checkScan(true)
	})
)

// operationTable returns the model's table of operations, whose only row is txn. result is appended to the description
// of its output.
func (d *txnFormat) operationTable(
	result string, aliases ...string,
) []decode.Operation[history.Literal, history.Literal] {
	asked := d.stepKinds(false)
	// A transaction without reads may just answer "done".
	acknowledgement := decode.Custom("", func(r decode.Recorded) (history.Value, bool) {
		reads, _ := d.checkInput(r.In.Literal())
		return history.Absent, !reads && r.Acknowledges()
	})
	const filledIn = "the steps of the input with the reads filled in"
	return []decode.Operation[history.Literal, history.Literal]{{
		OpDoc:      OpDoc{F: "txn", Aliases: append([]string{"transaction", "tx", "read", "write"}, aliases...)},
		Completion: decode.CompletionIsSteps,
		Takes:      decode.Steps(asked...).Noting("also the verbs " + decode.OtherVerbs(asked) + ", or keywords"),
		Input: func(steps history.Value) (in history.Literal, want string) {
			// The shape takes read-missing for a spelling of a read, which may have any value.
			_, ok := d.checkInput(steps.Literal())
			return steps.Literal(), decode.Unless(ok, `steps in which "read-missing" has the value null`)
		},
		Returns: decode.OneOf(acknowledgement, decode.Steps(d.stepKinds(true)...)).Called(filledIn).
			Noting(strings.TrimPrefix(result, ", ")),
		Output: func(r decode.Recorded) (out history.Literal, known bool, want string) {
			if _, ok := d.fills(r.In.Literal(), r.Out.Literal()); !ok {
				// The false forbids a write whose value only the output has.
				return "", false, cmp.Or(decode.WantSameWrites(r.In, r.Out, false), filledIn)
			}
			return r.Out.Literal(), true, ""
		},
		Verbatim: d.verbatim,
	}}
}
