package wording

// This file writes durations, counts, clients and values for a sentence.

import (
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"pinyon/engine/history"
	"pinyon/internal/phrase"
)

// Client writes the name of a process: "p3" for a number, else the name.
func Client(process string) string {
	if name, err := strconv.Unquote(process); err == nil {
		process = name
	}
	if process != "" && process[0] >= '0' && process[0] <= '9' {
		return "p" + process
	}
	return process
}

// Clip makes s readable (see history.Readable) and shortens it to n characters, at
// least 5. It keeps both ends, since long values often differ only in their last element.
func Clip(s string, n int) string { return phrase.Clip(history.Readable(s), n) }

// MaxQuoted is the length of recorded text in a sentence.
const MaxQuoted = 60

// Quote shortens recorded text, and puts it in quotes.
func Quote(text string) string {
	if text = Clip(text, 2*MaxQuoted); strings.Contains(text, `"`) {
		return "'" + text + "'"
	}
	return `"` + text + `"`
}

// Sentence gives a clause of ours a capital and a full stop.
func Sentence(s string) string {
	r, n := utf8.DecodeRuneInString(s)
	return string(unicode.ToUpper(r)) + strings.TrimSuffix(s[n:], ".") + "."
}

// ValueText writes a value with its quotes, which may be the whole difference.
func ValueText(v history.Value) string {
	if v == history.Absent {
		return "that value"
	}
	return Clip(v.Text(), MaxQuoted)
}

// LowerThe fits a clause into the middle of a sentence.
func LowerThe(clause string) string {
	if rest, ok := strings.CutPrefix(clause, "The "); ok {
		return "the " + rest
	}
	return clause
}
