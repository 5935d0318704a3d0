package decode

import (
	"strconv"

	"pinyon/engine/history"
)

// IsBareAcknowledgement reports whether the output says "done" in a way that cannot be an id, a tag or an element.
func (r Recorded) IsBareAcknowledgement() bool {
	return IsNil(r.Out) || r.Out == history.True || r.Out == r.In || history.IsOK(r.Out)
}

// JavaScript clients and protobuf's JSON write 64-bit numbers as strings of digits.
// Where a position or revision is expected, such a string is that number.

// IntegerIn decodes a string of digits, which may have a minus sign.
func IntegerIn(s string) (int64, bool) {
	n, err := strconv.ParseInt(s, 10, 64)
	return n, err == nil && s[0] != '+'
}

// Unquoted returns the integer that the string v holds, or else v.
func Unquoted(v history.Value) history.Value {
	if v.Kind() == history.KindString {
		s, _ := v.Str()
		if n, ok := IntegerIn(s); ok {
			return history.Int(n)
		}
	}
	return v
}
