package statement

// This file makes the description of an SQL statement from its tokens.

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
	shape := map[string]bool{}
	var deleted []string // tables
	for _, one := range all.split() {
		if len(one) == 0 {
			continue
		}
		hideSettings(one)
		var own Statement
		findTables(one, &own)
		findEffects(one, &own)
		addShape(shape, one, own.Names)
		part := partOf(one, dialect)
		part.IsIncidental = !own.AddsUp || own.IsInsert && slices.Contains(deleted, own.Changes[0])
		if own.IsDelete {
			deleted = append(deleted, own.Changes...)
		}
		for _, name := range own.Names {
			s.addName(name, mentioned)
		}
		for _, name := range own.Changes {
			s.addName(name, changed)
		}
		s.Parts = append(s.Parts, part)
		s.AddsUp = s.AddsUp || !part.IsIncidental
		s.IsInsert = s.IsInsert || own.IsInsert
		s.IsDelete = s.IsDelete || own.IsDelete
		s.IsCommit = s.IsCommit || commits(one)
	}
	if len(shape) == 0 {
		return nil
	}
	s.Parts = slices.Clone(s.Parts[:min(len(s.Parts), maxParts)])
	for i := range s.Parts {
		s.Parts[i].IsIncidental = s.Parts[i].IsIncidental && s.AddsUp
	}
	if at := slices.IndexFunc(all, func(t token) bool { return t.hasUncertainEnd }); at >= 0 && at+1 < len(all) {
		all = append(all[:at+1], newToken(symbol, "...", true))
	}
	s.Text = shorten(render(all))
	s.Shape = hashOf(strings.Join(slices.Sorted(maps.Keys(shape)), " "))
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
