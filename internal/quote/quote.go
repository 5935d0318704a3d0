package quote

// This file quotes text, and escapes the characters that Unicode has added since 15.0.

import (
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/rangetable"
)

// Append is strconv.AppendQuote under Unicode 15.0.
func Append(b []byte, text string) []byte {
	if !strings.ContainsFunc(text, isNew) {
		return strconv.AppendQuote(b, text)
	}
	for _, r := range strconv.Quote(text) {
		if isNew(r) {
			b = append(b, strings.Trim(strconv.QuoteRuneToASCII(r), "'")...)
		} else {
			b = append(b, string(r)...)
		}
	}
	return b
}

// Text is strconv.Quote under Unicode 15.0.
func Text(text string) string { return string(Append(nil, text)) }

func isNew(r rune) bool { return r > unicode.MaxASCII && !unicode.Is(rangetable.Assigned("15.0.0"), r) }
