package history

// This file says what the many ways to answer "yes", "no", "not found" and "nothing" mean, such as true, 412,
// "NoSuchKey" or "(nil)". It is the only table of such words.

import "strings"

// Result is what a store's answer says about an operation that the store may decline, such as an acquire, a
// compare-and-set or a delete. Models and readers of formats all use the one table in this file, so that an answer
// means the same for every operation.
//
// Consult the table only where an answer is expected. The 0 that a read returned is a value, not a refusal.
type Result uint8

const (
	// ResultOther is anything that is not in the table. It may be data or an error, so it is never a success.
	ResultOther Result = iota
	// ResultBlank says nothing by itself: no answer, null, or an empty text.
	ResultBlank
	// ResultSucceeded says that the operation took effect.
	ResultSucceeded
	// ResultRefused says that the store tested the operation's condition, found it false, and changed nothing.
	ResultRefused
	// ResultNotFound says that the key or element did not exist, so nothing was changed or returned.
	ResultNotFound
)

// Word is the class of a word in the table. It is finer than Result, and also covers the words for "nothing" and for
// errors, which are no answer to a request that the store may decline.
type Word uint8

const (
	// WordOther is anything that is not in the table.
	WordOther Word = iota
	// WordBlank is no value at all, null, or an empty text.
	WordBlank
	// WordYes is a bare yes, such as true or 1.
	WordYes
	// WordNo is a bare no, such as false or 0. It gives no reason.
	WordNo
	// WordSuccess acknowledges an operation, as OK and 200 do.
	WordSuccess
	// WordRefusal says that the operation's condition was false, as 412 does.
	WordRefusal
	// WordConflict is a refusal that stores also give when they are merely busy, as S3 answers 409 to writes that
	// collide.
	WordConflict
	// WordNotFound says that the key or element did not exist.
	WordNotFound
	// WordNull is what some language or tool prints for null, such as None. It may also be a stored text.
	WordNull
	// WordEmpty says that a container or a query had nothing to return. It may also be a stored text.
	WordEmpty
	// WordError says that the operation failed, but nothing about the state of the store.
	WordError
	// WordTimeout says that the client does not know whether the operation took effect.
	WordTimeout
)

// wordsByClass lists the words in lower case and without separators.
//
// "locked" is left out on purpose: it may mean either that the caller has the lock or that another has.
var wordsByClass = map[Word][]string{
	WordYes: {"true", "t", "yes", "1"},
	WordNo:  {"false", "f", "no", "0"},
	WordSuccess: {
		"200", "201", "204", // HTTP
		"ok", "success", "succeeded", "done", "applied", "stored", "created", "deleted",
		"acquired", "granted", "released",
	},
	WordRefusal: {
		"412", "preconditionfailed", // HTTP
		"conditionalcheckfailed", "conditionalcheckfailedexception", "conditionnotmet", // DynamoDB, Azure
		"notstored", "exists", "alreadyexists", "keyexists", "nodeexists", "eexist", // memcached, gRPC, ZooKeeper
		"versionerror", "errversion", "badversion", "mismatch",
		"notapplied", "notacquired",
	},
	WordConflict: {"409", "423", "conflict"},
	WordNotFound: {"404", "notfound", "keynotfound", "nokey", "errnokey", "nosuchkey", "nonode", "enoent"},
	WordNull: {
		"null", "nil", "none", "undefined", "nan", "n/a",
		"(nil)", "(null)", "<nil>", "<null>", `\n`, "#n/a", // redis-cli, C, Go, SQL clients, spreadsheets
	},
	WordEmpty: {
		"empty", "(empty)", "emptyset", "(emptyset)", "(emptyarray)", "(emptylistorset)", // MySQL, redis-cli
		"norows", "(norows)", "0rows", "(0rows)",
	},
	WordError:   {"fail", "failed", "failure", "error"},
	WordTimeout: {"info", "unknown", "indeterminate", "timeout", "timedout", "etimedout", "deadlineexceeded"},
}

// classByWord is the inverse of wordsByClass.
var classByWord = func() map[string]Word {
	byWord := map[string]Word{}
	for class, words := range wordsByClass {
		for _, word := range words {
			byWord[word] = class
		}
	}
	return byWord
}()

// ResultOf looks up a recorded answer: a boolean, a count of 0 or 1, an HTTP status, or a word. Letter case and the
// separators between words do not matter, so NOT_FOUND and "Not Found" are the same answer.
func ResultOf(answer Value) Result { return WordOf(answer).Result() }

// Result returns what a word of this class says as an answer. Errors and timeouts say nothing about the state of the
// store, and a word for "nothing" may be data, so all of these are ResultOther.
func (w Word) Result() Result {
	switch w {
	case WordBlank:
		return ResultBlank
	case WordYes, WordSuccess:
		return ResultSucceeded
	case WordNo, WordRefusal, WordConflict:
		return ResultRefused
	case WordNotFound:
		return ResultNotFound
	}
	return ResultOther
}

// WordOf returns the class of a recorded boolean, integer, string, keyword or symbol.
func WordOf(v Value) Word {
	switch v {
	case Absent, Null:
		return WordBlank
	case True:
		return WordYes
	case False:
		return WordNo
	}
	if v.Kind() == KindInt {
		return classByWord[v.Text()]
	}
	text, isText := v.Str()
	if !isText {
		return WordOther
	}
	return WordOfText(text)
}

// WordOfText is WordOf for a text that is not a Value, such as a cell of a table.
func WordOfText(text string) Word {
	text = strings.TrimSpace(text)
	if text == "" {
		return WordBlank
	}
	// In an HTTP status line such as "412 Precondition Failed", the code decides.
	if code, _, hasReason := strings.Cut(text, " "); hasReason && len(code) == 3 && isInteger(code) {
		return classByWord[code]
	}
	// Readers look up most cells of a table, so the text is folded without an allocation. No word is this long.
	var buffer [32]byte
	folded := buffer[:0]
	// Hyphens, underscores and spaces separate words. Dropping the sign of "-1" would turn an error code into a
	// success, so they are kept in a text that has a sign, or digits at both ends.
	isNumeric := text[0] == '-' || text[0] == '_' || text[len(text)-1] <= '9' && text[0] >= '0' && text[0] <= '9'
	for _, c := range []byte(text) {
		switch {
		case !isNumeric && (c == '-' || c == '_' || c == ' '):
		case len(folded) == len(buffer):
			return WordOther
		case c >= 'A' && c <= 'Z':
			folded = append(folded, c-'A'+'a')
		default:
			folded = append(folded, c)
		}
	}
	return classByWord[string(folded)]
}

// FlagOf reads a value that must say yes or no, such as the hint "final". A blank and a word for null say no. known
// is false for any other value that is not an answer.
func FlagOf(v Value) (yes, known bool) {
	word := WordOf(v)
	return word.Result() == ResultSucceeded, word.Result() != ResultOther || word == WordNull
}
