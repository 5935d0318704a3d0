package table

import (
	"strings"

	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/internal/opname"
)

// What a cell means depends on the operation of its row: one column may hold the input of an add and the result of a
// remove. This file answers such questions from the chosen model, and otherwise from the operation's name.

// operationNamed returns what the name f means in the rows of the table.
func (r *tableReader) operationNamed(f string) *ingest.Resolved {
	if r.txns != nil { // statements are steps of the model, and not its operations
		return r.src.PlainNames.Resolve(f)
	}
	return r.src.Names.Resolve(f)
}

// onlyReads reports whether the result of the operation f is the value or element that it found, or says whether its
// object exists.
func (r *tableReader) onlyReads(f string) bool {
	operation := r.operationNamed(f)
	return operation.Kind.Finds() || operation.Name == "lookup" || f == "stat" || f == "head"
}

// returnsOldValue reports whether an operation is a write that returns the value it found. A status cannot stand in for
// that result, since true would be taken for the value.
func returnsOldValue(name string) bool {
	return name == "swap" || name == "get-or-put" || name == "get-and-delete"
}

// mayBeDeclined reports whether the operation f may be one to which a store can answer "no", such as an acquire.
func (r *tableReader) mayBeDeclined(f string) bool {
	if r.txns != nil {
		return tagVerbs[f] != "" || f == "commit"
	}
	operation := r.operationNamed(f)
	onlyStores := !operation.HasOutput && (operation.Kind.ReturnsNoValue() || operation.Kind.Stores())
	return f != "" && !r.onlyReads(f) && !onlyStores && !ingest.IsScan(f) && !ingest.IsTransaction(f)
}

// takesNoInput reports whether an operation has a result, and no input.
func (r *tableReader) takesNoInput(operation *ingest.Resolved) bool {
	// The result of a delete is optional, and logs also repeat the value that it deleted.
	isDeclared := operation.HasOutput && !operation.HasInput && !operation.Kind.ReturnsNoValue()
	return isDeclared || operation.Kind.Finds() ||
		operation.Squeezed == "incrementandget" || operation.Squeezed == "decrementandget"
}

// hasTwoValues reports whether the operation may take a value and return one, so that a single cell may be either.
func hasTwoValues(op *ingest.Resolved) bool {
	answersYesOrNo := op.Kind.IsConditional() || op.Kind.ReturnsNoValue() || op.SucceedsByEcho()
	isToldByForm := op.Kind == opname.Transaction || ingest.IsScan(op.Name)
	hasBoth := op.HasInput && op.HasOutput || op.Kind == opname.Receive || op.Name == "swap"
	return hasBoth && !answersYesOrNo && !isToldByForm
}

// NeedsOwnCell reports whether a mapping that has one column for inputs and outputs must say which of the two the
// operation f has there. vocabulary may be nil.
func NeedsOwnCell(f string, vocabulary ingest.Vocabulary) bool {
	op := (&ingest.Resolver{Vocabulary: vocabulary}).Resolve(f)
	return hasTwoValues(op) && !isIncrement(op) && !op.Kind.Finds()
}

// isIncrement reports whether the operation has a name such as incr or decr-by.
func isIncrement(op *ingest.Resolved) bool {
	_, isListed := amountNames[strings.TrimSuffix(op.Squeezed, "by")]
	return isListed
}

// amountNames lists the operations whose input is optional, so that one value may be either the amount or the new
// count, as with Redis's INCR. Each has the two names that say which.
var amountNames = map[string]struct{ amount, newCount string }{
	"inc": {"incr-by", "increment-and-get"}, "incr": {"incr-by", "increment-and-get"},
	"dec": {"decr-by", "decrement-and-get"}, "decr": {"decr-by", "decrement-and-get"},
	"increment": {"incr-by", "increment-and-get"}, "decrement": {"decr-by", "decrement-and-get"},
}
