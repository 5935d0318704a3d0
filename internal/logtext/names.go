package logtext

import (
	"slices"
	"strings"
	"unicode"
)

var etagAsOneWord = strings.NewReplacer("ETag", "Etag", "eTag", "etag")

// Words splits a name such as "request.ConditionExpression" or "if_none_match" into words, in lower case.
func Words(name string) []string {
	var spaced strings.Builder
	letters := []rune(etagAsOneWord.Replace(name))
	for i, letter := range letters {
		// A capital starts a word after a small letter, and also at the end of an acronym, as in HTTPStatus.
		endsAcronym := i+1 < len(letters) && unicode.IsLower(letters[i+1])
		if i > 0 && unicode.IsUpper(letter) && (unicode.IsLower(letters[i-1]) || endsAcronym) {
			spaced.WriteByte(' ')
		}
		spaced.WriteRune(unicode.ToLower(letter))
	}
	return strings.FieldsFunc(spaced.String(), func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r)
	})
}

// HasWord reports whether a name has one of the words, which are separated by spaces.
func HasWord(name, words string) bool {
	wanted := strings.Fields(words)
	return slices.ContainsFunc(Words(name), func(word string) bool { return slices.Contains(wanted, word) })
}

// MayHoldCondition reports whether the name of a column suggests the condition of a write.
func MayHoldCondition(column string) bool {
	return HasWord(column, "if ifmatch ifnonematch expect expected compare cmp cond condition precondition nx xx")
}
