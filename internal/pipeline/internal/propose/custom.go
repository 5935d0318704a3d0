package propose

// This file drafts the operations of a custom model. Their names say nothing about their cells, so they all have one
// verb, and their inputs and outputs go to the model as they are. Whatever the names of the columns leave open is a
// question, since a model program may well crash on a wrong guess.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/models"
)

// customVerb is the verb of every operation of a custom model.
const customVerb = "(custom)"

// inputWords name a column with the whole input of an operation.
const inputWords = "in input arg args argument arguments params parameters " + amountWords

// findCustomValues finds the input and the output of an operation of a custom model.
func (t *table) findCustomValues(op *operation) {
	// A column of nothing but words such as OK and timeout is a status, even if it is called result.
	isOutput := func(c string) bool {
		return named(c, resultWords) && !t.taken[c] && !algo.All(texts(t.rows, c), isOutcomeWord)
	}
	isInput := func(c string) bool { return named(c, inputWords) && op.sends(c) }
	op.set("out", t.pick(t.wholeCells(op), wanted{name: "out." + op.name, orElse: isOutput}))
	op.set("in", t.pick(t.wholeCells(op), wanted{name: "in." + op.name, orElse: isInput}))
	// A column that is called value may be either.
	name := t.nameInModel(op)
	doc, isDeclared := t.declarationOf(op)
	usual := &operation{verb: keyValues.verbNamed([]string{name})}
	switch {
	case doc.In != "", !isDeclared && usual.is(storingVerbs):
		t.pickFor(op, "in", wanted{words: "value val", must: op.sends})
	case isDeclared, slices.Contains(t.given.Custom.Traits.Reads, name), usual.is("get"):
		t.pickFor(op, "out", wanted{words: "value val"})
	}
}

// nameInModel returns the name by which a custom model gets op.
func (t *table) nameInModel(op *operation) string {
	return cmp.Or(t.stated.one("op."+op.name), op.name)
}

// declarationOf returns what a custom model says about op. Only a YAML model lists its operations.
func (t *table) declarationOf(op *operation) (doc models.OpDoc, ok bool) {
	for _, doc := range t.given.Custom.Ops {
		if strings.EqualFold(doc.F, t.nameInModel(op)) {
			return doc, true
		}
	}
	return doc, false
}

// findEmptyOutputs deals with the operations of a custom model whose results are all empty. Such an operation may
// return nothing, but it may also have returned null each time, as a read of a store that loses all writes does.
func (t *table) findEmptyOutputs() error {
	operations := t.having(customVerb)
	column := cmp.Or(algo.Map(operations, func(op *operation) string { return op.column("out") })...)
	for _, op := range algo.Filter(operations, func(op *operation) bool { return op.column("out") == "" }) {
		doc, isDeclared := t.declarationOf(op)
		question := fmt.Sprintf("Did %s return null, or does it have no result?", op.name)
		switch {
		case isDeclared && doc.Out == "": // the model expects no result
		case column == "":
			return lacks("out.OPERATION", "any result")
		case op.taken[column], len(filling(op.rows, column)) > 0:
		case isDeclared, t.choose(question, inMap("out."+op.name, column), inMap("unused."+op.name, column)) == 0:
			op.set("out", column)
		}
	}
	return nil
}

// isOutcomeWord reports whether a text only says how a call ended.
func isOutcomeWord(text string) bool {
	word := guessWord(text)
	return !isNumber(text) && (word == history.WordSuccess || word == history.WordError || word == history.WordTimeout)
}

// wholeCells returns the free columns of op, and the objects that they are fields of. It leaves out an object with a
// status, which may be only the envelope of a value.
func (t *table) wholeCells(op *operation) []string {
	free := t.free(op)
	cells := slices.Clone(free)
	for _, column := range free {
		object := column[:max(0, strings.LastIndex(column, "."))]
		isItsStatus := func(c string) bool { return strings.HasPrefix(c, object+".") && statusRoleOf(c) != noStatus }
		if len(filling(op.rows, object)) > 0 && !slices.Contains(cells, object) &&
			!slices.ContainsFunc(free, isItsStatus) {
			cells = append(cells, object)
		}
	}
	return cells
}

// readingsOfCustomError returns what an output that looks like an error may signal, the likeliest first.
func readingsOfCustomError(text string) []signal {
	if guessWord(text) == history.WordTimeout {
		return []signal{indefinite}
	}
	return []signal{answered, indefinite, failed}
}

// askForCustomAnswer returns a question if the status of an operation of a custom model says no. The model may expect
// that answer in any form.
func (t *table) askForCustomAnswer(op *operation) error {
	for _, r := range op.rows {
		saysNo := slices.Contains([]signal{no, refusal, conflict, notFound}, r.signal)
		if op.is(customVerb) && saysNo && t.stated.meaningOf(op, r.status()) == "" {
			return fmt.Errorf("it does not know what %s on line %v means to the model. "+
				"Either it is the result (%s), or %s", r.status(), r.line, inMap("out."+op.name, "COLUMN"),
				strings.Join(readingsOf(r, r.status(), answered, notFound, failed), ", or "))
		}
	}
	return nil
}
