package redact

// This file hides the secrets of free text, such as an error that a driver or a server has worded. No pattern could
// know every notation in which such a text may quote a password, or where the password ends. So there is one rule:
// all that follows a secret's name and a separator or a quote is hidden. An error that is cut short costs little.

import (
	"strings"

	"pinyon/internal/lazyregexp"
)

// separators join a name to its value, or open the value, as in password=X, <password>X and PASSWORD 'X'.
const separators = "=:>(|\"'`"

var (
	// nameInFreeText matches a secret's name, which is the group, and the punctuation and space after it. It takes more
	// names than secretName, such as secret_key_base and userPass.
	nameInFreeText = lazyregexp.New(`(?i)\b(` + secretName + `s?|[\w.-]*(?:passw|secret)[\w.-]*|\w+(?-i:Pass)|bearer` +
		`|identified by)(?:[\\\]]*[` + separators + `]|,?\s)[\s\\` + separators + `]*`)
	// numberedToken matches a token that is a number, as the fencing token of a lock is.
	numberedToken = lazyregexp.New(`(?i)token\W+\d{1,9}\b[.:;)\]}]*$`)
)

// maskFreeText hides the rest of a text after the first name of a secret, however the text is escaped.
func maskFreeText(text string) string { return mask(text, findUnescaped(text, findRest)) }

// findRest returns the part of a text from the first secret that it names to its end. Besides the rule, it knows the
// flags of commands, such as the -p of mysql.
func findRest(text string) []match {
	if !mayNameSecret(text) {
		return nil
	}
	end := len(strings.TrimRight(text, "\r\n"))
	start := min(end, firstAfterName(text))
	_, wordStop := wordAt(text, start)
	for _, value := range findAnnounced(text[:wordStop]) {
		start = min(start, value.start)
	}
	if start == end {
		return nil
	}
	return []match{{start: start, end: end}}
}

// firstAfterName returns the position of the first secret that follows its name, or the length of the text.
func firstAfterName(text string) int {
	for _, at := range nameInFreeText().FindAllStringSubmatchIndex(text, -1) {
		gap := text[at[3]:at[1]]
		word, wordStop := wordAt(text, at[1])
		nextWord, _ := wordAt(text, wordStop)
		// A space alone is no separator, or "password authentication failed" would be cut. The secret of
		// "AUTH ann X" is the second word.
		isProse := strings.Trim(gap, ", \t\r\n") == "" && !isOdd(word) && !isOdd(nextWord)
		isHarmless := placeholder().MatchString(word) || numberedToken().MatchString(text[at[0]:wordStop])
		if word != "" && !isProse && !isHarmless {
			return at[1]
		}
	}
	return len(text)
}

// wordAt returns the first word in text[from:], and the position after it.
func wordAt(text string, from int) (word string, end int) {
	start, end := firstWordOf(text[from:])
	return text[from+start : from+end], from + end
}
