package propose

// This file offers columns as hints. What a hint means is an oracle's to say, so no draft maps one by itself.

import (
	"fmt"
	"slices"

	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

const whatHintsAre = "A hint shows the store's order, and is checked by the oracle that --oracle names"

// askForHints returns a question if the user has named an oracle, which would have nothing to read.
func (t *table) askForHints() error {
	if len(t.given.Hints) == 0 || len(t.stated.only("hint")) > 0 {
		return nil
	}
	offer := func(hint string) string {
		column := "COLUMN"
		if slices.Contains(columnsOf(t.rows), hint) {
			column = hint
		}
		return phrase.ShellWord(assignment("hint."+hint, "", []string{column}))
	}
	return fmt.Errorf("the oracle needs hints. Name the columns of those that the log has, with %s in --map",
		phrase.Join(slices.Compact(algo.Sorted(t.given.Hints)), ", ", offer))
}

// logPositionWords name the position of a write in a replicated log, or how far a replica has applied that log.
const logPositionWords = "gtid lsn"

// asHint returns the assignments that make a hint of a column, or "" if the column is unlike one in the rows of op.
func (t *table) asHint(op *operation, column string) string {
	name := "hint." + ownName(column)
	mayOrder := op.hasIntegers(column) || named(column, versionWords+" "+positionWords+" "+logPositionWords)
	if !mayOrder || len(texts(t.rows, column)) < 2 || t.stated.has(name) {
		return ""
	}
	// Under these names, the oracle applied-index can read them.
	isFilledBy := func(verbs string) bool { return len(filling(t.rowsOf(verbs), column)) > 0 }
	if named(column, logPositionWords) && isFilledBy(storingVerbs) && isFilledBy(readingVerbs) && t.stated.only("hint") == nil {
		return assignment("hint.index", "", []string{column}) + "," + assignment("hint.applied", "", []string{column})
	}
	return assignment(name, "", []string{column})
}
