package ingest

// This file has small helpers for texts and values, which the readers of several formats share.

import (
	"cmp"
	"fmt"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/suggest"
	"pinyon/internal/phrase"
	"pinyon/internal/redact"
)

// AfterComments returns the text from its first line that is neither blank nor a comment, without indentation.
func AfterComments(text string) string {
	for text != "" && history.IsBlankOrComment(phrase.FirstLine(text)) {
		_, text, _ = strings.Cut(text, "\n")
	}
	return strings.TrimLeft(text, " \t")
}

// AfterSpace returns the text from an offset on, without leading white space.
func AfterSpace(text string, at int) string {
	return strings.TrimLeft(text[min(at, len(text)):], " \t\r\n,")
}

// WordAt returns the bounds of the first word at or after an offset.
func WordAt(s string, at int) (from, to int) {
	for at < len(s) && (s[at] == ' ' || s[at] == '\t') {
		at++
	}
	from = at
	for at < len(s) && s[at] != ' ' && s[at] != '\t' {
		at++
	}
	return from, at
}

// NoteLine keeps the first line of a spelling.
func NoteLine(first *int32, line int32) {
	if *first == 0 {
		*first = line
	}
}

// OrNull turns Absent into Null.
func OrNull(v history.Value) history.Value { return cmp.Or(v, history.Null) }

// OrNone shows a value in a message, cut to a length that people read.
func OrNone(s string) string {
	if s == "" {
		return "no value"
	}
	s = history.Readable(s)
	if len(s) > 60 {
		s = redact.Recorded(s) // before it is cut, since the rest of a URL would no longer look like one
	}
	if text := []rune(s); len(text) > 60 {
		return string(text[:57]) + "..."
	}
	return s
}

// Object builds an object of names and values in turn.
func Object(pairs ...any) history.Value {
	members := make([]history.Member, 0, len(pairs)/2)
	for i := 0; i+1 < len(pairs); i += 2 {
		members = append(members, StringMember(pairs[i].(string), pairs[i+1].(history.Value)))
	}
	v, _ := history.Object(members...) // the names differ
	return v
}

// StringMember returns the member of an object whose key is a string.
func StringMember(name string, v history.Value) history.Member {
	return history.Member{Key: history.String(name), Value: v}
}

// Likely ends a message about an unknown word.
func Likely(word string, known []string, are string) string {
	if best := suggest.Closest(word, known); best != "" {
		return fmt.Sprintf("; did you mean %q?", best)
	}
	return "; " + are + strings.Join(known, ", ")
}
