package propose

// This file has the one way in which a column gets its role.

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/internal/algo"
	"pinyon/internal/lazyregexp"
	"pinyon/internal/logtext"
	"pinyon/internal/phrase"
)

// test says something about a column.
type test = func(column string) bool

// wanted describes the column for one role. Any of its tests may be nil.
type wanted struct {
	// name is the assignment that states the column, such as key or in.put.
	name string
	// A column qualifies if its name has one of the words, or if it passes the test orElse. It must also pass must.
	words        string
	orElse, must test
	// prefer has tests that decide among the columns that qualify, the most telling first. After those, the order of
	// the words decides.
	prefer []test
}

// pick returns the column for a role: the one that the user has stated, or else the best of the candidates, or "". If
// several are equally good, that is a question.
func (t *table) pick(candidates []string, w wanted) string {
	if stated := t.stated.columns(w.name); stated != nil {
		return stated[len(stated)-1]
	}
	candidates = algo.Filter(candidates, func(c string) bool {
		return (named(c, w.words) || w.orElse != nil && w.orElse(c)) && (w.must == nil || w.must(c))
	})
	narrow := func(isBetter test) {
		if better := algo.Filter(candidates, isBetter); len(better) > 0 {
			candidates = better
		}
	}
	for _, isBetter := range w.prefer {
		narrow(isBetter)
	}
	for _, word := range strings.Fields(w.words) {
		narrow(func(c string) bool { return slices.Equal(logtext.Words(ownName(c)), []string{word}) })
		narrow(func(c string) bool { return named(c, word) })
	}
	if len(candidates) == 0 {
		return ""
	}
	return t.chooseValue(fmt.Sprintf("Which column is meant for %s=?", w.name), w.name, candidates...)
}

// pickFor is pick for a role of one operation, such as in. It gives the role to a column that has none yet, and returns
// that column.
func (t *table) pickFor(op *operation, role string, w wanted) string {
	if op.column(role) == "" {
		w.name = role + "." + op.name
		op.set(role, t.pick(t.free(op), w))
	}
	return op.column(role)
}

// lacks returns the question about a role for which no column qualifies. what says what the column would hold.
func lacks(name, what string) error {
	return fmt.Errorf("no column seems to hold %s; name it with %s", what, inMap(name, "COLUMN"))
}

// chooseValue is choose for a question whose answers are the values of one assignment. It returns the chosen value.
func (t *table) chooseValue(question, name string, values ...string) string {
	return values[t.choose(question, phrase.Each(values, func(value string) string { return inMap(name, value) })...)]
}

// chooseFlag is the same for the values of a flag.
func (t *table) chooseFlag(question, flag string, values ...string) string {
	withFlag := func(value string) string { return flag + " " + phrase.ShellWord(value) }
	return values[t.choose(question, phrase.Each(values, withFlag)...)]
}

// unnamedPart matches the end of a path that names nothing: a position, or a type as DynamoDB and MongoDB write it.
var unnamedPart = lazyregexp.New(`(\.(\d+|\*|[SNB]|BOOL|\$number\w+|\$oid|(string|integer)Value))+$`)

// ownName returns the last name in a path: pk for Item.pk.S.
func ownName(column string) string {
	column = unnamedPart().ReplaceAllString(column, "")
	return column[strings.LastIndex(column, ".")+1:]
}

// named reports whether the own name of a column has one of the words, and under whether any name in its path does.
func named(column, words string) bool { return logtext.HasWord(ownName(column), words) }
func under(column, words string) bool {
	return logtext.HasWord(strings.TrimPrefix(column, answerPrefix), words)
}

// isNamedOnly reports whether the own name of a column has no other words than these.
func isNamedOnly(column, words string) bool {
	allowed := strings.Fields(words)
	return algo.All(logtext.Words(ownName(column)), func(word string) bool { return slices.Contains(allowed, word) })
}

// anyNamed reports whether one of the columns is named with one of the words.
func anyNamed(columns []string, words string) bool {
	return slices.ContainsFunc(columns, func(column string) bool { return named(column, words) })
}

// isPositional reports whether a column is named only by its position in a list or a text.
func isPositional(column string) bool { return isNumber(column[strings.LastIndex(column, ".")+1:]) }

// isOfElements reports whether a column has a field of each element of a list, as records.*.offset does.
func isOfElements(column string) bool { return strings.Contains(column, ".*") }

// Words in the names of the columns that hold what a client sent, and what it got.
const (
	requestWords = "args arg arguments argv params parameters request req input in options opts filter query headers"
	resultWords  = "result results output out reply response resp res ret retval return returned answer rows records"
)

// isResult reports whether a column belongs to the response, by its name.
func isResult(column string) bool {
	first, _, _ := strings.Cut(column, ".")
	return first+"." == answerPrefix || logtext.HasWord(first, resultWords)
}

// isOfResponse reports whether a column is from a response that was a row of its own.
func isOfResponse(column string) bool { return strings.HasPrefix(column, answerPrefix) }

// isArgument reports whether a column belongs to the request, by its name or as a part of a command.
func (t *table) isArgument(column string) bool {
	command, isOpened := strings.CutSuffix(t.f, "0")
	return !isResult(column) && (under(column, requestWords) || isOpened && strings.HasPrefix(column, command))
}

// sends reports whether a column can be an input of an operation: all its rows fill it, and it is no result.
func (op *operation) sends(column string) bool { return isFull(op.rows, column) && !isResult(column) }

// hasOneOf returns a test for whether the rows of an operation have one of the texts in a column.
func (op *operation) hasOneOf(others []string) test {
	return func(column string) bool { return overlap(texts(op.rows, column), others) > 0 }
}

// hasIntegers reports whether all filled cells of a column are integers in the rows of an operation.
func (op *operation) hasIntegers(column string) bool {
	return algo.All(texts(op.rows, column), isNumber)
}

// not returns the opposite of a test.
func not(is test) test { return func(column string) bool { return !is(column) } }
