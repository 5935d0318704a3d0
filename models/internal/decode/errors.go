package decode

// This file has the helpers with which decoders and models word their error messages.

import (
	"fmt"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/suggest"
)

// AnswerAdvice ends the message about a result that the model does not understand.
const AnswerAdvice = "; --answer can say what a result means"

// Brief writes a value for an error message, in at most 60 characters.
func Brief(v history.Value) string {
	if v == history.Absent {
		return "nothing"
	}
	// JSON, but with Jepsen's values, such as keywords, in EDN
	text := history.Readable(v.Text())
	if t := []rune(text); len(t) > 60 {
		return string(t[:57]) + "..."
	}
	return text
}

// Unless returns "" if ok is true, and otherwise text. Decoders use it for their result want, as in Unless(IsInt(v),
// "an integer").
func Unless(ok bool, text string) string {
	if ok {
		return ""
	}
	return text
}

// ExpectedOneOf completes the message about an unknown name, word. It lists the valid names, and suggests one if word
// is close to it. A name with another first letter is never suggested: mset is close to get, but means the opposite.
func ExpectedOneOf(word string, names []string) string {
	s := "expected one of " + strings.Join(names, ", ")
	if near := suggest.Closest(word, names); near != "" && strings.EqualFold(near[:1], word[:1]) {
		return fmt.Sprintf("did you mean %s? %s", near, s)
	}
	return s
}
