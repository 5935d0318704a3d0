package statetext

// This file takes the text of a state apart, one level at a time.

import (
	"slices"
	"strings"

	"pinyon/internal/algo"
	"pinyon/internal/lazyregexp"
)

// collection is an object or a list. Its text is open, the items with separators between them, and close.
type collection struct {
	open, separator, close string
	items                  []item
	isObject               bool // every item has a label of its own
}

// item is a member or an element. label is the name of a member with its colon, or "".
type item struct{ label, value string }

func (i item) name() string { return strings.Trim(i.label, `": `) }

func (i item) text() string { return i.label + i.value }

var (
	opening = lazyregexp.New(`^[\w&#.]*[\[{(]`)
	label   = lazyregexp.New(`^("(\\.|[^"\\])*"|[^\s"\[{(:]+): ?`)
)

// parse reports whether text is one collection, and returns it.
func parse(text string) (c collection, ok bool) {
	c.open = opening().FindString(text)
	if c.open == "" || len(text) == len(c.open) || !strings.ContainsAny(text[len(text)-1:], "]})") {
		return c, false
	}
	c.close = text[len(text)-1:]
	inside := text[len(c.open) : len(text)-1]
	pieces, ok := split(inside, ',')
	c.separator = ","
	switch {
	case len(pieces) == 1: // Go and EDN put only spaces between items
		c.separator = " "
		pieces, _ = split(inside, ' ')
	case ok && strings.HasPrefix(pieces[1], " "):
		c.separator = ", "
	}
	for _, piece := range pieces {
		if piece = strings.TrimSpace(piece); piece != "" {
			name := label().FindString(piece)
			c.items = append(c.items, item{label: name, value: piece[len(name):]})
		}
	}
	labels := algo.SetOf(c.items, func(i item) string { return i.label })
	c.isObject = len(labels) == len(c.items) && !labels[""]
	return c, ok
}

// split cuts text at each separator that is outside quotes and brackets, and does not follow a colon. It reports
// whether the brackets are balanced.
func split(text string, separator byte) (pieces []string, ok bool) {
	depth := 0
	start := 0
	isQuoted := false
	for i := 0; i < len(text) && depth >= 0; i++ {
		switch c := text[i]; {
		case c == '"':
			isQuoted = !isQuoted
		case isQuoted && c == '\\':
			i++
		case isQuoted:
		case c == '[' || c == '{' || c == '(':
			depth++
		case c == ']' || c == '}' || c == ')':
			depth--
		case c == separator && depth == 0 && (i == 0 || text[i-1] != ':'):
			pieces = append(pieces, text[start:i])
			start = i + 1
		}
	}
	return append(pieces, text[start:]), depth == 0 && !isQuoted
}

// Sorted returns a state with the items of all its collections in sorted order.
func Sorted(state string) string {
	c, ok := parse(state)
	if !ok {
		return state
	}
	items := algo.Map(c.items, func(i item) string { return i.label + Sorted(i.value) })
	slices.Sort(items)
	return c.open + strings.Join(items, c.separator) + c.close
}
