package propose

// This file says what one cell of a status signals. The same text may signal different things in different columns: 0
// is a success as an errno, and a no as a count of rows.

import (
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/internal/lazyregexp"
	"pinyon/internal/logtext"
)

// statusRole is the way in which a column says how an operation ended.
type statusRole int

const (
	noStatus   statusRole = iota
	errorRole             // filled if something went wrong
	codeRole              // a status, in which 0 is a success
	flagRole              // true for a success, and false for anything else
	answerRole            // yes or no, or how many rows matched
	replyRole             // any of these, or a value
	doubtRole             // true if the outcome is unknown
	remarkRole            // free text, which may explain an error
)

// statusRoleOf returns the role that the name of a column suggests.
func statusRoleOf(column string) statusRole {
	switch {
	case named(column, "id ms us ns time at bytes size version revision index etag"), isInDocument(column):
		return noStatus
	case named(column, "doubt indeterminate ambiguous timed"):
		return doubtRole
	case under(column, "error errors err exception exc errno errmsg fault failure thrown threw raised caught"):
		return errorRole
	case named(column, "status sqlstate sqlcode outcome rc code http errorcode finish") ||
		column == answerPrefix+"type":
		return codeRole
	case named(column, "ok success successful acknowledged confirmed"):
		return flagRole
	case named(column, "succeeded applied acquired granted swapped matched affected rowcount rows found exists "+
		"existed hit locked released renewed stored deleted removed added count n changes updated inserted") &&
		!named(column, "if not prev") && (!isPositional(column) || !named(column, "rows")):
		return answerRole
	case named(column, resultWords+" tag statusmessage") && !named(column, "value data body delivery consumer"),
		named(column, "return returned") && named(column, "value"):
		return replyRole
	case named(column, "reason message msg detail details description note"):
		return remarkRole
	}
	return noStatus
}

// isInDocument reports whether a column is a field of a stored document, which may have any name.
func isInDocument(column string) bool {
	column = unnamedPart().ReplaceAllString(column, "")
	parent := column[:max(0, strings.LastIndex(column, "."))]
	return parent != "" && !under(parent, "error err") &&
		named(parent, "doc document item set inc source data value content fields filter attributes replacement bins")
}

// signal is what a cell says about its operation. A later signal in this list says more than an earlier one.
type signal int

const (
	silent     signal = iota
	answered          // the store answered, and did not object
	yes               // the condition held, or the key existed
	notOK             // it did not succeed, for whatever reason
	unfamiliar        // a word that Pinyon does not know
	no                // the condition was false, or the key did not exist
	failed            // it certainly had no effect
	conflict          // it was refused, perhaps only because the store was busy
	indefinite        // it may or may not have taken effect
	notFound
	refusal // a condition was false
)

// guessWord is history.GuessWord, which is slow.
var guessWord = memoized(history.GuessWord)

var errorText = lazyregexp.New(`(?i:err\b|error|exception|fail|invalid|refused|denied|timed? ?out)|` +
	`^(-?ERR|E[A-Z]{2,}$)|^-?[A-Z]{4,} [A-Za-z]+ [A-Za-z]`)

func looksLikeError(text string) bool {
	word := guessWord(text)
	return errorText().MatchString(text) || !isNumber(text) && (word == history.WordError || word == history.WordTimeout)
}

// isIndefinite reports whether a text says that an operation may or may not have taken effect.
func isIndefinite(text string) bool { return len(text) > 4 && guessWord(text) == history.WordTimeout }

// rowCount matches the ways in which SQL clients and redis-cli print a count.
var rowCount = lazyregexp.New(`(?i)^(?:(?:query )?ok,? )?\(?(\d+) (?:rows?|row\(s\)|records?|documents?)\b|` +
	`^(?:insert|update|delete|select|upsert|merge)(?: 0)? (\d+)$|^\(integer\) (\d+)$|^rows matched: (\d+)|` +
	`^(?:rows ?affected|affected ?rows|rowcount)[:= ]+(\d+)$`)

// signalOf returns what a filled cell signals in a column with this role.
func signalOf(text string, role statusRole) signal {
	word := guessWord(text)
	if m := rowCount().FindStringSubmatch(text); m != nil {
		text = strings.Join(m[1:], "")
		word = history.WordOfText(text)
		role = answerRole
	}
	isFlag := word == history.WordYes || word == history.WordNo
	switch {
	// Only prose is a mere remark. A single word may be the answer.
	case role == remarkRole && word == history.WordOther && strings.Contains(text, " ") && !errorText().MatchString(text):
		return silent
	case role == doubtRole:
		return map[bool]signal{true: indefinite, false: silent}[word != history.WordNo]
	case text == "-1":
		return notOK
	case role == errorRole && isFlag:
		return map[bool]signal{true: notOK, false: answered}[word == history.WordYes]
	case role == codeRole && text == "0":
		return answered
	case role == codeRole && text == "1":
		return unfamiliar
	case (role == codeRole || role == flagRole) && isFlag:
		return map[bool]signal{true: answered, false: notOK}[word == history.WordYes]
	case isFlag:
		return map[bool]signal{true: yes, false: no}[word == history.WordYes]
	case role == answerRole && isNumber(text) && text[0] != '-':
		return yes
	case history.WordOfText(text) == history.WordError, slices.Contains([]string{"err", "ko", "nok", "exception"},
		strings.ToLower(text)):
		return notOK
	case word == history.WordOther && role != errorRole && (importers.StatementName(text) == "begin" || text == "SET" ||
		logtext.HasWord(text, "savepoint")):
		return answered // PostgreSQL repeats the statement
	}
	// If a lease or a bucket is missing, that says nothing about the key.
	if word == history.WordNotFound && logtext.HasWord(text,
		"lease bucket container session table collection queue topic host route leader") {
		return failed
	}
	return map[history.Word]signal{
		history.WordOther: unfamiliar, history.WordSuccess: answered, history.WordRefusal: refusal,
		history.WordConflict: conflict, history.WordNotFound: notFound, history.WordEmpty: notFound,
		history.WordError: failed, history.WordTimeout: indefinite,
	}[word]
}
