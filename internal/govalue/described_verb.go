package govalue

// This file finds the name of an operation in the text that a user's model writes for it.

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"pinyon/internal/lazyregexp"
)

var (
	// resultPart matches the result at the end of a description.
	resultPart = lazyregexp.New(`(?s)(->|=>|→| = ).*`)
	word       = lazyregexp.New(`\pL[\pL\d_-]*`)
	// calledWord matches "put" in "client 3: put(x, 1)", and leadingWord in "put x 1".
	calledWord  = lazyregexp.New(`^[^"'({]*?(\pL[\pL\d_-]*)\(`)
	leadingWord = lazyregexp.New(`^(\pL[\pL_-]+)(?:[ {\[]|$)`)
)

// DescribedVerb returns the word of description that names the operation with the input in, or "" if none seems to.
func DescribedVerb(description string, in any) string {
	call := resultPart().ReplaceAllString(description, "")
	// A Verb that is not from a field may be a plain value, such as the string that a write stores.
	verb, field := verbAndField(reflect.Indirect(reflect.ValueOf(in)))
	if field != "" && slices.Contains(word().FindAllString(call, -1), verb) {
		return verb
	}
	if match := calledWord().FindStringSubmatch(call); match != nil {
		return match[1]
	}
	match := leadingWord().FindStringSubmatch(call)
	if match == nil || slices.Contains(neverVerbs, strings.ToLower(match[1])) {
		return ""
	}
	if isData := strings.Contains(fmt.Sprintf("%#v", in), strconv.Quote(match[1])); isData {
		return ""
	}
	return match[1]
}

// neverVerbs are words that often begin a description, but name no operation.
var neverVerbs = []string{"nil", "true", "false", "client", "node", "key"}
