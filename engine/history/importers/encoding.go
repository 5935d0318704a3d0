package importers

import (
	"encoding/binary"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"pinyon/engine/history"
)

// mark is the byte order mark, which some editors and spreadsheets write first.
const mark = "\uFEFF"

// decodeText returns a text in UTF-8, without a byte order mark and with lines
// that end in a line feed. UTF-16 is what some shells write when they redirect
// an output.
func decodeText(file, text string) (string, error) {
	fail := func(msg string) error { return &history.Error{Path: file, Msg: msg} }
	if strings.HasPrefix(text, "\xff\xfe\x00\x00") || strings.HasPrefix(text, "\x00\x00\xfe\xff") {
		return "", fail("a binary file, or UTF-32 text; save it as UTF-8")
	}
	if order := wideText(text); order != nil {
		if len(text)%2 != 0 {
			return "", fail("UTF-16 text that ends mid-character; the file is truncated or still being written")
		}
		var ok bool
		if text, ok = fromUTF16(text, order); !ok {
			return "", fail("a binary file, or corrupt UTF-16 text; save it as UTF-8")
		}
	}
	text = strings.TrimPrefix(text, mark)
	if strings.IndexByte(text, '\n') < 0 {
		text = strings.ReplaceAll(text, "\r", "\n") // as old spreadsheets on a Mac end lines
	}
	return text, nil
}

// wideText returns the byte order of a text in UTF-16, or nil for any other. It goes
// by the mark, or by a zero in every other byte of the beginning.
func wideText(text string) binary.ByteOrder {
	var zeros [2]int
	head := text[:min(len(text), 64)]
	for i := range len(head) {
		if head[i] == 0 {
			zeros[i%2]++
		}
	}
	switch half := len(head) / 2; {
	case strings.HasPrefix(text, "\xff\xfe"), half >= 2 && zeros[0] == 0 && zeros[1] == half:
		return binary.LittleEndian
	case strings.HasPrefix(text, "\xfe\xff"), half >= 2 && zeros[1] == 0 && zeros[0] >= half:
		return binary.BigEndian
	}
	return nil
}

// fromUTF16 fails on what is no text.
func fromUTF16(text string, order binary.ByteOrder) (string, bool) {
	var b strings.Builder
	b.Grow(len(text) / 2)
	unit := func(i int) rune { return rune(order.Uint16([]byte{text[i], text[i+1]})) }
	for i := 0; i < len(text); i += 2 {
		r := unit(i)
		if utf16.IsSurrogate(r) {
			if i += 2; i >= len(text) {
				return "", false
			}
			if r = utf16.DecodeRune(r, unit(i)); r == utf8.RuneError {
				return "", false
			}
		}
		if r == 0 {
			return "", false
		}
		b.WriteRune(r)
	}
	return b.String(), true
}
