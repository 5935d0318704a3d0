package phrase

// A history or a server's reply can contain anything, and Pinyon prints parts of both. A terminal would obey
// control characters in them, and a CI system would obey its own commands, such as "::error::". This file escapes
// both, in a way that stays readable.

import (
	"fmt"
	"strconv"
	"strings"
	"unicode"

	"pinyon/internal/lazyregexp"
)

// Printable returns text as one line that neither a terminal nor a CI system obeys. Text that Pinyon did not
// write, such as a recorded value, a file name or a server's error, must pass through here before it is shown.
// Applying it twice changes nothing more.
func Printable(text string) string { return escape(text, "") }

// PrintableLines is Printable for a text that may have several lines. It keeps newlines and tabs.
func PrintableLines(text string) string { return escape(text, "\n\t") }

var (
	// GitHub Actions obeys a line whose first word begins with "::name". Any word can become the first when a
	// sentence is wrapped.
	leadingCommand = lazyregexp.New(`(^|[\s\pZ])::([A-Za-z])`)
	// GitHub Actions, Azure Pipelines and TeamCity obey these anywhere in a line.
	embeddedCommand = lazyregexp.New(`##(?i:vso|teamcity)?\[`)
)

// escape writes invisible characters, control characters other than those in keep, and the first character of a CI
// command, as Go escapes.
func escape(text, keep string) string {
	text = escapeRunes(text, keep, func(r rune) bool { return actsOnTerminal(r) || isInvisible(r) })
	if strings.Contains(text, "::") {
		text = leadingCommand().ReplaceAllString(text, `${1}\x3a:${2}`)
	}
	if strings.Contains(text, "##") {
		// Escaping the second "#" leaves no pair of them before the bracket.
		text = embeddedCommand().ReplaceAllStringFunc(text, func(command string) string { return `#\x23` + command[2:] })
	}
	return text
}

// WithoutControls is PrintableLines for a finished document of HTML or XML. It escapes only the control characters,
// which the markup itself has none of.
func WithoutControls(document string) string {
	// Git may check out the templates with Windows line endings.
	return escapeRunes(strings.ReplaceAll(document, "\r\n", "\n"), "\n\t", actsOnTerminal)
}

// escapeRunes writes the characters that isUnsafe selects as Go escapes, except for those in keep.
func escapeRunes(text, keep string, isUnsafe func(rune) bool) string {
	var b strings.Builder
	b.Grow(len(text))
	for _, r := range text {
		if isUnsafe(r) && !strings.ContainsRune(keep, r) {
			b.WriteString(strings.Trim(strconv.QuoteRuneToASCII(r), "'"))
		} else {
			b.WriteRune(r)
		}
	}
	return b.String()
}

// actsOnTerminal reports whether r can move the cursor, break the line or reorder the text around it.
func actsOnTerminal(r rune) bool {
	return unicode.IsControl(r) || r > unicode.MaxLatin1 && unicode.In(r, unicode.Bidi_Control, unicode.Zl, unicode.Zp)
}

// isInvisible reports whether r looks like a plain space or like nothing, so that two different values would look
// the same.
func isInvisible(r rune) bool {
	return r > unicode.MaxASCII && unicode.In(r, unicode.Zs, unicode.Cf, unicode.Other_Default_Ignorable_Code_Point)
}

// OneLine returns text as a single line of at most 400 characters, without the control characters that could move a
// terminal's cursor.
func OneLine(text string) string {
	words := strings.FieldsFunc(strings.ToValidUTF8(text, "?"), func(r rune) bool {
		return unicode.IsSpace(r) || unicode.IsControl(r)
	})
	return fmt.Sprintf("%.400s", strings.Join(words, " "))
}
