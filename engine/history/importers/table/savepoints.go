package table

// This file carries out the savepoints of a log of statements. The statements that a transaction rolls back to a
// savepoint become a failed transaction of their own. So a read of one of their writes is an aborted read, and their
// own reads are not checked, since a server may release their locks.

import (
	"cmp"
	"slices"
	"strings"

	"pinyon/engine/history"
)

func isSavepointStatement(f string) bool {
	return f == "savepoint" || f == "release" || f == "rollback-to"
}

// savepointKeywords are the words that may stand before the name of a savepoint.
var savepointKeywords = []string{"release", "rollback", "abort", "work", "transaction", "tran", "txn", "tx", "to"}

// savepointName returns the name of the savepoint in a row, in lower case, or Absent. It stands at the end of the
// statement, or else in the column for the key or the input.
func (r *tableReader) savepointName(row *tableRow) history.Value {
	// Errors in these cells have been reported.
	statement, _ := r.get(row, "f")
	key, _ := r.get(row, "key")
	in, _ := r.get(row, "in")
	var words []string
	if StatementName(statement.text) != "" { // otherwise op.NAME has translated it
		words = statementWords(statement.text)
	}
	for len(words) > 0 && slices.Contains(savepointKeywords, words[0]) {
		keyword := words[0]
		words = words[1:]
		if keyword == "to" || keyword == "release" {
			break
		}
	}
	if len(words) > 0 && words[0] == "savepoint" {
		words = words[1:]
	}
	if len(words) == 0 {
		words = statementWords(cmp.Or(key.text, in.text))
	}
	if len(words) == 0 {
		return history.Absent
	}
	return history.String(strings.Trim(strings.Join(words, "_"), "\"`'"))
}

// applySavepoints moves the rows of an attempt that were rolled back to a savepoint into new attempts.
func (r *tableReader) applySavepoints(a *attempt) error {
	h := r.x.H
	// kept is filtered in place. savepoints has the positions in kept of those that are in force.
	kept := a.rows[:0]
	var savepoints []int
	for _, i := range a.rows {
		f := h.F(i)
		if !isSavepointStatement(f) || h.Outcome(i) != history.OK {
			kept = append(kept, i)
			continue
		}
		if a.autocommitted {
			return r.failAt(h, i, "f", "this %s is outside any transaction; log the begin and the commit around it", f)
		}
		if f == "savepoint" {
			savepoints = append(savepoints, len(kept))
			kept = append(kept, i)
			continue
		}
		// A name may be used again, and then means the latest savepoint. So does a missing name.
		name := r.txns.rows[i].savepoint
		k := len(savepoints) - 1
		for k >= 0 && name != history.Absent && r.txns.rows[kept[savepoints[k]]].savepoint != name {
			k--
		}
		if k < 0 {
			return r.failAt(h, i, "f", "this %s names no savepoint that is in force in its transaction; log the "+
				"savepoint with the same name", f)
		}
		if f == "release" {
			savepoints = savepoints[:k]
		} else {
			// The savepoint itself stays in force.
			savepoints = savepoints[:k+1]
			r.undo(kept[savepoints[k]+1:])
			kept = kept[:savepoints[k]+1]
		}
		kept = append(kept, i)
	}
	a.rows = kept
	return nil
}

// undo makes a failed attempt of the reads and writes among some rows.
func (r *tableReader) undo(rows []int) {
	rows = slices.DeleteFunc(slices.Clone(rows), func(i int) bool { return isSavepointStatement(r.x.H.F(i)) })
	if len(rows) > 0 {
		r.txns.attempts = append(r.txns.attempts, &attempt{rows: rows, end: "abort", undone: true})
	}
}
