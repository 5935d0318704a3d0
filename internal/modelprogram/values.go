package modelprogram

// This file writes recorded values so that a program reads them as they were recorded.

import (
	"bytes"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/jsonstate"
)

// wrappedField begins the canonical text of an object whose only field starts with $. For example, {"$inc":1} has the
// text {"$map":[["$inc",1]]}. That text cannot change, because proofs hold a digest of it.
const wrappedField = `{"$map":[["$`

// appendValue appends the JSON that a program gets for a value.
func appendValue(line []byte, value history.Value) []byte {
	if kind := value.Kind(); kind == history.KindInt || kind == history.KindString {
		return value.AppendText(line) // unlike Text, this allocates nothing
	}
	return append(line, unwrapFields(value.Text())...)
}

// unwrapFields turns each wrapped field in a canonical text back into an ordinary object, at any depth.
func unwrapFields(text string) string {
	if !strings.Contains(text, wrappedField) {
		return text
	}
	if text[0] == '[' {
		return "[" + strings.Join(algo.Map(jsonstate.Items(text), unwrapFields), ",") + "]"
	}
	members := jsonstate.Items(unwrapField(text))
	for i, member := range members {
		name, value := jsonstate.CutMember(member)
		members[i] = name + ":" + unwrapFields(value)
	}
	return "{" + strings.Join(members, ",") + "}"
}

// unwrapField returns the ordinary object for the canonical text of a wrapped field, and any other text as it is.
func unwrapField(text string) string {
	if !strings.HasPrefix(text, wrappedField) {
		return text
	}
	_, pairs := jsonstate.CutMember(jsonstate.Items(text)[0])
	firstPair := jsonstate.Items(jsonstate.Items(pairs)[0])
	object := "{" + strings.Join(firstPair, ":") + "}"
	// The object is another value if the map has more pairs, or if the object reads as a tag, like {"$kw":"a"}.
	if value, err := history.ParseValue(object); err != nil || value.Text() != text {
		return text
	}
	return object
}

// isObject reports whether a program gets a value as an ordinary JSON object.
func isObject(value history.Value) bool {
	return value.Kind() == history.KindObject || unwrapField(value.Text()) != value.Text()
}

// lineSeparators are the characters that JSON allows in a string, but at which some libraries end a line. Examples are
// readline in Node.js 24 and Scanner in Java.
var lineSeparators = []struct{ raw, escaped []byte }{
	{[]byte("\u0085"), []byte(`\u0085`)},
	{[]byte("\u2028"), []byte(`\u2028`)},
	{[]byte("\u2029"), []byte(`\u2029`)},
}

// escapeLineSeparators returns a request that is one line for every reader.
func escapeLineSeparators(request []byte) []byte {
	for _, separator := range lineSeparators {
		if bytes.Contains(request, separator.raw) { // ReplaceAll would copy every request
			request = bytes.ReplaceAll(request, separator.raw, separator.escaped)
		}
	}
	return request
}
