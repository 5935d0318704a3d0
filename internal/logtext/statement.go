package logtext

// This file splits a statement on one row into its verb, key and value. It takes only the simplest forms of SQL and
// CQL, and commands such as "SET k v". Anything else is an error, since a clause that was skipped could change the
// verdict.

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"pinyon/internal/algo"
	"pinyon/internal/reading"
)

// Statement is what a statement does.
type Statement struct {
	// Verb is select, insert, update, upsert, delete, add, cas or put-if-absent, or else the first word of a command.
	// For a statement that controls a transaction, it is the whole text.
	Verb string
	// Table is the table, or "" for a command.
	Table string
	// Assigned has the literals that are written, and Where those that are compared, by the name of the column. Where
	// leaves out the condition of CQL's IF, which is in If.
	Assigned, Where, If map[string]string
	// Columns are the columns that are selected or written, in order.
	Columns []string
	// Arguments are the words after the verb of a command, or the keys that a SELECT of several rows lists.
	Arguments []string
	// Each has a statement for each tuple of an INSERT with several.
	Each []Statement
}

const (
	namePattern    = "[\\w.\"`]+"
	literalPattern = `'(?:[^']|'')*'|-?\d+(?:\.\d+)?|true|false|null`
	equality       = namePattern + ` ?= ?(?:` + literalPattern + `)`
	equalities     = equality + `(?: and ` + equality + `)*`
)

var patterns = sync.OnceValue(func() map[string]*regexp.Regexp {
	compiled := map[string]*regexp.Regexp{}
	expand := strings.NewReplacer("NAME", namePattern, "LITERAL", literalPattern, "TESTS", equalities,
		"TUPLE", `\((?: ?(?:`+literalPattern+`) ?,?)+\)`)
	for name, pattern := range map[string]string{
		"select": `^select (NAME(?: ?, ?NAME)*|\*) from (NAME)(?: with \([\w, ]+\))? where (TESTS)(?: limit 1)?` +
			`( for update| for share| lock in share mode)?(?: nowait)?$`,
		"update": `^update (NAME) set (NAME) ?= ?(?:(NAME) ?([+-]) ?(-?\d+)|(LITERAL)) where (TESTS)(?: if (TESTS))?` +
			`( if exists)?$`,
		"delete": `^delete from (NAME) where (TESTS)(?: if (TESTS)| if exists)?$`,
		"insert": `^(insert|upsert|replace)( ignore| or ignore| or replace| or update)? into (NAME) ?\(([^)]*)\) ?` +
			`values ?\(((?: ?(?:LITERAL) ?,?)+)\)( if not exists| on conflict ?(?:\(NAME\) )?do nothing)?` +
			`(?: on (?:conflict ?\(NAME\) do update set|duplicate key update) ` +
			`(NAME) ?= ?(excluded\.NAME|values ?\(NAME\)|LITERAL))?$`,
		"select rows": `^select (NAME) ?, ?(NAME) from (NAME)(?: where (NAME) in ?(TUPLE))?(?: order by NAME)?` +
			`(?: for update| for share)?$`,
		"insert rows": `^(insert into NAME ?\([^)]*\) ?values) ?(TUPLE(?: ?, ?TUPLE)+)$`,
		"tuple":       `TUPLE`,
		"test":        `(NAME) ?= ?(LITERAL)`,
		"tests":       `TESTS`,
		"literal":     `LITERAL`,
		"word":        `"(?:[^"\\]|\\.)*"|'(?:[^']|'')*'|\S+`,
		"space":       `'(?:[^']|'')*'|\s+`,
		"marker":      `'(?:[^']|'')*'|\?|%s|%\(\w+\)s|[$:@]\w+`,
	} {
		compiled[name] = regexp.MustCompile("(?i)" + expand.Replace(pattern))
	}
	return compiled
})

var errNotSimple = errors.New("only a SELECT, INSERT, UPDATE or DELETE of one column is understood, with literals " +
	"and a WHERE of equalities; log the verb, the key and the value of other statements in separate columns")

// ParseStatement splits a statement. parameters are the values of its placeholders, such as ?, $1 and :id.
func ParseStatement(text string, parameters []reading.Part) (Statement, error) {
	text = strings.TrimSpace(strings.TrimSuffix(strings.TrimSpace(bind(text, parameters)), ";"))
	words := wordsOf(text)
	if len(words) == 0 {
		return Statement{}, errors.New("it is empty")
	}
	verb := strings.ToLower(words[0])
	isFollowedBy := func(word string) bool { return len(words) > 2 && strings.EqualFold(words[1], word) }
	isTransaction := func(word string) bool { return strings.EqualFold(word, "transaction") }
	switch {
	case slices.Contains([]string{"begin", "start", "commit", "end", "rollback", "abort", "savepoint"}, verb),
		verb == "release" && len(words) > 1 && strings.HasPrefix(strings.ToLower(words[1]), "savepoint"),
		verb == "set" && slices.ContainsFunc(words[:len(words)-1], isTransaction):
		return Statement{Verb: strings.ToLower(strings.Join(words, " "))}, nil
	case verb == "select", verb == "update", verb == "insert", isFollowedBy("into"), verb == "delete" && isFollowedBy("from"):
		return parseSQL(singleSpaces(text))
	case verb == "set" && len(words) == 4 && strings.EqualFold(words[3], "nx"):
		return Statement{Verb: "setnx", Arguments: words[1:3]}, nil
	case len(words) > 3 && verb != "cas":
		return Statement{}, errors.New("a command can have only a key and a value")
	}
	return Statement{Verb: verb, Arguments: words[1:]}, nil
}

// hasSingleSpaces reports whether the only white space in a text is single spaces.
func hasSingleSpaces(text string) bool {
	return !strings.ContainsAny(text, "\t\n\f\r") && !strings.Contains(text, "  ")
}

// wordsOf splits a text at white space outside quotes.
func wordsOf(text string) []string {
	if hasSingleSpaces(text) && !strings.ContainsAny(text, `"'`) { // the pattern is ten times slower
		return strings.FieldsFunc(text, func(r rune) bool { return r == ' ' })
	}
	return patterns()["word"].FindAllString(text, -1)
}

// bind replaces the placeholders outside quotes with their parameters.
func bind(text string, parameters []reading.Part) string {
	if len(parameters) == 0 {
		return text
	}
	count := 0
	return patterns()["marker"].ReplaceAllStringFunc(text, func(marker string) string {
		if marker[0] == '\'' {
			return marker
		}
		name := strings.Trim(strings.TrimSuffix(marker, ")s"), "$:@%(")
		at := slices.IndexFunc(parameters, func(p reading.Part) bool { return strings.TrimLeft(p.Name, ":@") == name })
		if number, err := strconv.Atoi(strings.TrimLeft(name, "pP")); parameters[0].Name == "0" {
			// The parameters are a list. A marker without a number counts from the left, and @p0 is the first.
			at = count
			if err == nil && !strings.Contains(text, "@p0") && !strings.Contains(text, "@P0") {
				at = number - 1
			}
		}
		count++
		if at < 0 || at >= len(parameters) {
			return marker
		}
		if s, isText := parameters[at].Value.Str(); isText {
			return "'" + strings.ReplaceAll(s, "'", "''") + "'"
		}
		return parameters[at].Value.Text()
	})
}

// singleSpaces replaces each run of white space outside quotes with one space.
func singleSpaces(text string) string {
	if hasSingleSpaces(text) {
		return text
	}
	return patterns()["space"].ReplaceAllStringFunc(text, func(match string) string {
		if match[0] == '\'' {
			return match
		}
		return " "
	})
}

// testsColumnTwice reports whether a condition in the text has two tests of one column, as in "id = 1 AND id = 2".
func testsColumnTwice(text string) bool {
	return slices.ContainsFunc(patterns()["tests"].FindAllString(text, -1), func(condition string) bool {
		return len(tests(condition)) < len(patterns()["test"].FindAllString(condition, -1))
	})
}

// matchForm returns the submatches of a pattern whose name starts with the verb of its statements, or nil. It compares
// the verbs first, since even a mismatch takes a long pattern much time.
func matchForm(name, text string) []string {
	wanted, _, _ := strings.Cut(name, " ")
	if verb, _, _ := strings.Cut(text, " "); !strings.EqualFold(verb, wanted) {
		return nil
	}
	return patterns()[name].FindStringSubmatch(text)
}

func parseSQL(text string) (Statement, error) {
	if strings.Contains(strings.ToLower(text), " and ") && testsColumnTwice(text) {
		return Statement{}, errors.New("it tests one column twice")
	}
	if s, found, err := parseSeveralRows(text); found {
		return s, err
	}
	if m := matchForm("select", text); m != nil {
		s := Statement{Verb: "select" + strings.ToLower(m[4]), Table: plain(m[2]), Where: tests(m[3])}
		for _, column := range strings.Split(m[1], ",") {
			// Beside other columns, one that the WHERE names only repeats the key.
			if column != "*" && (column == m[1] || s.Where[plain(column)] == "") {
				s.Columns = append(s.Columns, plain(column))
			}
		}
		if len(s.Columns) > 1 {
			return s, errNotSimple
		}
		return s, nil
	}
	if m := matchForm("delete", text); m != nil {
		return Statement{Verb: "delete", Table: plain(m[1]), Where: tests(m[2]), If: tests(m[3])}, nil
	}
	if m := matchForm("update", text); m != nil {
		column := plain(m[2])
		s := Statement{Verb: "update", Table: plain(m[1]), Columns: []string{column}, Where: tests(m[7]),
			If: tests(m[8])}
		s.Assigned = map[string]string{column: m[6]}
		switch {
		case m[3] == "" && m[9] != "":
			s.Verb = "update-if-exists"
		case m[3] == "":
		case plain(m[3]) == column:
			s.Verb = "add"
			s.Assigned[column] = strings.TrimPrefix(strings.TrimPrefix(m[4], "+")+m[5], "--")
		default:
			return s, errNotSimple
		}
		return s, nil
	}
	m := patterns()["insert"].FindStringSubmatch(text)
	if m == nil {
		return Statement{}, errNotSimple
	}
	s := Statement{Verb: strings.ToLower(m[1]), Table: plain(m[3]), Assigned: map[string]string{}}
	switch {
	case m[6] != "", strings.HasSuffix(strings.ToLower(m[2]), "ignore"):
		s.Verb = "put-if-absent"
	case s.Verb == "replace", m[2] != "", m[7] != "":
		s.Verb = "upsert"
	}
	columns := strings.Split(m[4], ",")
	literals := patterns()["literal"].FindAllString(m[5], -1)
	if len(columns) != len(literals) {
		return s, errNotSimple
	}
	for i, column := range columns {
		s.Columns = append(s.Columns, plain(column))
		s.Assigned[plain(column)] = literals[i]
	}
	// An upsert must write the same value whether or not the row exists.
	updated := plain(m[7])
	same := []string{strings.ToLower(s.Assigned[updated]), "excluded." + updated, "values(" + updated + ")"}
	if updated != "" && !slices.Contains(same, strings.ToLower(m[8])) {
		return s, errNotSimple
	}
	return s, nil
}

// plain returns a name without its quotes, in lower case.
// PostgreSQL's default schema is left out, since public.t and t are one table.
func plain(name string) string {
	return strings.TrimPrefix(strings.ToLower(strings.Trim(name, " \"`")), "public.")
}

// tests returns the literals of a condition such as "a = 1 AND b = 2", by column.
func tests(condition string) map[string]string {
	byColumn := map[string]string{}
	for _, m := range patterns()["test"].FindAllStringSubmatch(condition, -1) {
		byColumn[plain(m[1])] = m[2]
	}
	return byColumn
}

// Schema has what the statements of a log show about their tables: the one column of each that holds the value, and
// the columns of its key.
type Schema map[string]*tableSchema

type tableSchema struct {
	value    string
	compared map[string]bool            // the columns in any WHERE
	literals map[string]map[string]bool // by column
}

// Learn adds what s shows. Call it for all statements before Split.
func (schema Schema) Learn(s Statement) {
	table := schema[s.Table]
	if table == nil {
		table = &tableSchema{compared: map[string]bool{}, literals: map[string]map[string]bool{}}
		schema[s.Table] = table
	}
	table.learnKeys(s)
	for column := range s.Where {
		table.compared[column] = true
	}
	if table.value == "" && len(s.Where) > 0 && len(s.Columns) == 1 {
		table.value = s.Columns[0]
	}
}

// Split returns the verb of s, its key, and the literals of its input. The key of a row is its table and the values of
// its key columns, as in accounts/7. An update that also tests the value is a cas, with the old and the new value.
func (schema Schema) Split(s Statement) (verb, key string, input []string, err error) {
	if s.Table == "" {
		if len(s.Arguments) == 0 {
			return s.Verb, "", nil, nil
		}
		return s.Verb, Unquote(s.Arguments[0]), s.Arguments[1:], nil
	}
	if s.Verb == SelectRows {
		return s.Verb, s.Table, nil, nil
	}
	table := schema[s.Table]
	isInsert := len(s.Where) == 0
	if table.value == "" && len(s.Columns) == 2 { // nothing reads this table, so take the usual order of columns
		table.compared[s.Columns[0]] = true
		table.value = s.Columns[1]
	}
	if len(s.Columns) > 0 && !slices.Contains(s.Columns, table.value) {
		return "", "", nil, fmt.Errorf("the statements use several columns of %s as values, but only one can be "+
			"checked", s.Table)
	}
	known := s.Where
	if isInsert {
		known = s.Assigned
	}
	key = s.Table
	for _, column := range algo.SortedKeys(table.compared) {
		if column == table.value {
			continue
		}
		if known[column] == "" {
			return "", "", nil, fmt.Errorf("other statements find the rows of %s by %s, but this one does not",
				s.Table, column)
		}
		key += "/" + Unquote(known[column])
	}
	if written := s.Assigned[table.value]; written != "" {
		input = []string{written}
	}
	expected := s.Where[table.value] + s.If[table.value]
	switch {
	case key == s.Table, len(s.If) > 1, len(s.If) == 1 && expected != s.If[table.value], len(s.If) == 1 &&
		expected == "",
		expected != "" && s.Verb != "update" && s.Verb != "delete":
		return "", "", nil, errNotSimple
	case expected != "" && s.Verb == "delete":
		return "compare-and-delete", key, []string{expected}, nil
	case expected != "":
		return "cas", key, []string{expected, input[0]}, nil
	}
	return s.Verb, key, input, nil
}

// Unquote returns a literal without its quotes.
func Unquote(literal string) string {
	if len(literal) < 2 || literal[0] != literal[len(literal)-1] || literal[0] != '\'' && literal[0] != '"' {
		return literal
	}
	return strings.ReplaceAll(literal[1:len(literal)-1], "''", "'")
}

// Printed returns a value without what clients print around it: quotes, Python's b for bytes, or Redis's (integer).
func Printed(text string) string {
	text = strings.TrimPrefix(text, "(integer) ")
	if strings.HasPrefix(text, "b'") && Unquote(text[1:]) != text[1:] {
		text = text[1:]
	}
	return Unquote(text)
}
