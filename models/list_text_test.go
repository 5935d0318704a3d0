package models

import (
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// Proofs hold a digest of these texts, so the quick way to write them must not differ.
func TestRecordedListTextIsThatOfTheModel(t *testing.T) {
	want := asRecorded(listFormat, ListAppend(history.Absent), func(s spec.CellStep, _ bool) ListStep {
		return ListStep{Append: s.Kind.Updates(), Key: s.Key, Elem: s.Value, List: ListOf(s.List...)}
	}).Text
	in := history.Literal(`[["append","x",1],["r","y",null]]`)
	results := []*history.Literal{nil, &in}
	var elems []history.Value
	for i := range int64(maxShown + 3) {
		results = append(results, new(`[["append","x",1],["r","y",`+history.Array(elems...).Literal()+`]]`))
		elems = append(elems, history.Int(i))
	}
	for _, out := range results {
		if got := recordedListText(in, out); got != want(in, out) {
			t.Errorf("got %s; want %s", got, want(in, out))
		}
	}
}
