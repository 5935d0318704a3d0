package propose

// This file tells apart the operations that differ only in an option, such as SET and SET NX. The mapping adds the
// words of an option to the name of its operation.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/logtext"
)

// optionsOf returns the columns that the user has named as options of an operation. If there are none, it returns those
// whose words make its name that of another operation. Any further option is left without a role.
func (t *table) optionsOf(op *operation) []string {
	if stated := t.stated.columns("f." + op.name); stated != nil || op.is("skip") {
		return stated
	}
	return algo.Filter(t.free(op), func(column string) bool {
		return !isResult(column) && algo.All(filling(op.rows, column), func(r *row) bool {
			verb := t.family.verbOf(op.name + logtext.Variant(column, r.cells[column]))
			return verb != op.verb && (verb == "put-if-absent" || verb == "replace") &&
				history.WordOfText(r.text(column)) != history.WordNo
		})
	})
}

// variantsOf returns an operation for each combination of options that the rows of op have.
func (t *table) variantsOf(op *operation) ([]*operation, error) {
	options := t.optionsOf(op)
	if len(options) == 0 {
		return []*operation{op}, nil
	}
	for _, r := range op.rows {
		for _, column := range algo.Filter(options, r.shows) {
			r.name += logtext.Variant(column, r.cells[column])
		}
	}
	variants := groupByName(op.rows)
	t.assign("f."+op.name, options...)
	for _, variant := range variants {
		first := variant.rows[0]
		t.takeUnused(variant)
		variant.hasOptions = variant.name != op.name
		for _, column := range options {
			// The names of the fields of an object are the option, but their values still need a role.
			variant.taken[column] = slices.Contains(first.leaves, column)
		}
		variant.verb = t.verbIn(t.family, variant)
		isPlain := variant.verb == op.verb || slices.ContainsFunc(options, func(c string) bool {
			return history.WordOfText(first.text(c)) == history.WordNo
		})
		// Nothing but the user can say that an option changes nothing, or what it means that one is off.
		switch {
		case !variant.hasOptions:
			variant.verb = op.verb
		case variant.verb == "", isPlain && !t.stated.has("op."+variant.name) && variant.verb != "skip":
			return nil, t.askForVerbs([]*operation{variant})
		}
	}
	return variants, nil
}
