package ingest

import (
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// DecodeText turns the bytes of a file into UTF-8, without a byte order mark and with lines that end in a line feed.
// The bytes are UTF-8 unless a mark says UTF-16, which some shells write when they redirect an output.
func DecodeText(file, data string) (string, error) {
	data = strings.TrimPrefix(data, "\uFEFF")
	text, err := decodeUnicode(data)
	if err := refuseBinary(file, text); err != nil {
		return "", err
	}
	switch {
	case err != nil, text != data && strings.Count(text, "\uFFFD") > recordedReplacements(data):
		// The decoder puts one and the same character for all that it cannot read, which could make two values equal.
		return "", &history.Error{Path: file, Msg: "UTF-16 text with a broken character; the file is damaged, truncated or still being written"}
	case !strings.Contains(text, "\n"):
		return strings.ReplaceAll(text, "\r", "\n"), nil // as old spreadsheets on a Mac end lines
	}
	return text, nil
}

// decodeUnicode returns data in UTF-8, without a byte order mark.
func decodeUnicode(data string) (string, error) {
	// The decoder would drop this mark too, but by copying the file. It copies nothing that it leaves unchanged.
	text, _, err := transform.String(unicode.BOMOverride(transform.Nop), strings.TrimPrefix(data, "\uFEFF"))
	return text, err
}

// refuseBinary returns an error if a decoded file does not start like text. Further on, a reader names the line.
func refuseBinary(file, text string) error {
	start := text[:min(len(text), 512)]
	// Random bytes, as in an encrypted file, need have no zero. But they have many other control characters.
	controls := algo.Count([]byte(start), func(c byte) bool { return c < '\t' || '\r' < c && c < '\x1b' })
	looksRandom := controls > 16 && !utf8.ValidString(start)
	if !strings.Contains(start, "\x00") && !looksRandom {
		return nil
	}
	return &history.Error{Path: file, Msg: "not text: a binary file, or an encoding other than UTF-8; " +
		"unpack it, or export the history as JSON Lines, EDN or CSV in UTF-8"}
}

// recordedReplacements counts the character U+FFFD in UTF-16, which the recording program may have written itself.
func recordedReplacements(data string) (count int) {
	replacement := "\xff\xfd"
	if strings.HasPrefix(data, "\xff\xfe") { // little endian
		replacement = "\xfd\xff"
	}
	for i := 0; i < len(data); i += 2 {
		if strings.HasPrefix(data[i:], replacement) {
			count++
		}
	}
	return count
}
