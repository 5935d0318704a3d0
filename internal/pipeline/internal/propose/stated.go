package propose

// This file handles the part of a mapping that the user has given, usually in answer to a question. Each step of a
// draft looks here before it guesses.

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"pinyon/internal/algo"
	"pinyon/internal/logtext"
	"pinyon/internal/phrase"
)

// stated is the assignments that the user has given, in order.
type stated []statedPart

// statedPart is one assignment. Its value still has its backslashes.
type statedPart struct{ name, value string }

// roles are the names of a mapping whose columns may differ from one operation to another.
var roles = []string{"process", "key", "prefix", "if", "version", "receipt", "in", "out"}

// signalsOfWords has what a status signals if the mapping lists it under each name.
var signalsOfWords = map[string]signal{
	"ok": answered, "accepted": yes, "refused": no, "missing": notFound, "fail": failed, "info": indefinite,
}

func parseStated(mapping string) (s stated) {
	if mapping == "" {
		return nil
	}
	for _, part := range logtext.SplitEscaped(mapping, ',') {
		sides := logtext.SplitEscaped(part, '=')
		name := logtext.Unescape(strings.TrimSpace(sides[0]))
		if !strings.HasPrefix(name, "field.") && !strings.HasPrefix(name, "hint.") {
			name = strings.ToLower(name) // the names of operations may have any case
		}
		s = append(s, statedPart{name: name, value: strings.Join(sides[1:], "=")})
	}
	return s
}

// String returns the assignments as a mapping.
func (s stated) String() string {
	return phrase.Join(s, ",", func(p statedPart) string { return escape(p.name) + "=" + p.value })
}

// only returns the assignments to some names, also those for single operations.
func (s stated) only(names ...string) stated {
	return algo.Filter(s, func(p statedPart) bool {
		base, _, _ := strings.Cut(p.name, ".")
		return slices.Contains(names, base)
	})
}

func (s stated) has(name string) bool {
	return slices.ContainsFunc(s, func(p statedPart) bool { return p.name == name })
}

// split returns the columns or words that are assigned to a name.
func (s stated) split(name string, separator byte) (list []string) {
	for _, part := range s {
		if part.name == name {
			list = append(list, phrase.Each(logtext.SplitEscaped(part.value, separator), logtext.Unescape)...)
		}
	}
	return list
}

func (s stated) columns(name string) []string { return s.split(name, '+') }
func (s stated) words(name string) []string   { return s.split(name, '|') }

// one returns the column or the word that is assigned to a name, or "".
func (s stated) one(name string) string { return cmp.Or(s.columns(name)...) }

// skips reports whether the user has left out the operation with this name.
func (s stated) skips(name string) bool {
	return slices.ContainsFunc(s.words("skip"), func(word string) bool { return strings.EqualFold(word, name) })
}

// hasRole reports whether the user has named a column as a time, or for one of the roles.
func (s stated) hasRole(column string) bool {
	named := s.only(append([]string{"invoke", "return", "took", "time", "outcome", "request"}, roles...)...)
	return slices.ContainsFunc(named, func(p statedPart) bool { return slices.Contains(s.columns(p.name), column) })
}

// meaningOf returns the name, such as fail, under which a status of an operation is listed, or "".
func (s stated) meaningOf(op *operation, status string) string {
	for _, suffix := range []string{"." + op.name, ""} {
		for _, part := range s {
			meaning, isForOp := strings.CutSuffix(part.name, suffix)
			if isForOp && signalsOfWords[meaning] != silent && slices.Contains(s.words(part.name), status) {
				return meaning
			}
		}
	}
	return ""
}

// takeStatedColumns accounts for the columns that the user has given a role which no step looks for, or none.
func (t *table) takeStatedColumns() error {
	for _, column := range t.stated.words("unused") {
		t.taken[column] = true
		t.taken[answerPrefix+column] = true
	}
	for _, part := range t.stated.only("node", "hint", "found", "if-absent") {
		maps.Copy(t.taken, algo.Set(t.stated.columns(part.name)))
	}
	return nil
}

// takeUnused accounts for the columns that the user has declared unused in the rows of one operation.
func (t *table) takeUnused(op *operation) {
	maps.Copy(op.taken, algo.Set(t.stated.words("unused."+op.name)))
}

// setStatedRoles gives the operations the columns that the user has named. An assignment for all operations applies
// to those that fill its column, and that can have that role.
func (t *table) setStatedRoles() error {
	for _, op := range t.operations {
		for _, role := range roles {
			columns := t.stated.columns(role + "." + op.name)
			isFilled := func(column string) bool { return len(filling(op.rows, column)) > 0 }
			returnsValue := op.is(readingVerbs) || op.is(countingVerbs) && t.stated.one("in") != t.stated.one("out")
			cannotHave := role == "in" && op.is(readingVerbs) && !op.is(storingVerbs) || role == "out" && !returnsValue
			if op.is(customVerb) && (role == "in" || role == "out") {
				cannotHave = t.stated.one("in") == t.stated.one("out") // findCustomValues tells them apart
			}
			if columns == nil && !cannotHave {
				columns = algo.Filter(t.stated.columns(role), isFilled)
			}
			op.set(role, columns...)
			op.stated[role] = len(columns) > 0
		}
	}
	return nil
}

// mapping returns the assignments of the draft, with those of the user that it has not made in its own words.
func (t *table) mapping() string {
	var first, last stated
	for _, part := range t.stated {
		base, _, _ := strings.Cut(part.name, ".")
		isMade := slices.ContainsFunc(t.assignments, func(a string) bool {
			return strings.HasPrefix(a, escape(part.name)+"=")
		})
		switch {
		case isMade, slices.Contains(roles, base), signalsOfWords[base] != silent, base == "outcome":
		case base == "rows", base == "header":
			first = append(first, part)
		default:
			last = append(last, part)
		}
	}
	return phrase.JoinNonEmpty(",", first.String(), strings.Join(t.assignments, ","), last.String())
}
