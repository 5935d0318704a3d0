package table

// This file is the whole grammar of a log of statements: which statements there are, and which results they may
// have. Anything else is refused with its line, because a guess could turn a bug into a pass, or the reverse.
// docs/reference/log-formats.md summarizes this grammar for users.

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"
	"sync"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
)

// Optional endings in the patterns of statementForms.
const (
	lockClause      = `( for (update|share|no key update|key share)( nowait)?| lock in share mode)?`
	transactionWord = `( (work|transaction|tran|txn|tx))?`
)

// statementForms gives each statement's name in this package, and the ways to write it: in lower case, and with
// single spaces between the words. "update-if" and "delete-if" had a condition that the log does not give.
var statementForms = []struct{ name, pattern string }{
	{"read", `(select( \*)?( from)?|read|r|get)` + lockClause},
	{"scan", `scan` + lockClause},
	{"insert", `insert( into)?|create`},
	{"update", `update`},
	{"delete", `(delete|del)( from)?`},
	{"update-if", `update if`},
	{"delete-if", `delete if`},
	{"cas", `cas|compare ?and ?(set|swap)`},
	{"write", `(upsert|replace)( into)?|write|w|put|set`},
	{"append", `append`},
	{"add", `add|inc`},
	{"begin", `begin( .*)?|start( (transaction|txn|tx)( .*)?)?`},
	{"commit", `(commit|end)` + transactionWord},
	{"abort", `(rollback|abort)` + transactionWord},
	{"setting", `set( .*)? transaction( .*)?`},
	{"savepoint", `savepoint( .*)?`},
	{"release", `release( .*)?`},
	{"rollback-to", `(rollback|abort)` + transactionWord + ` to( .*)?`},
}

var statementPatterns = sync.OnceValue(func() (patterns []*regexp.Regexp) {
	for _, form := range statementForms {
		patterns = append(patterns, regexp.MustCompile(`^(`+form.pattern+`)$`))
	}
	return patterns
})

// statementWords splits a statement or a command tag. Logs also join words with underscores or hyphens.
func statementWords(text string) []string {
	return strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return strings.ContainsRune(" \t_-;", r) })
}

// StatementName returns the name under which the reader of tables knows a statement, such as read for SELECT FOR
// UPDATE. It returns "" if the grammar does not have it.
func StatementName(text string) string {
	words := strings.Join(statementWords(text), " ")
	for i, pattern := range statementPatterns() {
		if pattern.MatchString(words) {
			return statementForms[i].name
		}
	}
	return ""
}

// firstWord returns the verb of a statement, in lower case.
func firstWord(text string) string {
	return cmp.Or(statementWords(text)...)
}

// isSQLVerb reports whether a word starts an SQL statement that reads or changes rows.
func isSQLVerb(word string) bool {
	return word == "select" || word == "insert" || word == "update" || word == "delete"
}

// unknownStatement refuses a statement that the grammar does not have.
func (r *tableReader) unknownStatement(c cell) error {
	switch isSelect := firstWord(c.text) == "select"; {
	case isSelect && strings.Contains(c.text, "("):
		return r.fail(c, "f", "%s cannot be checked: a select must return the value of one key, or all rows of "+
			"a range; log the rows instead of an aggregate", ingest.OrNone(c.text))
	case strings.Contains(strings.ToLower(c.text), " where "), strings.Contains(strings.ToLower(c.text), " values"):
		return r.fail(c, "f", "%s is a whole statement; map its column with statement= instead of f=, key= and in=, "+
			"or log its verb, its key or range, and its value in separate columns", ingest.OrNone(c.text))
	case isSelect:
		return r.fail(c, "f", "%s is not a known statement; if it returns just what a plain select would, the value "+
			"of one key or all rows of a range, add op.%s=select", ingest.OrNone(c.text), ingest.OpName(c.text))
	}
	return r.fail(c, "f", "%s is not a known statement; say what it is with op.%s=, such as select, insert, update, "+
		"update-if, upsert, delete or commit", ingest.OrNone(c.text), ingest.OpName(c.text))
}

// commandTag is a result such as "UPDATE 1" or "INSERT 0 1", in which PostgreSQL names a statement and counts its rows.
type commandTag struct {
	verb string // in lower case
	// rows is the number of rows that the statement found or changed.
	rows uint64
}

// parseCommandTag splits a result into a verb and a count of rows. ok is false if the result is no command tag.
func parseCommandTag(result history.Value) (tag commandTag, ok bool) {
	text, _ := result.Str()
	verb, count, hasCount := strings.Cut(text, " ")
	if !hasCount {
		return tag, false
	}
	tag.verb = strings.ToLower(verb)
	if !isSQLVerb(tag.verb) && tag.verb != "upsert" && tag.verb != "replace" && tag.verb != "merge" {
		return tag, false
	}
	// The tag of an insert has an object id before its count.
	if id, rest, hasID := strings.Cut(count, " "); hasID && strings.Trim(id, "0123456789") == "" {
		count = rest
	}
	rows, err := strconv.ParseUint(count, 10, 64)
	tag.rows = rows
	return tag, err == nil
}

// effect is what the result of a writing statement says that the statement did.
type effect uint8

const (
	effectUnreported effect = iota // there is no result, so only the outcome tells
	effectChanged                  // it changed its row
	effectNoRow                    // it changed no row
	effectRefused                  // it changed no row, and the result says that a condition was false
)

// tagVerbs maps each statement that counts rows to the verb of its command tag. A number that such a statement
// returns is a count or a status, even if it equals the value that was written. The exception is a log for which
// writesEcho is true.
var tagVerbs = map[string]string{
	"insert": "insert", "update": "update", "update-if": "update", "cas": "update",
	"delete": "delete", "delete-if": "delete",
}

// writesEcho reports whether the writes of a log return the written value, and not a count of rows. That is taken
// as evident if every result of a write equals its input, and there are two different results that cannot be a
// status or a count. A count for one key is 0, 1, or in MySQL 2.
func writesEcho(h *history.Raw) bool {
	var example history.Value
	evident := false
	for i := range h.Len() {
		result := h.Out(i)
		// Only the statements that carry a value count.
		if f := h.F(i); !writesValue(f) && f != "append" && f != "add" || ingest.OrNull(result) == history.Null {
			continue
		}
		if result != h.In(i) {
			return false
		}
		if history.ResultOf(result) == history.ResultOther && result != history.Int(2) {
			evident = evident || example != history.Absent && example != result
			example = result
		}
	}
	return evident
}

// effectOf interprets the result of the statement f, which writes value. It returns an error, located at the cell
// at, if the result is ambiguous. r.echoes is the result of writesEcho.
func (r *tableReader) effectOf(f string, value, result history.Value, at cell) (effect, error) {
	if tag, isTag := parseCommandTag(result); isTag {
		return r.effectOfTag(f, tag, at)
	}
	if r.echoes && result == value {
		return effectChanged, nil
	}
	countsRows := tagVerbs[f] != ""
	isNumber := result.Kind() == history.KindInt
	repeatsValue := result == value && !(countsRows && isNumber)
	switch meaning := history.ResultOf(result); {
	case meaning == history.ResultBlank:
		return effectUnreported, nil
	case meaning == history.ResultSucceeded, meaning == history.ResultOther && repeatsValue:
		return effectChanged, nil
	case result == history.Int(2) && f == "write": // MySQL counts a replaced row twice
		return effectChanged, nil
	case meaning == history.ResultOther:
		return 0, r.fail(at, "out", "the result %s does not say whether this %s changed a row; write true or 1 if it "+
			"did, and false if it did not. If the statement failed, map its status with outcome=",
			ingest.OrNone(ingest.FName(result)), f)
	case repeatsValue, result == history.Int(0) && (f == "update" || !countsRows):
		// MySQL answers 0 if the row already had the value, and a blind write may return the value itself.
		return 0, r.ambiguousResult(f, result, at)
	// A word such as "conflict" names a condition. A bare false, no or 0 does not.
	case meaning == history.ResultRefused && history.WordOf(result) != history.WordNo:
		return effectRefused, nil
	}
	return effectNoRow, nil
}

// effectOfTag is effectOf for a result that is a command tag.
func (r *tableReader) effectOfTag(f string, tag commandTag, at cell) (effect, error) {
	verb, countsRows := tagVerbs[f]
	switch {
	case tag.verb == "select", countsRows && tag.verb != verb:
		return 0, r.fail(at, "out", "this %s has the result of another statement, %s", f, strings.ToUpper(tag.verb))
	case tag.rows == 0:
		return effectNoRow, nil
	case tag.rows == 1, tag.rows == 2 && f == "write":
		return effectChanged, nil
	}
	return 0, r.fail(at, "out", "this %s changed %d rows, but its key names one; "+
		"log one statement for each row", f, tag.rows)
}

// ambiguousResult returns the error for a result that may or may not mean that the statement f found no row.
func (r *tableReader) ambiguousResult(f string, result history.Value, at cell) error {
	advice := "write false if it found none, and otherwise true"
	if f == "update" {
		advice += ". " + conditionAdvice("update")
	}
	return r.fail(at, "out", "the %s of this %s may or may not mean that it found no row; %s",
		ingest.FName(result), f, advice)
}

// conditionAdvice returns the sentences that tell the user how to log an update or delete with a condition, and
// what the check then leaves out.
func conditionAdvice(verb string) string {
	advice := "If it had a condition, such as on a version, name it " + verb + "-if (op." + verb + "=" + verb +
		"-if does so for every " + verb + "); the condition is then not checked, whether or not it held"
	if verb == "update" {
		advice += ". To check it, log the expected value and use in=old+new with op.update=cas"
	}
	return advice
}

// valueRead returns the value that the select of one key found, which is null if it found no row.
func (r *tableReader) valueRead(result history.Value, at cell) (history.Value, error) {
	tag, isTag := parseCommandTag(result)
	switch {
	case !isTag:
		return ingest.OrNull(result), nil
	case tag == commandTag{verb: "select", rows: 0}:
		return history.Null, nil
	}
	return result, r.fail(at, "out", "the result %s only counts rows; log the value that this select returned",
		ingest.FName(result))
}

// rowsRead returns the rows that the select of a range found.
func (r *tableReader) rowsRead(result history.Value, at cell) (history.Value, error) {
	rows, err := r.valueRead(result, at)
	switch {
	case err != nil, rows.Kind() == history.KindArray:
		return rows, err
	case rows == history.Null:
		return history.Array(), nil
	}
	return rows, r.fail(at, "out", `the result of a range must be its rows, as in [["a/1",5]], or nothing if it has none; `+
		"got %s", ingest.OrNone(ingest.FName(rows)))
}

// endOfCommit returns "commit" or "abort", by the result of a commit that the log records as successful.
func (r *tableReader) endOfCommit(result cell) (string, error) {
	isNumber := result.v.Kind() == history.KindInt
	switch word := history.WordOf(result.v); {
	case r.m.word(result.text, "committed") != "":
		return "commit", nil
	case r.m.words["committed"] != nil && (isNumber || word.Result() == history.ResultRefused):
		return "abort", nil
	// Drivers give a row count for a commit, and C functions a code. Either is a success if all commits agree on it.
	case result.v == history.Int(1), result.v == history.Int(0), result.v == history.Int(-1):
		return "commit", r.checkCommitNumber(result)
	case word == history.WordBlank, word == history.WordNull, word.Result() == history.ResultSucceeded,
		strings.EqualFold(result.text, "committed"):
		return "commit", nil
	}
	// PostgreSQL answers ROLLBACK to the commit of a transaction that had an error.
	if name := StatementName(result.text); endsTransaction(name) {
		return name, nil
	}
	return "", r.fail(result, "out", "the result %s does not say that this commit succeeded; write COMMIT, ROLLBACK or "+
		"nothing, or map a status with outcome=", ingest.OrNone(result.text))
}

// checkCommitNumber refuses a commit that answers with another number than an earlier one did.
func (r *tableReader) checkCommitNumber(result cell) error {
	first := &r.txns.commitNumber
	if first.v == history.Absent {
		*first = cell{v: result.v, line: result.line}
	}
	if first.v == result.v {
		return nil
	}
	return r.fail(result, "out", "this commit answers %s, but the one on line %d answers %s; add committed=%[1]s or "+
		"committed=%[3]s to the mapping if only that number means success, or committed=%[1]s|%[3]s if both do",
		result.v.Text(), first.line, first.v.Text())
}
