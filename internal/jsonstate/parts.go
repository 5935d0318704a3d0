package jsonstate

// This file takes a JSON text apart.

import (
	"fmt"
	"slices"
	"strings"
)

// Items returns the elements of an array, or the members of an object, each of those as "name":value.
func Items(text string) (list []string) {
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

// CutMember returns the name of a member, with its quotes, and the value.
func CutMember(member string) (name, value string) {
	colon := closingQuote(member, 0) + 1
	return member[:colon], member[colon+1:]
}

// SortMembers sorts the members of every object in a value, so that their order does not make two states differ. It
// returns an error if an object names a member twice.
func SortMembers(text string) (sorted string, err error) {
	if text[0] == '"' || !strings.Contains(text, "{") {
		return text, nil
	}
	list := Items(text)
	if text[0] == '[' {
		for i, element := range list {
			if list[i], err = SortMembers(element); err != nil {
				return "", err
			}
		}
		return listOf(list), nil
	}
	for i, member := range list {
		name, value := CutMember(member)
		if sorted, err = SortMembers(value); err != nil {
			return "", err
		}
		if sorted != value {
			list[i] = name + ":" + sorted
		}
	}
	slices.Sort(list)
	for i := 1; i < len(list); i++ {
		if name, _ := CutMember(list[i-1]); strings.HasPrefix(list[i], name) {
			return "", fmt.Errorf("has the field %.80s twice", name)
		}
	}
	return "{" + strings.Join(list, ",") + "}", nil
}
