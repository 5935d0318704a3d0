package models

import (
	"testing"

	"pinyon/engine/history"
)

// Proofs hold a digest of these texts, so the quick way to write a list must not differ from the usual one.
func TestTextOfListAppend(t *testing.T) {
	text := listFormat.text(listStepText)
	in := history.Literal(`[["append","x",1],["r","y",null]]`)
	const start = "txn append 1 to x, read y"
	results := map[*history.Literal]string{nil: " (no answer)", &in: " = []"}
	var elems []history.Value
	for i := range int64(maxShown + 3) {
		results[new(`[["append","x",1],["r","y",`+history.Array(elems...).Literal()+`]]`)] = " = " + label(ListOf(elems...))
		elems = append(elems, history.Int(i))
	}
	for out, want := range results {
		if got := text(in, out); got != start+want {
			t.Errorf("got %s; want %s", got, start+want)
		}
	}
}
