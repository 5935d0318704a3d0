package wording

// This file shortens the text of an operation for a sentence or a drawing, without cutting off the part that
// matters. Results can be long lists or documents that differ in one element, so cutting at a fixed length would
// often make two different operations look the same.
//
// Shortening first drops empty fields, such as "error": null. If the text is still too long, it keeps the
// beginning and the surroundings of a focus. The focus is the element that the story is about (Story.About), or
// else the place where the text starts to differ from another text of the story. For example, a long read that is
// about element 57 may become "read = [1 2...56 57 58...".

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"pinyon/internal/lazyregexp"
)

// Excerpt is a text together with what is needed to shorten it.
type Excerpt struct {
	Whole string
	// Compact is Whole without its empty fields.
	Compact string
	// Focus is the offset of the byte of Compact that must be kept, or -1 if no part stands out.
	Focus int
}

// PlainExcerpt returns the Excerpt of a text in which no part stands out.
func PlainExcerpt(text string) Excerpt { return Excerpt{Whole: text, Compact: text, Focus: -1} }

// ShortenTo returns the text in at most n characters. If it is an operation with a short result, the result stays.
func (t Excerpt) ShortenTo(n int) string {
	const minCall = 8
	short := t.around(n)
	at := strings.LastIndex(t.Compact, " = ")
	if at < 0 || short == t.Whole || strings.HasSuffix(short, t.Compact[at:]) {
		return short
	}
	room := n - utf8.RuneCountInString(t.Compact[at:])
	if room < max(minCall, n/3) {
		return short
	}
	call := Excerpt{Whole: t.Compact[:at], Compact: t.Compact[:at], Focus: t.Focus}
	if t.Focus >= at {
		call.Focus = -1
	}
	return call.around(room) + t.Compact[at:]
}

// around returns the text in at most n characters. A text with a focus gets the form "head...middle...", where
// the middle is centered on the focus. Below 20 characters there is no room for that.
func (t Excerpt) around(n int) string {
	switch {
	case utf8.RuneCountInString(t.Whole) <= n:
		return t.Whole
	case t.Focus < 0 || n < 20 || utf8.RuneCountInString(t.Compact) <= n:
		return Clip(t.Compact, n)
	}
	r := []rune(t.Compact)
	at := utf8.RuneCountInString(t.Compact[:t.Focus])
	head := n / 4
	if verb := slices.Index(r, ' '); verb > head && verb <= n/2 {
		head = verb
	}
	middle := n - head - 2*len("...")
	from := at - middle/2
	for head > 0 && unicode.IsLetter(r[head-1]) && unicode.IsLetter(r[head]) && slices.Contains(r[:head], ' ') {
		head-- // not in the middle of a name
	}
	switch {
	case from <= max(head, n/4)+3: // the focus is near the start
		return string(r[:n-3]) + "..."
	case from+middle >= len(r)-3: // the focus is near the end
		return string(r[:head]) + "..." + string(r[wordStart(r, len(r)-middle-3, at):])
	}
	return string(r[:head]) + "..." + string(r[from:from+middle]) + "..."
}

// quotedNamePattern matches a string that can do without its quotes.
var quotedNamePattern = lazyregexp.New(`"(\pL[\w/.-]*)"`)

// WithoutQuotes makes more of an operation with a JSON input fit, if it must be shortened.
func (t Excerpt) WithoutQuotes() Excerpt {
	return Excerpt{Whole: t.Whole, Compact: quotedNamePattern().ReplaceAllString(t.Compact, "$1"), Focus: -1}
}

// wordStart returns the first index from i on that is not in the middle of a word of r. If that would be beyond
// the index keep, it returns i.
func wordStart(r []rune, i, keep int) int {
	for j := i; j <= keep && j < len(r); j++ {
		if !unicode.IsLetter(r[j-1]) || !unicode.IsLetter(r[j]) {
			return j
		}
	}
	return i
}

// emptyFieldPattern matches a field without content in JSON, in EDN (Clojure's notation) or as {name: value}. Its
// four groups are the "{" or "," before the field, its name, its value, and the "," or "}" after it.
var emptyFieldPattern = lazyregexp.New(`([{,] ?)("[^"\\]*"[: ]|:[\w./?-]+ |[\w-]+: )(null|nil|""|#?\{\}|\[\])([,}])`)

// WithoutEmpty drops the empty fields of text, except for a field that has a value in one of the other texts.
func WithoutEmpty(text string, others []string) string {
	var b strings.Builder
	// kept says, by the text of an empty field, whether to keep it.
	kept := map[string]bool{}
	for {
		m := emptyFieldPattern().FindStringSubmatchIndex(text)
		if m == nil {
			return b.String() + text
		}
		// m[2k] and m[2k+1] are the start and the end of group k.
		name := text[m[4]:m[5]]
		field := text[m[4]:m[7]]
		if _, known := kept[field]; !known {
			kept[field] = slices.ContainsFunc(others,
				func(o string) bool { return strings.Count(o, name) > strings.Count(o, field) })
		}
		switch end := m[7]; {
		case kept[field]:
			b.WriteString(text[:end])
			text = text[end:]
		case text[m[0]] == ',':
			b.WriteString(text[:m[0]])
			text = text[end:]
		default: // the field is the first of its object
			b.WriteString(text[:m[0]])
			text = "{" + strings.TrimLeft(text[end:], ", ")
		}
	}
}

// wordPattern matches a word or number, which may be the name of an element.
var wordPattern = lazyregexp.New(`-?[\pL\d_][\pL\d_./-]*`)

// opReferencePattern matches a reference to an operation in a finding, such as "op 12". Its numbers must
// not be taken for the elements in question.
var opReferencePattern = lazyregexp.New(`op \d+( \([^)]*\))?`)

// FindWord looks in the result part of text, after " = ", for what the sentence about refers to. It returns the
// offset of the first word of about that occurs there exactly once; if about is a single word, its last occurrence
// will do. Failing that, it returns the offset of the number that is nearest to the first number in about, which
// is where a missing element would be. Otherwise it returns -1.
func FindWord(text, about string) int {
	// Only the first 32 words of about are tried.
	wanted := wordPattern().FindAllString(opReferencePattern().ReplaceAllString(about, ""), 32)
	if len(wanted) == 0 {
		return -1
	}
	start := strings.Index(text, " = ") + 1
	found := wordPattern().FindAllStringIndex(text[start:], -1)
	for _, w := range wanted {
		same := slices.DeleteFunc(slices.Clone(found), func(m []int) bool { return text[start+m[0]:start+m[1]] != w })
		if len(same) == 1 || len(same) > 1 && len(wanted) == 1 {
			return start + same[len(same)-1][0]
		}
	}
	at := -1
	least := math.Inf(1)
	if i := slices.IndexFunc(wanted, func(w string) bool { _, err := strconv.Atoi(w); return err == nil }); i >= 0 {
		want, _ := strconv.Atoi(wanted[i])
		for _, m := range found {
			if n, err := strconv.Atoi(text[start+m[0] : start+m[1]]); err == nil &&
				math.Abs(float64(n)-float64(want)) <= least {
				at = start + m[0]
				least = math.Abs(float64(n) - float64(want))
			}
		}
	}
	return at
}

// FirstDifference finds the value in text and the value in one of the others that have the longest common prefix
// without being equal. It returns the offset in text at which they start to differ, or -1.
func FirstDifference(text string, others []string) int {
	at := -1
	longest := 8 // a common prefix of up to 8 bytes may be chance
	// ended reports whether the value is over, given the rest of its text.
	ended := func(rest string) bool {
		return rest == "" || strings.HasPrefix(rest, " to ") || strings.HasPrefix(rest, " = ")
	}
	for _, other := range others {
		for _, a := range valueSuffixes(text) {
			for _, b := range valueSuffixes(other) {
				n := 0
				for n < len(a) && n < len(b) && a[n] == b[n] {
					n++
				}
				if n > longest && !(ended(a[n:]) && ended(b[n:])) {
					at = len(text) - len(a) + n
					longest = n
				}
			}
		}
	}
	return at
}

// valueSuffixes lists the suffixes of text at which a value may begin, going by the words that models put before
// values.
func valueSuffixes(text string) (ends []string) {
	for _, before := range []string{" ", " = ", " to ", " returned ", " state is "} {
		if _, rest, ok := strings.Cut(text, before); ok {
			ends = append(ends, rest)
		}
	}
	return ends
}
