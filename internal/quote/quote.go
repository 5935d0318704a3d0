package quote

// This file quotes text, and escapes the characters that Unicode has added since 15.0.

import (
	_ "embed"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unicode"
)

// printable lists, in hexadecimal, each character at which strconv.IsPrint of Go 1.26 changes its answer. The tables of
// golang.org/x/text would do too, but users of the drop-in for Porcupine would then have to download that module.
//
//go:embed printable.txt
var printable string

var boundaries = sync.OnceValue(func() (list []rune) {
	for word := range strings.FieldsSeq(printable) {
		r, _ := strconv.ParseInt(word, 16, 32)
		list = append(list, rune(r))
	}
	return list
})

// Append is strconv.AppendQuote under Unicode 15.0.
func Append(b []byte, text string) []byte {
	if !strings.ContainsFunc(text, mustEscape) {
		return strconv.AppendQuote(b, text)
	}
	for _, r := range strconv.Quote(text) {
		if mustEscape(r) {
			b = append(b, strings.Trim(strconv.QuoteRuneToASCII(r), "'")...)
		} else {
			b = append(b, string(r)...)
		}
	}
	return b
}

// Text is strconv.Quote under Unicode 15.0.
func Text(text string) string { return string(Append(nil, text)) }

// mustEscape reports whether r is outside ASCII, and was not printable in Unicode 15.0.
func mustEscape(r rune) bool {
	if r <= unicode.MaxASCII {
		return false
	}
	changes, _ := slices.BinarySearch(boundaries(), r+1)
	return changes%2 == 0
}
