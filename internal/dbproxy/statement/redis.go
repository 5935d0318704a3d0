package statement

// This file describes a Redis command by its name and its keys.
//
// A key may hold a value, such as an email address or a token, so names and shapes have only a hash of it. The text shows
// a few plain words, all of which count for the shape. A search reports only the statements whose shape it has seen in
// two rounds, and so shows no word of a key that differs between those.

import (
	"slices"
	"strconv"
	"strings"

	"pinyon/internal/lazyregexp"
)

// OfRedis describes the command with these words, of which there is at least one. Later words may be missing.
func OfRedis(words [][]byte) *Statement {
	name := commandName(words[0])
	s := &Statement{IsRedis: true, IsCommit: name == "EXEC", AddsUp: redisAdditions[name], Parts: redisParts[name]}
	command, isKnown := redisCommands()[name]
	shown := []string{name}
	if isKnown {
		role := changed
		if command.onlyReads {
			role = mentioned
		}
		for _, key := range command.keys(words[1:]) {
			count := len(s.Names)
			s.addName("redis:"+hashOf(withoutIDs(key)), role)
			if len(s.Names) > count {
				shown = append(shown, MaskKey(key))
			}
		}
	}
	s.Text = shorten(strings.Join(shown, " "))
	s.Shape = hashOf(name + strings.Join(slices.Sorted(slices.Values(s.Names)), " "))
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
	uuidOrEmail = lazyregexp.New(`[[:xdigit:]]{8}(-[[:xdigit:]]{4}){3}-[[:xdigit:]]{12}|[^\s:/]+@[\w.-]+`)
	// base64Run matches what may be one token in base 64, although it has punctuation in it.
	base64Run = lazyregexp.New(`[\w+/=-]{16,}`)
	keyWord   = lazyregexp.New(`[^ -/:-@\[-` + "`" + `{-~]+`) // anything but spaces and ASCII punctuation
	firstWord = lazyregexp.New(`^[A-Za-z]+[:_./|-]`)
)

// MaskKey returns a key as it may be shown. It keeps the first word, and each part between colons that is one word in
// lower case. Any other part becomes "?" as a whole, since the pieces of a name or a token are telling too.
func MaskKey(key []byte) string {
	text := withoutIDs(key)
	first := firstWord().FindString(text)
	parts := strings.Split(text[len(first):], ":")
	for i, part := range parts {
		if strings.ContainsFunc(part, func(r rune) bool { return r < 'a' || r > 'z' }) {
			parts[i] = "?"
		}
	}
	return first + strings.Join(parts, ":")
}

// withoutIDs replaces the words of a key that look like ids or tokens with "?", so that it is the same in all rounds.
func withoutIDs(key []byte) string {
	text := uuidOrEmail().ReplaceAllString(string(key), "?")
	text = base64Run().ReplaceAllStringFunc(text, func(run string) string {
		if hasDigit(run) && run != strings.ToLower(run) && run != strings.ToUpper(run) {
			return "?"
		}
		return run
	})
	return keyWord().ReplaceAllStringFunc(text, func(word string) string {
		isBinary := strings.ContainsFunc(word, func(r rune) bool { return r == '\uFFFD' || !strconv.IsPrint(r) })
		if hasDigit(word) || len(word) >= longWord || isBinary {
			return "?"
		}
		return word
	})
}
