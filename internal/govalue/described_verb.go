package govalue

// This file finds the name of an operation in the text that a user's model writes for it.

import (
	"reflect"
	"regexp"
	"slices"
)

var (
	// resultPart matches the result at the end of a description.
	resultPart = regexp.MustCompile(`(?s)(->|=>|→| = ).*`)
	word       = regexp.MustCompile(`\pL[\pL\d_-]*`)
	// calledWord matches "put" in "client 3: put(x, 1)", and leadingWord in "put x 1".
	calledWord  = regexp.MustCompile(`^[^"'({]*?(\pL[\pL\d_-]*)\(`)
	leadingWord = regexp.MustCompile(`^(\pL[\pL_-]+)(?:[ {\[]|$)`)
)

// DescribedVerb returns the word of description that names the operation with the input in, or "" if none seems to.
func DescribedVerb(description string, in any) string {
	call := resultPart.ReplaceAllString(description, "")
	// A Verb that is not from a field may be a plain value, such as the string that a write stores.
	verb, field := verbAndField(reflect.Indirect(reflect.ValueOf(in)))
	if field != "" && slices.Contains(word.FindAllString(call, -1), verb) {
		return verb
	}
	for _, pattern := range []*regexp.Regexp{calledWord, leadingWord} {
		match := pattern.FindStringSubmatch(call)
		if match != nil && !slices.Contains([]string{"nil", "true", "false"}, match[1]) {
			return match[1]
		}
	}
	return ""
}
