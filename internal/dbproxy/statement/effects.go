package statement

// This file finds whether an SQL statement adds up, and what it does to its transaction.

import "slices"

// mayChangeRows has the first words of the statements that insert, update or delete. Others, such as EXPLAIN and GRANT,
// may have those words without doing so. SET is for MariaDB's SET STATEMENT ... FOR.
var mayChangeRows = setOf("insert replace update delete merge with copy load set")

// findEffects sets IsInsert, IsDelete and AddsUp for one statement, whose tables are in s.
func findEffects(one tokens, s *Statement) {
	first := one.keyword(0)
	if !mayChangeRows[first] || len(s.Changes) == 0 {
		return
	}
	s.IsInsert = first == "replace" || first == "copy" || first == "load"
	replaces := first == "replace" || first == "merge"
	for i := range one {
		switch before := one.keyword(i - 1); one.keyword(i) {
		case "insert":
			s.IsInsert = s.IsInsert || before != "." && one.keyword(i+1) != "("
		case "delete":
			s.IsDelete = s.IsDelete || before != "."
		case "update":
			replaces = replaces || before == "do" || before == "key" && one.keyword(i-2) == "duplicate"
		}
	}
	s.AddsUp = s.IsInsert && !replaces || addsToColumn(one)
}

// addsToColumn reports whether a statement has an assignment such as n = n + 1.
func addsToColumn(one tokens) bool {
	column := "" // to which the current assignment is made
	for i, clause := range one.clauses() {
		if clause != "set" || !one[i].isName() {
			continue
		}
		start, end := i, i+1 // of the name with its qualifiers
		for one.keyword(start-1) == "." && i-start < 4 {
			start -= 2
		}
		if before := one.keyword(start - 1); one.keyword(end) == "=" && (before == "set" || before == "," || before == "update") {
			column = one[i].lower
		}
		if one[i].lower != column || one.keyword(start) == "excluded" { // that is the value that was to be inserted
			continue
		}
		if function := one.keyword(start - 2); one.keyword(start-1) == "(" && (function == "coalesce" || function == "ifnull") {
			start -= 2
			end += 1 + slices.IndexFunc(one[end:], func(t token) bool { return t.keyword() == ")" })
		}
		if one.keyword(end) == "+" || one.keyword(end) == "-" || one.keyword(start-1) == "+" {
			return true
		}
	}
	return false
}

// partOf says what one statement does to its transaction.
func partOf(one tokens, dialect Dialect) Part {
	first, second := one.keyword(0), one.keyword(1)
	savepoint := hashOf(one[len(one)-1].lower)
	switch {
	case first == "savepoint":
		return Part{Action: SetSavepoint, Savepoint: savepoint}
	case first == "release":
		return Part{Action: ReleaseSavepoint, Savepoint: savepoint}
	case first == "rollback" && (second == "to" || one.keyword(2) == "to"):
		return Part{Action: RollbackToSavepoint, Savepoint: savepoint}
	case first == "rollback", first == "abort", first == "xa" && second == "rollback":
		return Part{Action: Rollback}
	case first == "commit", first == "end" && !dialect.IsMySQL:
		return Part{Action: Commit}
	case dialect.IsMySQL && (first == "begin" && second != "not" || first == "start" || first == "lock"):
		return Part{Action: CommitAndBegin}
	}
	return Part{}
}
