package anomaly

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"pinyon/engine/history"
)

// excerpt is a text that knows which part of it matters.
type excerpt struct {
	whole string
	lean  string // without empty fields
	focus int    // the byte of lean to keep; -1: none stands out
}

// Brief is Text in at most n characters. It drops empty fields, and keeps the element
// in question, or else the place where the operation differs from the others.
func (op *Op) Brief(n int) string {
	if op.text.whole == "" {
		return Clip(op.Text, n)
	}
	return op.text.within(n)
}

func (t excerpt) within(n int) string {
	switch {
	case utf8.RuneCountInString(t.whole) <= n:
		return t.whole
	case t.focus < 0 || n < 20 || utf8.RuneCountInString(t.lean) <= n:
		return Clip(t.lean, n)
	}
	r, at := []rune(t.lean), utf8.RuneCountInString(t.lean[:t.focus])
	head := n / 4
	middle := n - head - 2*len("...")
	from := at - middle/2
	for head > 0 && unicode.IsLetter(r[head-1]) && unicode.IsLetter(r[head]) && slices.Contains(r[:head], ' ') {
		head-- // not in the middle of a name
	}
	switch {
	case from <= n/4+3:
		return string(r[:n-3]) + "..."
	case from+middle >= len(r)-3:
		return string(r[:head]) + "..." + string(r[wordStart(r, len(r)-middle-3, at):])
	}
	return string(r[:head]) + "..." + string(r[from:from+middle]) + "..."
}

// wordStart moves a cut at i past the rest of a name, unless that takes it beyond keep.
func wordStart(r []rune, i, keep int) int {
	for j := i; j <= keep && j < len(r); j++ {
		if !unicode.IsLetter(r[j-1]) || !unicode.IsLetter(r[j]) {
			return j
		}
	}
	return i
}

// excerpt compares a text with the other texts of the story.
func (s *story) excerpt(text string) excerpt {
	const short = 20
	if text = history.Readable(text); len(text) <= short {
		return excerpt{text, text, -1}
	}
	others := []string{s.reason}
	for _, x := range last(s.ops, MaxOps) {
		others = append(others, s.e.textOf(x))
	}
	others = slices.DeleteFunc(others, func(o string) bool { return o == text })
	t := excerpt{whole: text, lean: withoutEmpty(text, others)}
	for i, o := range others {
		if others[i] = withoutEmpty(o, append(others[:i:i], text)); others[i] == t.lean { // the empty fields are the difference
			t.lean, others[i] = text, o
		}
	}
	if t.focus = findWord(t.lean, s.about); t.focus < 0 {
		t.focus = firstDifference(t.lean, others)
	}
	return t
}

// abridged matches the end of a list that a model has cut off.
var abridged = regexp.MustCompile(`\.\.\. \d+ more[]}]$`)

// textOf writes x for people: with all of its result, and without an input that
// the result repeats.
func (e *explainer) textOf(x int32) string {
	inFlight := has(e.core.inFlight, x)
	text := textOf(e.s, x, inFlight)
	if call, _, ok := strings.Cut(text, " = "); ok && e.v.In != nil && !e.s.Transactional && !inFlight {
		switch in, out := e.v.In.At(int(x)), e.v.Out.At(int(x)); {
		case abridged.MatchString(text[max(0, len(text)-32):]):
			text = call + " = " + out.Label()
		case sameSteps(in, out):
			text = strings.Replace(text, " "+in.Label()+" = ", " = ", 1)
		}
	}
	return history.Readable(text)
}

// sameSteps reports whether in and out list the same steps of [verb key value].
func sameSteps(in, out history.Value) bool {
	asked, _ := in.Elems()
	answered, _ := out.Elems()
	return len(asked) > 0 && slices.EqualFunc(asked, answered, func(a, b history.Value) bool {
		p, _ := a.Elems()
		q, _ := b.Elems()
		return len(p) == 3 && len(q) == 3 && p[0] == q[0] && p[1] == q[1] && (p[2] == q[2] || p[2] == history.Null)
	})
}

// emptyField matches a field without content in JSON, in EDN or as {name: value}: what
// is before it, its name, its value, and what is after it.
var emptyField = regexp.MustCompile(`([{,] ?)("[^"\\]*"[: ]|:[\w./?-]+ |[\w-]+: )(null|nil|""|#?\{\}|\[\])([,}])`)

// withoutEmpty drops the empty fields of text, except those that one of the others fills.
func withoutEmpty(text string, others []string) string {
	var b strings.Builder
	kept := map[string]bool{}
	for {
		m := emptyField.FindStringSubmatchIndex(text)
		if m == nil {
			return b.String() + text
		}
		name, field := text[m[4]:m[5]], text[m[4]:m[7]]
		if _, known := kept[field]; !known {
			kept[field] = slices.ContainsFunc(others, func(o string) bool { return strings.Count(o, name) > strings.Count(o, field) })
		}
		switch end := m[7]; {
		case kept[field]:
			b.WriteString(text[:end])
			text = text[end:]
		case text[m[0]] == ',':
			b.WriteString(text[:m[0]])
			text = text[end:]
		default: // it is the first of its object
			b.WriteString(text[:m[0]])
			text = "{" + strings.TrimLeft(text[end:], ", ")
		}
	}
}

// word matches what may name an element.
var word = regexp.MustCompile(`-?[\pL\d_][\pL\d_./-]*`)

// place matches how a finding names an operation.
var place = regexp.MustCompile(`op \d+( \([^)]*\))?`)

// findWord returns where the result in text has the first word of about that it has
// just once, or else the number nearest to the first number of about; -1 if neither.
func findWord(text, about string) int {
	wanted := word.FindAllString(place.ReplaceAllString(about, ""), 32)
	if len(wanted) == 0 {
		return -1
	}
	start := strings.Index(text, " = ") + 1
	found := word.FindAllStringIndex(text[start:], -1)
	for _, w := range wanted {
		same := slices.DeleteFunc(slices.Clone(found), func(m []int) bool { return text[start+m[0]:start+m[1]] != w })
		if len(same) == 1 || len(same) > 1 && len(wanted) == 1 {
			return start + same[len(same)-1][0]
		}
	}
	at, least := -1, math.Inf(1)
	if i := slices.IndexFunc(wanted, func(w string) bool { _, err := strconv.Atoi(w); return err == nil }); i >= 0 {
		want, _ := strconv.Atoi(wanted[i])
		for _, m := range found {
			if n, err := strconv.Atoi(text[start+m[0] : start+m[1]]); err == nil && math.Abs(float64(n)-float64(want)) <= least {
				at, least = start+m[0], math.Abs(float64(n)-float64(want))
			}
		}
	}
	return at
}

// firstDifference returns where a value in text parts from the one in the others that
// it resembles most, or -1.
func firstDifference(text string, others []string) int {
	at, longest := -1, 8 // a shorter likeness is chance
	ended := func(rest string) bool {
		return rest == "" || strings.HasPrefix(rest, " to ") || strings.HasPrefix(rest, " = ")
	}
	for _, other := range others {
		for _, a := range valuesIn(text) {
			for _, b := range valuesIn(other) {
				n := 0
				for n < len(a) && n < len(b) && a[n] == b[n] {
					n++
				}
				if n > longest && !(ended(a[n:]) && ended(b[n:])) {
					at, longest = len(text)-len(a)+n, n
				}
			}
		}
	}
	return at
}

// valuesIn lists the ends of text at which a value may begin.
func valuesIn(text string) (ends []string) {
	for _, before := range []string{" ", " = ", " to ", " returned ", " state is "} {
		if _, rest, ok := strings.Cut(text, before); ok {
			ends = append(ends, rest)
		}
	}
	return ends
}
