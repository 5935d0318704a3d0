package statement

// This file makes the shape of an SQL statement: the set of its words, each with its clause and the operator after it.
// A set has no order and no counts, because lists differ in length, and some frameworks list the columns in another
// order in each process.

import (
	"slices"
	"strings"
)

var (
	// These statements name a savepoint, a cursor or a prepared statement. Drivers number such names.
	hasGeneratedName = setOf("savepoint release rollback prepare execute deallocate declare fetch move close")
	// These words stand where another execution of the same code may have a literal.
	valueWords = setOf("null default")
	// These words begin a clause. None can stand inside an item of a list, so the items may come in any order.
	clauseStarts = setOf("select set where having order returning")
	// After these words, a minus is the sign of a value.
	beforeValue = setOf("select where and or not between when then else limit offset interval to")
	operators   = setOf("+ - * / % < > = ! | & ^ ~")
)

// clauses returns for each token the word that began its clause, or "" if none has begun.
func (ts tokens) clauses() []string {
	clauseOf := make([]string, len(ts))
	open := []string{""} // by the depth of parentheses
	for i := range ts {
		last := len(open) - 1
		switch keyword := ts.keyword(i); {
		case keyword == "(":
			open = append(open, open[last])
		case keyword == ")" && last > 0:
			open = open[:last]
		case clauseStarts[keyword] && ts.keyword(i-1) != ".":
			open[last] = keyword
		case keyword == "update" && ts.keyword(i-1) == "key": // ON DUPLICATE KEY UPDATE
			open[last] = "set"
		}
		clauseOf[i] = open[len(open)-1]
	}
	return clauseOf
}

// operatorAfter returns the operator whose left side ends at index i, without the sign of a value after it.
func (ts tokens) operatorAfter(i int) string {
	if beforeValue[ts.keyword(i)] || ts[i].kind == symbol && ts.keyword(i) != ")" {
		return ""
	}
	var operator strings.Builder
	for i++; operators[ts.keyword(i)] && (operator.Len() == 0 || ts.keyword(i) != "-"); i++ {
		operator.WriteString(ts.keyword(i))
	}
	return operator.String()
}

// generatedNames returns the names with a digit that a statement gives to something, such as the alias in "FROM t U0".
func generatedNames(one tokens, tables []string) map[string]bool {
	names := map[string]bool{}
	for i, t := range one {
		isAlias := one.keyword(i-1) == "as" || one.keyword(i+1) == "." || i > 0 && slices.Contains(tables, one[i-1].lower)
		if hasDigit(t.lower) && (isAlias || hasGeneratedName[one.keyword(0)]) {
			names[t.lower] = true
		}
	}
	return names
}

// isTimeOfChange reports whether a column has a name such as updated_at. A framework that updates only the changed
// columns leaves it out if the row was last written within the same second.
func isTimeOfChange(name string) bool {
	return strings.Contains(name, "updated") || strings.Contains(name, "modified")
}

// addShape adds the elements of the shape of one statement, which mentions these tables.
func addShape(shape map[string]bool, one tokens, tables []string) {
	for _, table := range tables {
		shape["table "+table] = true
	}
	generated := generatedNames(one, tables)
	for i, clause := range one.clauses() {
		name, operator := one[i].lower, one.operatorAfter(i)
		if valueWords[one.keyword(i)] || generated[name] && one.keyword(i-1) != "." {
			name = ""
		}
		if one.keyword(i+1) == "." { // a qualifier may stand only before a column that is left out
			clause = ""
		}
		mayBeLeftOut := clause == "set" && operator == "=" && isTimeOfChange(name)
		if name+operator != "" && !mayBeLeftOut {
			shape[clause+" "+name+operator] = true
		}
	}
}
