package history

// This file writes Values as EDN, so that messages about a Jepsen history show values as the user's own file has
// them.

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"
)

// EDN returns v in Clojure's notation. It does not check that the name of a keyword, symbol or tag is valid in
// EDN, so the text may not parse.
func (v Value) EDN() string { return string(appendEDN(nil, v)) }

// tagPrefix begins the Text of every value that JSON has no notation for. It cannot occur inside a JSON string,
// where the quote would be escaped.
const tagPrefix = `{"$`

// Readable returns text with each embedded JSON value that contains a kind of EDN rewritten as EDN:
// [{"$kw":"r"},1,null] becomes [:r 1 nil]. All other text is kept. Value.Label must keep the JSON form, because
// keys are stored as labels, and a saved proof of a verdict identifies its history by a hash that includes them. So
// every text for people passes through Readable.
func Readable(text string) string {
	// Few texts have a tag, and Contains is much faster than the LastIndex below.
	if !strings.Contains(text, tagPrefix) {
		return text
	}
	var out []byte
	// text[:done] has been written to out.
	done := 0
	for at, last := 0, strings.LastIndex(text, tagPrefix); at <= last; {
		if text[at] != '[' && text[at] != '{' {
			at++
			continue
		}
		// Try to parse a JSON value here, at nesting depth 0.
		v, end, err := parseValue(text, at, 0)
		if err != nil {
			end = at + 1
		} else if holdsEDN(v) {
			out = appendEDN(append(out, text[done:at]...), v)
			done = end
		}
		at = end
	}
	return string(out) + text[done:]
}

// holdsEDN reports whether any part of v is of a kind that only EDN has.
func holdsEDN(v Value) bool {
	// The kinds from KindKeyword on are those of EDN.
	if v.Kind() >= KindKeyword || !strings.Contains(v.Text(), tagPrefix) {
		return v.Kind() >= KindKeyword
	}
	parts, _ := v.Elems()
	members, _ := v.Members()
	return slices.ContainsFunc(parts, holdsEDN) ||
		slices.ContainsFunc(members, func(m Member) bool { return holdsEDN(m.Value) })
}

// maxFloatDigits is how many digits of a decimal survive as a floating-point number in other tools. A decimal
// whose text is longer, counting its sign, point and exponent too, gets the suffix M, which marks it as exact.
const maxFloatDigits = 15

// appendEDN appends v.EDN() to b.
func appendEDN(b []byte, v Value) []byte {
	elems, _ := v.Elems()
	s, _ := v.Str()
	switch v.Kind() {
	case KindAbsent, KindNull:
		return append(b, "nil"...)
	case KindBigInt:
		return append(append(b, v.Text()...), 'N')
	case KindDecimal:
		b = append(b, v.Text()...)
		if len(v.Text()) > maxFloatDigits {
			b = append(b, 'M')
		}
		return b
	case KindString:
		return appendEDNString(b, s)
	case KindKeyword:
		return append(append(b, ':'), s...)
	case KindSymbol:
		return append(b, s...)
	case KindChar:
		if len(s) == 1 && (s[0] <= ' ' || s[0] == 0x7f) {
			return fmt.Appendf(b, `\u%04x`, s[0])
		}
		return append(append(b, '\\'), s...)
	case KindRatio:
		return append(append(append(b, elems[0].Text()...), '/'), elems[1].Text()...)
	case KindTag:
		name, _ := elems[0].Str()
		return appendEDN(append(append(append(b, '#'), name...), ' '), elems[1])
	case KindArray:
		return append(appendElems(append(b, '['), elems), ']')
	case KindSet:
		return append(appendElems(append(b, "#{"...), elems), '}')
	case KindObject, KindMap:
		return appendMap(b, v)
	}
	return append(b, v.Text()...)
}

func appendElems(b []byte, elems []Value) []byte {
	for i, e := range elems {
		if i > 0 {
			b = append(b, ' ')
		}
		b = appendEDN(b, e)
	}
	return b
}

func appendMap(b []byte, v Value) []byte {
	members, _ := v.Members()
	b = append(b, '{')
	for i, m := range members {
		if i > 0 {
			b = append(b, ", "...)
		}
		b = appendEDN(append(appendEDN(b, m.Key), ' '), m.Value)
	}
	return append(b, '}')
}

// appendEDNString appends s in quotes. It escapes control characters and Unicode's line separators, so that the
// result is one line.
func appendEDNString(b []byte, s string) []byte {
	b = append(b, '"')
	for _, r := range s {
		switch k := strings.IndexRune("\"\\\n\t\r", r); {
		case k >= 0:
			b = append(b, '\\', `"\ntr`[k])
		case r < ' ' || r == 0x7f || r == '\u0085' || r == '\u2028' || r == '\u2029':
			b = fmt.Appendf(b, `\u%04x`, r)
		default:
			b = utf8.AppendRune(b, r)
		}
	}
	return append(b, '"')
}
