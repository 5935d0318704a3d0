package redact

// This file undoes the escapes of JSON, Go, C, shells, SQL, URLs and HTML. It need not know which of them wrote a text,
// since the result is only searched, and never shown.

import (
	"html"
	"slices"
	"sort"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// maxEntityLength is the length of the longest HTML entity for an ASCII character, &DiacriticalGrave;.
const maxEntityLength = 18

// escape is one escape that has been undone.
type escape struct {
	start, end           int // where it was in the text
	plainStart, plainEnd int // where its character is in the result
}

// escapes are those of one text, in order.
type escapes []escape

// origin returns the part of the text that became the byte at a position of the result.
func (list escapes) origin(position int) (start, end int) {
	i := sort.Search(len(list), func(i int) bool { return list[i].plainStart > position }) - 1
	if i < 0 {
		return position, position + 1
	}
	if position < list[i].plainEnd {
		return list[i].start, list[i].end
	}
	start = list[i].end + position - list[i].plainEnd
	return start, start + 1
}

// findUnescaped returns what find returns for a text, and for that text with each layer of its escapes undone.
func findUnescaped(text string, find func(string) []match) []match {
	var layers []escapes
	matches := find(text)
	for range maxEscapeDepth {
		plain, undone := unescape(text)
		if len(undone) == 0 {
			break
		}
		text = plain
		layers = append(layers, undone)
		for _, m := range find(text) {
			for _, layer := range slices.Backward(layers) {
				m.start, _ = layer.origin(m.start)
				_, m.end = layer.origin(m.end - 1)
			}
			matches = append(matches, m)
		}
	}
	return matches
}

// unescape undoes one layer of escapes.
func unescape(text string) (string, escapes) {
	var plain []byte
	var undone escapes
	copied := 0
	for i := 0; i < len(text); i++ {
		decode := decoders[text[i]]
		if decode == nil {
			continue
		}
		character, length := decode(text[i:])
		if length == 0 {
			continue
		}
		if plain == nil {
			plain = make([]byte, 0, len(text))
		}
		plain = append(plain, text[copied:i]...)
		copied = i + length
		undone = append(undone,
			escape{start: i, end: copied, plainStart: len(plain), plainEnd: len(plain) + len(character)})
		plain = append(plain, character...)
		i = copied - 1
	}
	if undone == nil {
		return text, nil
	}
	return string(append(plain, text[copied:]...)), undone
}

// decoders has a function for each byte with which an escape may begin. The function returns the character for which
// the escape at the start of a text stands, and the escape's length. The length is 0 if there is none.
var decoders = [256]func(text string) (character string, length int){
	'\\': decodeBackslash,
	'%':  decodePercent,
	'&':  decodeEntity,
	'\'': decodeApostrophe,
}

func decodeBackslash(text string) (character string, length int) {
	if len(text) < 2 {
		return "", 0
	}
	if !isWordByte(text[1]) {
		return text[1:2], 2
	}
	if len(text) >= 12 && text[1] == 'u' && text[6:8] == `\u` { // JSON writes a large code point as two halves
		high, _ := strconv.ParseUint(text[2:6], 16, 16)
		low, _ := strconv.ParseUint(text[8:12], 16, 16)
		if r := utf16.DecodeRune(rune(high), rune(low)); r != utf8.RuneError {
			return string(r), 12
		}
	}
	r, isCodePoint, rest, err := strconv.UnquoteChar(text, 0)
	if err != nil {
		return "", 0
	}
	if isCodePoint {
		return string(r), len(text) - len(rest)
	}
	return string([]byte{byte(r)}), len(text) - len(rest)
}

func decodePercent(text string) (character string, length int) {
	if len(text) < 3 {
		return "", 0
	}
	b, err := strconv.ParseUint(text[1:3], 16, 8)
	if err != nil {
		return "", 0
	}
	return string([]byte{byte(b)}), 3
}

func decodeEntity(text string) (character string, length int) {
	entity := text[:strings.IndexByte(text[:min(len(text), maxEntityLength)], ';')+1]
	character = html.UnescapeString(entity)
	if utf8.RuneCountInString(character) != 1 {
		return "", 0
	}
	return character, len(entity)
}

// decodeApostrophe knows how shells, SQL and YAML write an apostrophe between apostrophes.
func decodeApostrophe(text string) (character string, length int) {
	for _, spelling := range []string{`'\''`, `'"'"'`, `''`} {
		if strings.HasPrefix(text, spelling) {
			return "'", len(spelling)
		}
	}
	return "", 0
}
