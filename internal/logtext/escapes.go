package logtext

// This file splits and writes the text of a mapping, in which a backslash escapes the next character.

import "strings"

// SplitEscaped cuts text at a byte, but not behind a backslash.
func SplitEscaped(text string, at byte) []string {
	var parts []string
	from := 0
	for i := 0; i < len(text); i++ {
		switch text[i] {
		case '\\':
			i++
		case at:
			parts, from = append(parts, text[from:i]), i+1
		}
	}
	return append(parts, text[from:])
}

// Unescape removes the backslashes that escape other characters.
func Unescape(text string) string {
	if strings.IndexByte(text, '\\') < 0 {
		return text
	}
	var b strings.Builder
	for k := 0; k < len(text); k++ {
		if text[k] == '\\' && k+1 < len(text) {
			k++
		}
		b.WriteByte(text[k])
	}
	return b.String()
}

// Escape writes a name or a word so that a mapping takes it as it is.
func Escape(text string) string {
	if text == "?" { // it would be a hole
		return `\?`
	}
	return strings.NewReplacer(`\`, `\\`, ",", `\,`, "=", `\=`, "+", `\+`, "|", `\|`).Replace(text)
}
