package statement

// This file makes the text and the shape of an SQL statement from its tokens.

import (
	"fmt"
	"hash/fnv"
	"maps"
	"slices"
	"strings"

	"pinyon/internal/phrase"
)

// describeSQL returns nil if sql has only comments and semicolons.
func describeSQL(sql string, dialect Dialect, isCut bool) *Statement {
	all := lex(sql, dialect, isCut)
	s := &Statement{}
	words := map[string]bool{}
	for _, one := range all.split() {
		hideSettings(one)
		findTables(one, s)
		addWords(words, one)
		s.IsCommit = s.IsCommit || commits(one)
	}
	if len(words) == 0 {
		return nil
	}
	if at := slices.IndexFunc(all, func(t token) bool { return t.hasUncertainEnd }); at >= 0 && at+1 < len(all) {
		all = append(all[:at+1], newToken(symbol, "...", true))
	}
	s.Text = shorten(render(all))
	s.Shape = hashOf(strings.Join(slices.Sorted(maps.Keys(words)), " "))
	return s
}

func hashOf(text string) string {
	hash := fnv.New64a()
	hash.Write([]byte(text))
	return fmt.Sprintf("%016x", hash.Sum64())
}

// commits reports whether a statement makes earlier changes visible. In MySQL, to set autocommit may do so too.
func commits(one tokens) bool {
	first := one.keyword(0)
	setsAutocommit := first == "set" && slices.ContainsFunc(one, func(t token) bool { return t.keyword() == "autocommit" })
	return first == "commit" || first == "end" || first == "unlock" || setsAutocommit
}

// split returns the statements between the semicolons.
func (ts tokens) split() []tokens {
	var statements []tokens
	start := 0
	for i := range ts {
		if ts.keyword(i) == ";" {
			statements = append(statements, ts[start:i])
			start = i + 1
		}
	}
	return append(statements, ts[start:])
}

// hideSettings hides the values in "SET name = value", where a string needs no quotes.
func hideSettings(one tokens) {
	if one.keyword(0) != "set" || one.keyword(1) == "statement" { // MariaDB's SET STATEMENT ... FOR has a query in it
		return
	}
	isValue := false
	for i, t := range one {
		if t.keyword() == "select" {
			return
		}
		if isValue && t.isName() {
			one[i] = newToken(literal, "", t.followsSpace)
		}
		isValue = isValue || t.keyword() == "=" || t.keyword() == "to"
	}
}

// These statements name a savepoint, a cursor or a prepared statement. Drivers number such names.
var hasGeneratedName = setOf("savepoint release rollback prepare execute deallocate declare fetch move close")

// These words stand where another execution of the same code may have a literal.
var valueWords = setOf("null default")

// isTimeOfChange reports whether a column has a name such as updated_at. A framework that updates only the changed
// columns leaves it out if the row was last written within the same second.
func isTimeOfChange(name string) bool {
	return strings.Contains(name, "updated") || strings.Contains(name, "modified")
}

// addWords adds the words that make up the shape of a statement. Their order does not count, because some frameworks
// list the columns in another order in each process.
func addWords(words map[string]bool, one tokens) {
	foldsNumbers := hasGeneratedName[one.keyword(0)]
	for _, t := range one {
		mayVary := valueWords[t.keyword()] || foldsNumbers && hasDigit(t.lower) || one.keyword(0) == "update" && isTimeOfChange(t.lower)
		if t.isName() && !mayVary {
			words[t.lower] = true
		}
	}
}

// maxColumnList is the length in bytes of the longest list of selected columns that is shown.
const maxColumnList = 40

// render joins tokens into one line.
func render(ts tokens) string {
	for ts.keyword(len(ts)-1) == ";" {
		ts = ts[:len(ts)-1]
	}
	var line strings.Builder
	froms := longSelections(ts)
	for i := 0; i < len(ts); i++ {
		if ts[i].followsSpace && i > 0 {
			line.WriteByte(' ')
		}
		line.WriteString(ts[i].text)
		if from, ok := froms[i]; ok {
			line.WriteString(" ... " + ts[from].text)
			i = from
		}
	}
	return line.String()
}

// longSelections maps the index of each SELECT with a long list of columns to the index of its FROM.
func longSelections(ts tokens) map[int]int {
	type selection struct{ index, offset int }
	froms := map[int]int{}
	open := map[int]selection{} // by the depth of parentheses: the SELECT that has no FROM yet
	depth, offset := 0, 0
	for i, t := range ts {
		switch t.keyword() {
		case "(":
			depth++
		case ")":
			delete(open, depth)
			depth--
		case ";":
			clear(open)
		case "select":
			open[depth] = selection{index: i, offset: offset + len(t.text)}
		case "from":
			if start, ok := open[depth]; ok && ts.keyword(i-1) != "distinct" {
				delete(open, depth)
				if offset-start.offset > maxColumnList {
					froms[start.index] = i
				}
			}
		}
		offset += len(t.text)
	}
	return froms
}

// shorten makes a line printable, and cuts out its middle if it is too long. The end often has the condition or a lock.
func shorten(line string) string {
	const gap, tail = " ... ", 55
	line = phrase.Printable(strings.ToValidUTF8(line, "?"))
	if len(line) <= maxText {
		return line
	}
	start := line[:maxText-len(gap)-tail]
	if space := strings.LastIndexByte(start, ' '); space > len(start)/2 {
		start = start[:space]
	}
	end := line[len(line)-tail:]
	if space := strings.IndexByte(end, ' '); space < len(end)/2 {
		end = end[space+1:]
	}
	return strings.ToValidUTF8(start+gap+end, "")
}

// setOf returns the set of the words in a list.
func setOf(list string) map[string]bool {
	set := map[string]bool{}
	for name := range strings.FieldsSeq(list) {
		set[name] = true
	}
	return set
}
