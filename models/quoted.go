package models

import (
	"strconv"

	"pinyon/engine/history"
)

// JavaScript clients and protobuf's JSON write 64-bit numbers as strings of digits.
// Where a position or revision is expected, such a string is that number.

// integerIn decodes a string of digits, which may have a minus sign.
func integerIn(s string) (int64, bool) {
	n, err := strconv.ParseInt(s, 10, 64)
	return n, err == nil && s[0] != '+'
}

// unquoted returns the integer that the string v holds, or else v.
func unquoted(v history.Value) history.Value {
	if v.Kind() == history.KindString {
		s, _ := v.Str()
		if n, ok := integerIn(s); ok {
			return history.Int(n)
		}
	}
	return v
}
