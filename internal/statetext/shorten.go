package statetext

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/internal/algo"
	"pinyon/internal/lazyregexp"
	"pinyon/internal/phrase"
)

// Words is a set of names and numbers, such as those of the accounts that an operation mentions.
type Words map[string]bool

// word matches a name or a number, and the colon that follows if it is the label of a member.
var word = lazyregexp.New(`([\pL\d_]+(?:[-/.@][\pL\d_]+)*)("?:)?`)

// Add adds the values that text mentions. It leaves out the labels of members, which all inputs of one kind share.
func (w Words) Add(text string) {
	const most = 200
	for _, match := range word().FindAllStringSubmatch(text, most) {
		if match[2] == "" && !slices.Contains([]string{"null", "nil", "true", "false", "ok"}, match[1]) {
			w[match[1]] = true
		}
	}
}

// OccurIn reports whether text has one of the words.
func (w Words) OccurIn(text string) bool {
	return slices.ContainsFunc(word().FindAllStringSubmatch(text, -1), func(match []string) bool {
		// A word may be part of a path, such as those by which Changes names nested members.
		parts := strings.FieldsFunc(match[1], func(r rune) bool { return r == '.' || r == '/' })
		return w[match[1]] || slices.ContainsFunc(parts, func(name string) bool { return w[name] })
	})
}

// AreValuesIn is OccurIn without the labels of members.
func (w Words) AreValuesIn(text string) bool {
	values := Words{}
	values.Add(text)
	return w.OccurIn(strings.Join(algo.SortedKeys(values), " "))
}

// Shorten returns a state in at most n characters. Of each long collection it keeps the first items, the last, and
// those that have one of the words.
func Shorten(state string, words Words, n int) string {
	text := state
	for items := 8; len(text) > n && items > 0; items /= 2 {
		text = keep(state, words, items)
	}
	return phrase.Clip(text, n)
}

// keep shortens each collection to its first few items, its last, and twice as many that have one of the words.
func keep(text string, words Words, few int) string {
	c, ok := parse(text)
	if !ok || len(text) <= shortValue {
		return phrase.Clip(text, few*shortValue)
	}
	var kept []string
	omitted := 0
	named := 0
	for at, i := range c.items {
		switch {
		case at < few || at == len(c.items)-1 || len(c.items) <= few+2 || words[i.name()]:
		case named < 2*few && words.OccurIn(i.text()):
			named++
		default:
			omitted++
			continue
		}
		if omitted > 0 {
			kept = append(kept, fmt.Sprintf("(%d more)", omitted))
			omitted = 0
		}
		kept = append(kept, i.label+keep(i.value, words, few))
	}
	return c.open + strings.Join(kept, c.separator) + c.close
}
