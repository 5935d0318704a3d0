package history

// This file stores a long string as a chain of pieces, which it shares with all strings that start alike. A check keeps
// every state of a key, and if each append copied the whole string, time and memory would grow with the square of the
// number of appends. The pieces end at fixed offsets of the canonical text, so equal strings are still the same Value.

import (
	"slices"
	"strings"
	"unique"
)

// pieceLength is the length in bytes of each piece but the last.
const pieceLength = 4096

// internString returns the Value of a string whose last piece may be too long.
func internString(last atom) Value {
	for len(last.text) > pieceLength {
		last.before = unique.Make(atom{kind: KindString, text: last.text[:pieceLength], before: last.before})
		last.text = last.text[pieceLength:]
	}
	return Value{h: unique.Make(last)}
}

// wholeText returns the canonical text of which a has the end.
func (a atom) wholeText() string {
	var none unique.Handle[atom]
	if a.before == none {
		return a.text
	}
	pieces := []string{a.text}
	for a.before != none {
		a = a.before.Value()
		pieces = append(pieces, a.text)
	}
	slices.Reverse(pieces)
	return strings.Join(pieces, "")
}

// Append returns the string v followed by tail. Its cost does not grow with the length of v. ok is false if v is no
// string.
func (v Value) Append(tail string) (longer Value, ok bool) {
	if v.Kind() != KindString {
		return Absent, false
	}
	if v.h == shorts {
		head, _ := v.Str()
		return String(head + tail), true
	}
	last := v.h.Value()
	quotedTail := appendQuoted(nil, tail)
	last.text = strings.TrimSuffix(last.text, `"`) + string(quotedTail[1:])
	return internString(last), true
}
