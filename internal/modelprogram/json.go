package modelprogram

// This file takes JSON apart without decoding it. A program must get back each state as it wrote it, so numbers and
// strings keep their text. All functions take valid JSON without spaces between its tokens.

import (
	"slices"
	"strings"

	"pinyon/engine/history"
)

// items returns the elements of an array, or the members of an object, each of those as "name":value.
func items(text string) (list []string) {
	depth := 0
	start := 1
	last := len(text) - 1
	for i := start; i < last; i++ {
		switch text[i] {
		case '"':
			i = closingQuote(text, i)
		case '[', '{':
			depth++
		case ']', '}':
			depth--
		case ',':
			if depth == 0 {
				list = append(list, text[start:i])
				start = i + 1
			}
		}
	}
	if start < last {
		list = append(list, text[start:last])
	}
	return list
}

// closingQuote returns the index of the quote that ends the string which starts at text[open].
func closingQuote(text string, open int) int {
	i := open + 1
	for text[i] != '"' {
		if text[i] == '\\' {
			i++
		}
		i++
	}
	return i
}

// cutMember returns the name of a member, with its quotes, and the value.
func cutMember(member string) (name, value string) {
	colon := closingQuote(member, 0) + 1
	return member[:colon], member[colon+1:]
}

// sortMembers sorts the members of every object in a value, so that their order does not make two states differ.
func sortMembers(text string) string {
	if text[0] == '"' || !strings.Contains(text, "{") {
		return text
	}
	list := items(text)
	if text[0] == '[' {
		for i, element := range list {
			list[i] = sortMembers(element)
		}
		return "[" + strings.Join(list, ",") + "]"
	}
	for i, member := range list {
		name, value := cutMember(member)
		if sorted := sortMembers(value); sorted != value {
			list[i] = name + ":" + sorted
		}
	}
	slices.Sort(list)
	return "{" + strings.Join(list, ",") + "}"
}

// sameValue reports whether two texts are the same value, even if they write a number or a string differently.
func sameValue(a, b string) bool {
	if a == b {
		return true
	}
	x, errX := history.ParseValue(a)
	y, errY := history.ParseValue(b)
	return errX == nil && errY == nil && x.FoldNumbers() == y.FoldNumbers()
}
