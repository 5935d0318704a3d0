package history

// This file is a fast path for JSON objects and arrays, such as the transaction [["r", 1, null], ["w", 2, 5]]. Most in
// a history are already almost canonical, so they can be checked and copied into a Literal without making a Value
// of each part. On anything unusual, including an error, these functions give up, and the general parser in
// json.go takes over.

import (
	"slices"
	"strings"
)

// ParseLiteral reads one JSON value, as ParseValue does, and returns it as a Literal.
func ParseLiteral(text string) (Literal, error) {
	if l, next := plainArray(text, 0); l != "" && next == len(text) {
		return l, nil
	}
	if object, next := appendPlainObject(make([]byte, 0, 512), text, 0, 0); next == len(text) {
		return Literal(object), nil
	}
	v, err := ParseValue(text)
	return v.Literal(), err
}

// maxPlainDepth is how deeply the arrays and objects of this file may be nested.
const maxPlainDepth = 6

// plainArray returns the array at s[at] as a Literal, and the offset after it. The text must be canonical, except
// that it may have one space after a comma, and objects that appendPlainObject accepts. For anything else,
// including invalid JSON, it returns "".
func plainArray(s string, at int) (l Literal, next int) {
	if at >= len(s) || s[at] != '[' {
		return "", at
	}
	// The result so far is b followed by s[from:at], which is copied only when something has to change.
	b := make([]byte, 0, 512)
	from := at
	// Each turn reads any opening brackets, one element, any closing brackets and a comma.
	for depth := 0; ; {
		opened := at
		for ; at < len(s) && s[at] == '['; at++ {
			depth++
		}
		switch {
		// An empty array has no element.
		case at > opened && at < len(s) && s[at] == ']':
		// An object, unless it starts with {"$ as the tagged values of EDN do.
		case at+2 < len(s) && s[at] == '{' && s[at+2] != '$':
			b, at = appendPlainObject(append(b, s[from:at]...), s, at, depth)
			from = at
		default:
			at = plainAtom(s, at)
		}
		if at < 0 || depth > maxPlainDepth {
			return "", 0
		}
		for ; at < len(s) && s[at] == ']'; at++ {
			depth--
			if depth == 0 {
				return Literal(append(b, s[from:at+1]...)), at + 1
			}
		}
		if at+1 >= len(s) || s[at] != ',' {
			return "", 0
		}
		at++
		if s[at] == ' ' {
			b = append(b, s[from:at]...)
			at++
			from = at
		}
	}
}

// appendPlainObject appends the object at s[at] to b as canonical text, and returns the offset after it. The
// object must have at most 8 members, whose values plainAtom accepts or are such objects, like the range of a scan:
// {"from": 1, "to": 9}. Otherwise next is -1. depth counts the arrays and objects around it.
func appendPlainObject(b []byte, s string, at, depth int) (text []byte, next int) {
	if at+1 >= len(s) || s[at] != '{' || depth > maxPlainDepth {
		return b, -1
	}
	// skipPast returns the offset after the byte mark at s[at] and after one optional space, or -1.
	skipPast := func(at int, mark byte) int {
		if at < 0 || at+1 >= len(s) || s[at] != mark {
			return -1
		} else if s[at+1] == ' ' {
			return at + 2
		}
		return at + 1
	}
	// Each member is its quoted name and the text of its value.
	members := make([][2]string, 0, 8)
	for at++; s[at] != '}'; {
		if len(members) > 0 {
			at = skipPast(at, ',')
		}
		if at < 0 || len(members) == cap(members) || strings.HasPrefix(s[at:], `"$`) {
			return b, -1
		}
		name := at
		colon := plainString(s, at)
		value := skipPast(colon, ':')
		if value < 0 {
			return b, -1
		}
		var member string
		if at = plainAtom(s, value); at >= 0 {
			member = s[value:at]
		} else {
			var inner []byte
			inner, at = appendPlainObject(nil, s, value, depth+1)
			member = string(inner)
		}
		if at < 0 || at == len(s) {
			return b, -1
		}
		members = append(members, [2]string{s[name:colon], member})
	}
	slices.SortFunc(members, func(x, y [2]string) int { return strings.Compare(x[0], y[0]) })
	b = append(b, '{')
	for i, m := range members {
		if i > 0 && m[0] == members[i-1][0] {
			return b, -1
		} else if i > 0 {
			b = append(b, ',')
		}
		b = append(append(append(b, m[0]...), ':'), m[1]...)
	}
	return append(b, '}'), at + 1
}

// plainAtom returns the end of the canonical integer, null, boolean, ASCII string or keyword
// at s[at], or -1.
func plainAtom(s string, at int) int {
	// -0 is not canonical.
	if n, next, ok := shortInt(s, at); ok && (n != 0 || s[at] != '-') {
		return next
	}
	switch rest := s[at:]; {
	case strings.HasPrefix(rest, "null"), strings.HasPrefix(rest, "true"):
		return at + len("null")
	case strings.HasPrefix(rest, "false"):
		return at + len("false")
	case strings.HasPrefix(rest, keywordPrefix):
		if end := plainString(s, at+len(keywordPrefix)-1); end > 0 && end < len(s) && s[end] == '}' {
			return end + 1
		}
		return -1
	}
	return plainString(s, at)
}

// keywordPrefix is the canonical text of an EDN keyword, up to its name.
const keywordPrefix = `{"$kw":"`

// plainBytes are the ASCII characters that a string holds without an escape.
var plainBytes = func() (is [256]bool) {
	for c := ' '; c <= 0x7f; c++ {
		is[c] = c != '"' && c != '\\'
	}
	return is
}()

// plainString returns the offset after the quoted string at s[at], or -1 unless it consists of plainBytes.
func plainString(s string, at int) int {
	if at >= len(s) || s[at] != '"' {
		return -1
	}
	for at++; at < len(s) && plainBytes[s[at]]; {
		at++
	}
	if at >= len(s) || s[at] != '"' {
		return -1
	}
	return at + 1
}
