package history

// This file has the words for places where an answer cannot be told from data by its position, as in the result of a
// dequeue or an enqueue. The table in results.go would be too wide there for what is taken as an answer, and too narrow
// for what may be an error.

import (
	"slices"
	"strings"

	"pinyon/internal/opname"
)

var (
	okWords    = []Value{String("ok"), String("OK"), Keyword("ok")}
	emptyNames = []Value{Null, String("empty"), String("EMPTY"), Keyword("empty")}

	failureParts = strings.Split("fail,err,exception,busy,denied,refus,reject,held,taken,already,conflict,unavail,"+
		"unknown,expired,abort,cancel,retry,wait,block,false,timeout,time out,timedout,timed out,locked by", ",")
	failureStarts = []string{"no", "nack", "nil", "null", "f ", "n "}
)

// IsOK reports whether v is an acknowledgement that nobody would use as an id or a tag.
func IsOK(v Value) bool { return slices.Contains(okWords, v) }

// IsFiller reports whether a text may stand in a cell that has no value. A dash is not in the class WordNull, because it
// may also be the name of a client, or a result that was not recorded.
func IsFiller(text string) bool { return text == "-" || WordOfText(text) == WordNull }

// SaysNoError reports whether v is what a client records in place of an error if there was none.
func SaysNoError(v Value) bool {
	switch WordOf(v) {
	case WordBlank, WordNo, WordNull, WordSuccess:
		return true
	}
	text, _ := v.Str()
	return strings.HasSuffix(opname.Squeeze(text), "noerror") || v.Literal() == "[]" || v.Literal() == "{}"
}

// IsEmptyName reports whether v says that a queue or stack was empty. The other words of the class WordEmpty do not,
// since they may be elements.
func IsEmptyName(v Value) bool { return slices.Contains(emptyNames, v) }

// MayReportNoRoom reports whether a text may say that a queue did not take an element.
func MayReportNoRoom(text string) bool {
	text = strings.ToLower(text)
	return strings.Contains(text, "full") || strings.Contains(text, "drop")
}

// IsFailureWord reports whether a text is one word that starts like those of MayReportFailure, such as "busy" or "Refused".
func IsFailureWord(text string) bool {
	text = strings.ToLower(text)
	isWord := !strings.ContainsFunc(text, func(c rune) bool { return c < 'a' || c > 'z' })
	return isWord && slices.ContainsFunc(failureParts, func(part string) bool { return strings.HasPrefix(text, part) })
}

// MayReportFailure reports whether a text has a word with which stores and clients report a refusal or an error. It errs
// on the side of yes, which only makes Pinyon ask for a clearer result, or keeps it from assuming success.
func MayReportFailure(text string) bool {
	words := strings.FieldsFunc(strings.ToLower(text), func(c rune) bool {
		return (c < 'a' || c > 'z') && (c < '0' || c > '9')
	})
	joined := strings.Join(words, " ") + " "
	startsWith := func(start string) bool { return strings.HasPrefix(joined, start) }
	return slices.ContainsFunc(failureParts, func(part string) bool { return strings.Contains(joined, part) }) ||
		slices.ContainsFunc(failureStarts, startsWith)
}
