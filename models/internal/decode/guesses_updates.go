package decode

// This file has the guesses about updates whose result is valid for the model, but which some clients mean otherwise:
// a constant true, the old value of a counter, and the value that a get-or-put has just stored. See guesses.go.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/reading"
)

// guessConstantTrue is for an update that returned true, in a history where none said that it changed nothing. A set
// takes that true for a change, which may blame a correct store. A delete takes it for an acknowledgement, which may
// hide a fault.
func (b *Binder) guessConstantTrue(t *tally, violated bool) (g reading.Guess) {
	isStated := slices.ContainsFunc(t.stated, func(s reading.Statement) bool {
		return s.Meaning == reading.Value && (s.Result == "*" || s.Result == "true")
	})
	mayDecide := violated && t.o.asks == WhetherChanged || !violated && t.o.asks == WhetherFound
	if !t.hasSuccess || isStated || !mayDecide || !b.mayBeDeclined(t.o) || b.someUpdateDeclined(t.o.asks) {
		return g
	}
	a := b.alternative(t, result{value: history.True, first: t.firstSuccess},
		"true="+reading.Value, "says that the call changed something", "true="+reading.Ignored, "is only a status")
	if !violated {
		g.Basis = reading.Default
		a.Chosen, a.Other = a.Other, a.Chosen
	}
	g.Alternatives = []reading.Alternative{a}
	return g
}

// someUpdateDeclined reports whether an update that answers this question said no, anywhere in the recording.
func (b *Binder) someUpdateDeclined(asks Question) (declined bool) {
	for _, h := range []*history.Raw{b.recorded, b.Options.Recording} {
		if h == nil || declined {
			continue
		}
		b.eachAnswer(h, func(_ int, o *Decoder, r Recorded) bool {
			declined = o.asks == asks && b.mayBeDeclined(o) && Declines(r.Out)
			return !declined
		})
	}
	return declined
}

// addOtherValueAlternative is for an update that returns the value before it where the model expects the value after
// it, or the reverse.
func (b *Binder) addOtherValueAlternative(g *reading.Guess, t *tally) {
	if len(t.results) == 0 || len(g.Alternatives) > 0 {
		return
	}
	offer := func(chosenText, otherText string) {
		g.Alternatives = append(g.Alternatives, b.alternative(t, t.results[0],
			"*="+reading.Value, chosenText, "*="+reading.Ignored, otherText))
	}
	switch {
	case t.o.returnsNewCount() && b.countsBeginWithInitial():
		offer("is the value after the call", "is the value before the call")
	case t.o.F == "get-or-put" && b.neverSaysStored(t.f):
		offer("is the value that the call found", "may be the value that the call stored")
	}
}

// returnsNewCount reports whether o adds to a number and returns the sum. An append to a log does not.
func (o *Decoder) returnsNewCount() bool {
	return o.completion == CompletionMayEcho && !o.acceptsInput(history.String("a"))
}

// countsBeginWithInitial reports whether, on most keys, an increment that may have been the first returned the initial
// count. One that returns the new count does not.
func (b *Binder) countsBeginWithInitial() bool {
	h := b.recorded
	initial := b.Options.InitialOf(h)
	if !IsInt(initial) {
		initial = history.Int(0)
	}
	isCount := func(i int) bool {
		o := b.decoderNamed(h.F(i))
		return o != nil && o.returnsNewCount() && h.Outcome(i) == history.OK && IsInt(h.Out(i))
	}
	firstReturn := map[string]int64{} // by key
	for i := range h.Len() {
		if earliest, seen := firstReturn[h.Key(i)]; isCount(i) && (!seen || h.Return(i) < earliest) {
			firstReturn[h.Key(i)] = h.Return(i)
		}
	}
	beginsWithInitial := map[string]bool{}
	for i := range h.Len() {
		if isCount(i) && h.Out(i) == initial && h.In(i) != history.Int(0) && h.Invoke(i) <= firstReturn[h.Key(i)] {
			beginsWithInitial[h.Key(i)] = true
		}
	}
	return 2*len(beginsWithInitial) > len(firstReturn)
}

// neverSaysStored reports whether no call of f returned null, but some returned their input, perhaps in a wrapper.
func (b *Binder) neverSaysStored(f string) (echoes bool) {
	h := b.recorded
	for i := range h.Len() {
		if h.F(i) != f || h.Outcome(i) != history.OK {
			continue
		}
		if h.Out(i) == history.Null {
			return false
		}
		isInput := func(part reading.Part) bool { return part.Value == h.In(i) }
		echoes = echoes || h.Out(i) == h.In(i) || slices.ContainsFunc(reading.Parts(h.Out(i)), isInput)
	}
	return echoes
}
