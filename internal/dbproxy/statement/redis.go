package statement

// This file describes a Redis command by its name and its keys.

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// OfRedis describes the command with these words, of which there is at least one. Later words may be missing.
func OfRedis(words [][]byte) *Statement {
	name := commandName(words[0])
	s := &Statement{IsRedis: true, IsCommit: name == "EXEC"}
	command, isKnown := redisCommands[name]
	if isKnown {
		role := changed
		if command.onlyReads {
			role = mentioned
		}
		for _, key := range command.keys(words[1:]) {
			s.addName("redis:"+MaskKey(key), role)
		}
	}
	var keys []string
	for _, key := range s.Names {
		keys = append(keys, strings.TrimPrefix(key, "redis:"))
	}
	s.Text = shorten(strings.Join(append([]string{name}, keys...), " "))
	slices.Sort(keys)
	s.Shape = shorten(strings.Join(append([]string{name}, keys...), " "))
	return s
}

// commandName returns a command's name in capitals, or "?" for a word that cannot be one, and so may be a value.
func commandName(word []byte) string {
	isOdd := func(c byte) bool { return !isLetter(c) && c != '.' && c != '_' }
	if len(word) == 0 || len(word) > 24 || slices.ContainsFunc(word, isOdd) {
		return "?"
	}
	return strings.ToUpper(string(word))
}

// longWord is the length from which a word of a key is taken for a token.
const longWord = 16

var (
	uuid = regexp.MustCompile(`[[:xdigit:]]{8}(-[[:xdigit:]]{4}){3}-[[:xdigit:]]{12}`)
	// base64Run matches what may be one token in base 64, although it has punctuation in it.
	base64Run = regexp.MustCompile(`[\w+/=-]{16,}`)
	keyWord   = regexp.MustCompile(`[^ -/:-@\[-` + "`" + `{-~]+`) // anything but spaces and ASCII punctuation
)

// MaskKey replaces the words of a key that look like ids or tokens with "?".
func MaskKey(key []byte) string {
	text := uuid.ReplaceAllString(string(key), "?")
	text = base64Run.ReplaceAllStringFunc(text, func(run string) string {
		if hasDigit(run) && run != strings.ToLower(run) && run != strings.ToUpper(run) {
			return "?"
		}
		return run
	})
	return keyWord.ReplaceAllStringFunc(text, func(word string) string {
		isBinary := strings.ContainsFunc(word, func(r rune) bool { return r == '\uFFFD' || !strconv.IsPrint(r) })
		if hasDigit(word) || len(word) >= longWord || isBinary {
			return "?"
		}
		return word
	})
}
