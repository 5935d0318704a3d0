package table

// This file recognizes updates with optimistic locking in a log of statements. A client then updates a row only if
// the row still has the version that the client read:
//
//	UPDATE t SET value = 'b', version = 8 WHERE id = 'x' AND version = 7
//
// "UPDATE 0" then means that the version had changed, not that the row was missing. A log does not have the text
// of the statement, so the only sign of such a condition is a column that is named for a version.

import (
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/lazyregexp"
)

var versionColumnName = lazyregexp.New(
	`^(expected|old|prev|previous|read|if|where|new|next|row|lock)?(version|ver|revision|rev|etag)$`)

// namesVersion reports whether a column has a name such as version, expected_version or etag. Case, underscores
// and hyphens do not matter.
func namesVersion(name string) bool {
	return versionColumnName().MatchString(strings.Join(statementWords(name), ""))
}

// versionIndex returns which of the two columns of the input (name is "in") or output ("out") is named for a
// version: 0 or 1. It returns -1 if there are not two columns, or if both or neither have such a name.
func (m *Mapping) versionIndex(name string) int {
	columns := m.columns[name]
	if len(columns) != 2 {
		return -1
	}
	isVersion := func(c column) bool { return namesVersion(c.parts[len(c.parts)-1]) }
	switch {
	case isVersion(columns[0]) == isVersion(columns[1]):
		return -1
	case isVersion(columns[0]):
		return 0
	}
	return 1
}

// declaresPlain reports whether the mapping says that a statement has no condition, as op.update=update does.
func (m *Mapping) declaresPlain(verb string) bool { return m.ops[verb] == verb }

// filledVersionColumn returns the name of a column, mapped or not, in which the row has a version, or else "".
func (row *tableRow) filledVersionColumn() (column string) {
	row.eachCell(func(name string, v history.Value) bool {
		if column == "" && namesVersion(name) && !strings.EqualFold(v.Label(), "null") {
			column = name
		}
		return false
	})
	return column
}

// saysNoRow reports whether the result of a statement says that it changed no row.
func saysNoRow(result history.Value) bool {
	if tag, isTag := parseCommandTag(result); isTag {
		return tag.rows == 0
	}
	return history.ResultOf(result) == history.ResultRefused
}

// withCondition returns the name under which the statement f in this row is checked. An update or delete that has
// a version and changed no row becomes update-if or delete-if, which means that its condition was false and
// nothing is concluded. The user is warned once of each. Any other statement keeps its name.
func (r *tableReader) withCondition(row *tableRow, f string) string {
	if f != "update" && f != "delete" || r.m.declaresPlain(f) {
		return f
	}
	result, _ := r.get(row, "out") // an error is reported when the result is read
	if u := r.ruleOf(row, f); u.isOwn && u.replaces(result) {
		result.v = u.answer
	}
	if _, isTag := parseCommandTag(result.v); !saysNoRow(result.v) || r.m.oneColumn() && !isTag {
		return f // in a column for both values and results, 0 is a value
	}
	column := row.filledVersionColumn()
	if column == "" {
		return f
	}
	conditional := f + "-if"
	r.warnOnce(conditional, r.rep.WarnMayHide, "the %s on line %d changed no row and has a version in the column %s, so "+
		"it is taken as refused, which is not checked. Add op.%s=%s to the mapping to confirm that, or op.%s=%s if it "+
		"had no condition and so found the row missing", f, row.line, column, f, conditional, f, f)
	return conditional
}

// versionAdvice lists the ways to check updates that have a condition, the most thorough first.
const versionAdvice = "If one is the expected version and each statement commits by itself, use --model versioned-kv " +
	"with in=value+version. If it is the expected value, use in=old+new with op.update=cas. Otherwise map only the " +
	"new value and add op.update=update-if, which does not check the condition"
