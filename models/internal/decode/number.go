package decode

import (
	"cmp"
	"math/big"
	"strings"

	"pinyon/engine/history"
)

// IsInt reports whether v is an integer of any size.
func IsInt(v history.Value) bool {
	return v.Kind() == history.KindInt || v.Kind() == history.KindBigInt
}

// Sum adds two integers exactly; ok is false when either is none.
func Sum(a, b history.Value) (s history.Value, ok bool) {
	if !IsInt(a) || !IsInt(b) {
		return history.Absent, false
	}
	x, okX := a.Int64()
	y, okY := b.Int64()
	// The sum overflows exactly when it has the sign of neither operand.
	if t := x + y; okX && okY && (x^t)&(y^t) >= 0 {
		return history.Int(t), true
	}
	p, _ := new(big.Int).SetString(a.Text(), 10)
	q, _ := new(big.Int).SetString(b.Text(), 10)
	s, err := history.Number(p.Add(p, q).String())
	return s, err == nil
}

// IsNumber reports whether v is a number.
func IsNumber(v history.Value) bool { return IsInt(v) || v.Kind() == history.KindDecimal }

// CompareNumbers orders two numbers by value, exactly; 0 where they are equal,
// such as 1 and 1.0.
func CompareNumbers(a, b history.Value) int { return history.CompareKeys(a, b) }

// Negated returns -n exactly; ok is false when n is no integer.
func Negated(n history.Value) (m history.Value, ok bool) {
	if !IsInt(n) {
		return history.Absent, false
	}
	return Opposite(n), true
}

// Opposite returns -v exactly. v must be a number, and may be a decimal.
func Opposite(v history.Value) history.Value {
	text, negative := strings.CutPrefix(v.Text(), "-")
	if !negative {
		text = "-" + text
	}
	m, _ := history.Number(text) // a number's text, with another sign
	return cmp.Or(m, v)
}

// Difference returns a - b exactly, or Absent if either is no integer.
func Difference(a, b history.Value) history.Value {
	b, _ = Negated(b)
	d, _ := Sum(a, b)
	return d
}

// IsIntAtLeast reports whether v is an integer from least, of any size.
func IsIntAtLeast(v history.Value, least int64) bool {
	return IsInt(v) && CompareNumbers(v, history.Int(least)) >= 0
}
