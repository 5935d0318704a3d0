package decode

// This file finds the results that decoding takes for a mere success, although they may say more, such as the new
// length of a queue. No reading checks them, so a pass comes with a warning. It also has the guesses about
// results that equal the input, which may be more than an echo. See guesses.go.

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

// guessDropped returns the guess about the results in t that decoding has dropped as mere acknowledgements.
func (b *Binder) guessDropped(t *tally) reading.Guess {
	if !b.mayIgnoreResults(t.o) || b.isJepsen() {
		return b.guessUnchecked(t)
	}
	// Some formats repeat the input by themselves, but then they do so for every call.
	onlyEchoes := t.echo.calls > 0 && !t.saysMore && t.booleans == 0 && (!b.mayRepeatInput || t.has(isNull))
	// An add that returns the element or null may mean either of them for "it was new".
	isAnswer := t.o.asks == WhetherChanged && (t.o.F == "remove" || !t.has(isNull))
	switch {
	case onlyEchoes && isAnswer:
		return b.guessEchoedElement(t)
	case onlyEchoes && !t.has(isNull) && b.sumOf(t.o) != nil:
		return b.guessEchoedSum(t)
	}
	g := b.guessUnchecked(t)
	at := slices.IndexFunc(t.results, func(r result) bool { return r.value == history.Null })
	isOtherSuccess := func(r result) bool {
		meaning, _ := b.chosenMeaning(r)
		return r.value != history.Null && meaning != reading.Refused
	}
	saysDoneOtherwise := t.echo.calls > 0 || t.booleans > 0 || t.saysMore && slices.ContainsFunc(t.results, isOtherSuccess)
	if g.Unchecked != nil || at < 0 || !saysDoneOtherwise {
		return g
	}
	// A client that says "done" in two ways probably means something by the difference.
	if meaning, _ := b.chosenMeaning(t.results[at]); meaning != reading.Refused {
		where := b.recorded.Where(t.results[at].first)
		g.Unchecked = &reading.Unchecked{Operation: t.f, Example: history.Null, Where: where}
	}
	return g
}

// guessEchoedElement is for an update of a set that may return the element only if it changed the set, and else null.
func (b *Binder) guessEchoedElement(t *tally) reading.Guess {
	a := b.alternative(t, t.echo, "null="+reading.Value+",*="+reading.Value, "only repeats the input",
		"null="+reading.Refused+",*="+reading.OK, "says that the call changed something, and null that it did not")
	return reading.Guess{Basis: reading.Default, Alternatives: []reading.Alternative{a}}
}

// sumOf returns the operation that is like o but returns the new value, or nil.
func (b *Binder) sumOf(o *Decoder) *Decoder {
	if sum := b.decoderNamed(o.F + "-and-get"); sum != o {
		return sum
	}
	return nil
}

// guessEchoedSum is for an add whose results all equal its inputs. So would the sums of a counter that loses updates.
func (b *Binder) guessEchoedSum(t *tally) reading.Guess {
	a := b.alternative(t, t.echo, "*="+reading.Value, "only repeats the input", "", "is the new value")
	a.Other.Flag = reading.Map
	a.Other.Value = reading.Renaming(t.f, b.sumOf(t.o).F)
	return reading.Guess{Basis: reading.Default, Alternatives: []reading.Alternative{a}}
}

// guessUncheckedDespite returns the unchecked results among those that only *=value covers. That statement
// settles how they are read, but does not make the model check a result that it drops.
func (b *Binder) guessUncheckedDespite(stated reading.Answers) (guesses []reading.Guess) {
	others := slices.DeleteFunc(slices.Clone(stated), settlesAll)
	if len(others) == len(stated) {
		return nil
	}
	for _, t := range b.tallyResults(others, false) {
		guesses = append(guesses, reading.Guess{Unchecked: b.guessDropped(t).Unchecked})
	}
	return guesses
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
