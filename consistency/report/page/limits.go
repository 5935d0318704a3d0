package page

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"pinyon/engine/history"
	"pinyon/internal/phrase"
)

// limits bound every list and every string in a page, and so its size.
type limits struct {
	scenes   int // keys that are explained
	Ops      int // operations around them, and as many from the rest of the run
	faults   int // faults drawn
	Rows     int // lines of a table or list
	hints    int // hints of an operation
	Label    int // bytes of a name or an operation
	sentence int // bytes of a sentence or command
	value    int // bytes of an operation of a core, in the details pane
}

// budgets are tried in order. The first fits unless texts are long and do not
// compress. The last fits whatever the texts are.
var budgets = []limits{
	{scenes: 8, Ops: 3000, faults: 2000, Rows: 100, hints: 8, Label: 200, sentence: 4000, value: 24_000},
	{scenes: 4, Ops: 600, faults: 1000, Rows: 50, hints: 6, Label: 120, sentence: 2000, value: 12_000},
	{scenes: 1, Ops: 60, faults: 100, Rows: 20, hints: 3, Label: 60, sentence: 500, value: 2000},
}

// Short clips a name or an operation.
func (l limits) Short(s string) string { return clip(s, l.Label) }

// Long clips a sentence or a command.
func (l limits) Long(s string) string { return clip(s, l.sentence) }

// labels returns the label of each of some names that are shown together. A label is clipped to about width bytes, or
// is longer if it would otherwise equal another.
func (l limits) labels(names []string, width int) map[string]string {
	labels := phrase.ClipApart(names, width, clip, "…")
	for name, label := range labels {
		labels[name] = l.Short(label)
	}
	return labels
}

// Sentences bounds a list of sentences.
func (l limits) Sentences(all ...string) (list []string) {
	for _, s := range head(all, l.Rows) {
		if s != "" {
			list = append(list, l.Long(s))
		}
	}
	if n := len(all) - l.Rows; n > 0 {
		list = append(list, "And "+phrase.Number(n)+" more.")
	}
	return list
}

// head returns the first n elements of list, or all if there are fewer.
func head[T any](list []T, n int) []T { return list[:min(n, len(list))] }

// clip keeps both ends of a long string, since values often differ only at one. It
// spells out characters that are invisible or would reorder the text around them.
func clip(s string, most int) string {
	if s = history.Readable(s); len(s) > most {
		s = strings.ToValidUTF8(s[:most*2/3], "") + "…" + strings.ToValidUTF8(s[len(s)-most/3:], "")
	}
	if isPrintableASCII(s) {
		return s
	}
	var b strings.Builder
	for _, r := range s {
		if r != '\n' && unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r) {
			fmt.Fprintf(&b, `\u%04x`, r)
		} else {
			b.WriteRune(r)
		}
	}
	return b.String()
}

func isPrintableASCII(s string) bool {
	for i := range len(s) {
		if s[i] < ' ' || s[i] > '~' {
			return false
		}
	}
	return true
}

// capital returns s with its first letter in upper case.
func capital(s string) string {
	if s == "" {
		return s
	}
	r, n := utf8.DecodeRuneInString(s)
	return string(unicode.ToUpper(r)) + s[n:]
}
