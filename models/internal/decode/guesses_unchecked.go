package decode

// This file finds the results that decoding takes for a mere success, although they may say more, such as the new
// length of a queue. No reading checks them, so a pass comes with a warning. See guesses.go.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/opname"
	"pinyon/internal/reading"
)

// mayIgnoreResults reports whether o is an update of whose result the model may check only that it is a success.
func (b *Binder) mayIgnoreResults(o *Decoder) bool {
	return b.dropsResults(o) || o.Out == "" || b.mayBeDeclined(o) && (o.asks == WhetherFound || o.asks == WhetherChanged)
}

// guessUnchecked returns the guess that the successes in t all mean the same, unless that is evident.
func (b *Binder) guessUnchecked(t *tally) (g reading.Guess) {
	if !b.mayIgnoreResults(t.o) || b.isJepsen() && !b.isAdd(t.o) {
		return g
	}
	successes := slices.DeleteFunc(slices.Clone(t.results), func(r result) bool {
		meaning, isData := b.chosenMeaning(r)
		return isData || meaning == reading.Refused || r.value == history.Null || r.value == b.recorded.In(r.first)
	})
	// An id is no number, and is returned only once. Nothing in the history can contradict it.
	isNoID := func(r result) bool {
		return IsInt(Unquoted(r.value)) || r.calls > 1 || history.WordOf(r.value) != history.WordOther ||
			reading.IsCompound(r.value) && reading.IntegersOutside(r.value, "") != ""
	}
	if !slices.ContainsFunc(successes, isNoID) {
		return g
	}
	r := successes[0]
	// A length or a position may stay the same for a while, and so may the answer that a key is new.
	mayBeLength := b.isAdd(t.o) && IsInt(Unquoted(r.value)) && !between(200, 204)(r.value)
	maySayNew := !b.isAdd(t.o) && t.o.acceptsInput(history.String("a")) && t.o.Out == "" && r.calls > 1 &&
		(r.value == history.Int(201) || opname.Fold(reading.Spelling(r.value)) == "created")
	if len(successes) > 1 || mayBeLength || maySayNew {
		g.Unchecked = &reading.Unchecked{Operation: t.f, Example: r.value, Where: b.recorded.Where(r.first)}
	}
	return g
}
