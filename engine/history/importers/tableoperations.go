package importers

import (
	"strings"

	"pinyon/internal/opname"
)

// What a cell means depends on the operation of its row: one column may hold the input of an add and the result of a
// remove. This file answers such questions from the chosen model, and otherwise from the operation's name.

// operationNamed returns what the name f means in the rows of the table.
func (r *tableReader) operationNamed(f string) *resolved {
	if r.txns != nil { // statements are steps of the model, and not its operations
		return r.src.plainNames.resolve(f)
	}
	return r.src.names.resolve(f)
}

// onlyReads reports whether the result of the operation f is the value or element that it found, or says whether its
// object exists.
func (r *tableReader) onlyReads(f string) bool {
	operation := r.operationNamed(f)
	return operation.kind.Finds() || operation.Name == "lookup" || f == "stat" || f == "head"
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
	onlyStores := !operation.HasOutput && (operation.kind.ReturnsNoValue() || operation.kind.Stores())
	return f != "" && !r.onlyReads(f) && !onlyStores && !isScan(f) && !isTransaction(f)
}

// takesNoInput reports whether an operation has a result, and no input.
func (r *tableReader) takesNoInput(operation *resolved) bool {
	// The result of a delete is optional, and logs also repeat the value that it deleted.
	isDeclared := operation.HasOutput && !operation.HasInput && !operation.kind.ReturnsNoValue()
	return isDeclared || operation.kind.Finds() ||
		operation.squeezed == "incrementandget" || operation.squeezed == "decrementandget"
}

// hasTwoValues reports whether the operation may take a value and return one, so that a single cell may be either.
func hasTwoValues(op *resolved) bool {
	answersYesOrNo := op.kind.IsConditional() || op.kind.ReturnsNoValue() || op.succeedsByEcho()
	isToldByForm := op.kind == opname.Transaction || isScan(op.Name)
	hasBoth := op.HasInput && op.HasOutput || op.kind == opname.Receive || op.Name == "swap"
	return hasBoth && !answersYesOrNo && !isToldByForm
}

// NeedsOwnCell reports whether a mapping that has one column for inputs and outputs must say which of the two the
// operation f has there. vocabulary may be nil.
func NeedsOwnCell(f string, vocabulary Vocabulary) bool {
	op := (&resolver{vocabulary: vocabulary}).resolve(f)
	return hasTwoValues(op) && !isIncrement(op) && !op.kind.Finds()
}

// isIncrement reports whether the operation has a name such as incr or decr-by.
func isIncrement(op *resolved) bool {
	_, isListed := amountNames[strings.TrimSuffix(op.squeezed, "by")]
	return isListed
}

// amountNames lists the operations whose input is optional, so that one value may be either the amount or the new
// count, as with Redis's INCR. Each has the two names that say which.
var amountNames = map[string]struct{ amount, newCount string }{
	"inc": {"incr-by", "increment-and-get"}, "incr": {"incr-by", "increment-and-get"},
	"dec": {"decr-by", "decrement-and-get"}, "decr": {"decr-by", "decrement-and-get"},
	"increment": {"incr-by", "increment-and-get"}, "decrement": {"decr-by", "decrement-and-get"},
}
