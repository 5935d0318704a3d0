package wording

// This file names operations briefly, where a text mentions them a second time or has little room: in the label of
// an arrow, such as "get started 1 us after put returned", and at the end of a sentence.

import (
	"strings"
	"unicode"
)

// In the Why of a link, these stand for the operations that the link leads from and to. Package anomaly replaces them
// once it is known what the operations are called.
const (
	FromName = "\x00from\x00"
	ToName   = "\x00to\x00"
)

// DistinctVerbs returns the verbs of two operations, given their texts, and reports whether the verbs tell them apart.
func DistinctVerbs(textA, textB string) (a, b string, distinct bool) {
	a = leadingVerb(textA)
	b = leadingVerb(textB)
	return a, b, a != "" && b != "" && a != b
}

// leadingVerb returns the word with which the text of an operation begins: "get" for "get = 1", and "Load" for
// "Load(3)". It returns "" if there is no such word, since a custom model may describe its operations in any way.
func leadingVerb(text string) string {
	const maxLength = 24
	if end := strings.IndexAny(text, " (:"); end >= 0 {
		text = text[:end]
	}
	isForeign := func(r rune) bool { return !unicode.IsLetter(r) && r != '-' && r != '_' }
	if len(text) > maxLength || strings.ContainsFunc(text, isForeign) {
		return ""
	}
	return text
}
