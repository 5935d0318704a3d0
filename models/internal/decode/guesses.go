package decode

// This file records the other ways in which real clients mean the results of a history. The rest of the package has to
// choose one reading, and a wrong choice would blame a correct store or hide a fault. So each choice becomes a
// reading.Guess, whose alternatives package pipeline checks too. guesses_refusals.go has the guesses about which
// results are refusals, guesses_updates.go has others about updates, and guesses_wrappers.go those about wrapped
// values.
//
// An alternative that is too lenient turns true violations into questions. So each is offered only if all results of
// the operation look as they would with such a client.

import (
	"fmt"
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/reading"
)

// Guesses is the reading.Guesser of the history.
func (b *Binder) Guesses(violated bool) (guesses []reading.Guess) {
	if b.recorded == nil {
		return nil
	}
	stated, _ := reading.ParseAnswers(b.recorded.Header.Answers) // package pipeline reports a mistake in them
	add := func(g reading.Guess) {
		if len(g.Alternatives) > 0 {
			guesses = append(guesses, g)
		}
	}
	for _, t := range b.tallyResults(stated, violated) {
		g := b.guessRefusals(t, violated)
		if violated {
			b.addStatusAlternative(&g, t)
			b.addNothingAlternatives(&g, t)
			b.addOtherValueAlternative(&g, t)
			b.addInvalidTokenAlternatives(&g, t)
			add(b.guessWrappers(t))
		}
		add(g)
		add(b.guessConstantTrue(t, violated))
	}
	if violated {
		add(b.guessDigits(stated))
		add(b.Excuse)
	} else {
		add(b.guessNilReads())
	}
	return guesses
}

// GuessesAbout is Binder.Guesses for a caller that has run a Prepare hook itself. r was made from the history recorded.
func (r Reading) GuessesAbout(recorded *history.Raw, ops []Decoder) reading.Guesser {
	r.recorded = recorded
	return (&Binder{Reading: r, Ops: ops}).Guesses
}

// maxResults is how many distinct results a tally holds, apart from as many again that look like a way to say no.
const maxResults = 8

// tally has the distinct results of the operation that the history calls f, without booleans and stated ones.
type tally struct {
	f       string
	o       *Decoder
	stated  reading.Answers
	results []result // in the order of their first calls
	// hasMore says that results lacks some. The operation then returns data, such as ids.
	hasMore      bool
	hasSuccess   bool // some call returned true
	firstSuccess int  // the first such call
	hasCompound  bool // some call returned an array or an object
	// echoes says that some call returned its input, which is neither 0 nor 1. differs says that some did not.
	echoes, differs bool
}

// result is one distinct result of an operation.
type result struct {
	value history.Value
	first int // the first call that returned it
	calls int
}

// tallyResults returns the tallies of the operations whose results may have been misread in favor of this verdict.
func (b *Binder) tallyResults(stated reading.Answers, violated bool) (tallies []*tally) {
	h := b.recorded
	byName := map[string]*tally{}
	for _, f := range h.OperationNames() {
		o := b.decoderNamed(f)
		if o == nil {
			continue
		}
		// A pass can rest on results that were taken for successes without being understood.
		mayHide := b.dropsResults(o) || b.mayBeDeclined(o) && h.Len() <= fewOperations
		mayHide = mayHide || o.asks == WhetherFound
		mayBlame := b.mayBeDeclined(o) || o.completion == CompletionMayEcho || o.mayFindNothing() || o.returnsOldValue()
		if mayHide || violated && (mayBlame || b.returnsToken(o)) {
			byName[f] = &tally{f: f, o: o, stated: stated.About(f)}
			tallies = append(tallies, byName[f])
		}
	}
	for i := 0; len(tallies) > 0 && i < h.Len(); i++ {
		t := byName[h.F(i)]
		if t == nil || h.Outcome(i) != history.OK {
			continue
		}
		// The output of an add without an input is its element.
		if out := h.Out(i); out != history.Absent && !(b.isAdd(t.o) && IsNil(h.In(i))) {
			t.note(i, h.In(i), out)
		}
	}
	return tallies
}

// note counts the result of call i.
func (t *tally) note(i int, in, out history.Value) {
	if out == history.True && !t.hasSuccess {
		t.hasSuccess = true
		t.firstSuccess = i
	}
	if out.Kind() == history.KindBool && !t.o.mayFindNothing() || t.stated.For(out) != nil {
		return
	}
	mayEqualInput := t.o.completion == CompletionMayEcho || t.o.returnsOldValue()
	if out == in && !IsZeroOrOne(out) && out != history.Null && !mayEqualInput {
		t.echoes = true
		return
	}
	t.differs = t.differs || out != in
	t.hasCompound = t.hasCompound || reading.IsCompound(out)
	if at := slices.IndexFunc(t.results, func(r result) bool { return r.value == out }); at >= 0 {
		t.results[at].calls++
	} else if len(t.results) < maxResults || len(t.results) < 2*maxResults && (meansNothing(out) || isUnknownWord(out)) {
		t.results = append(t.results, result{value: out, first: i, calls: 1})
	} else {
		t.hasMore = true
	}
}

// calls returns how many calls returned one of the results.
func (t *tally) calls() (n int) {
	for _, r := range t.results {
		n += r.calls
	}
	return n
}

// all reports whether the operation has results, and every one passes a test.
func (t *tally) all(test func(history.Value) bool) bool {
	return len(t.results) > 0 && !t.hasMore && !slices.ContainsFunc(t.results, func(r result) bool { return !test(r.value) })
}

// has reports whether some result passes a test.
func (t *tally) has(test func(history.Value) bool) bool {
	return slices.ContainsFunc(t.results, func(r result) bool { return test(r.value) })
}

// between returns a test for the integers from low to high, which may be quoted.
func between(low, high int64) func(history.Value) bool {
	return func(v history.Value) bool {
		n, isInt := Unquoted(v).Int64()
		return isInt && low <= n && n <= high
	}
}

// alternative sets two meanings of the result r side by side. The statements are without the operation's name.
func (b *Binder) alternative(t *tally, r result, chosen, chosenText, other, otherText string) reading.Alternative {
	choice := func(statements, text string) reading.Choice {
		return reading.Choice{
			Flag: reading.Answer, Value: reading.Quote(t.f) + ":" + statements, Text: Brief(r.value) + " " + text,
		}
	}
	return reading.Alternative{
		Question: fmt.Sprintf("what the result %s of %s means, as at %s", Brief(r.value), t.f, b.recorded.Where(r.first)),
		Chosen:   choice(chosen, chosenText),
		Other:    choice(other, otherText),
	}
}

// addStatusAlternative is for an update whose result is optional, such as the new value of a counter. A client may
// return an HTTP status, a row count or an exit status instead.
func (b *Binder) addStatusAlternative(g *reading.Guess, t *tally) {
	isConstant := len(t.results) == 1 && !t.hasSuccess
	var statements string
	switch {
	case t.o.completion == CompletionMayEcho && t.all(between(200, 599)) && t.has(between(200, 204)):
		statements = "200..299=" + reading.Ignored + ",*=" + reading.Info
	case t.o.completion == CompletionMayEcho && isConstant && t.all(IsZeroOrOne),
		b.mayBeDeclined(t.o) && (t.o.asks == WhetherFound || t.o.asks == WhetherChanged) && isConstant && t.all(between(0, 0)):
		statements = "*=" + reading.Ignored
	default:
		return
	}
	r := t.results[0]
	g.Alternatives = append(g.Alternatives, b.alternative(t, r,
		"*="+reading.Value, "is "+t.o.resultInWords(), statements, "is only a status"))
	// Two updates that both return the first value of a counter are a lost update rather than a status.
	if isConstant && r.calls > 1 && between(200, 299)(r.value) {
		g.Misread = fmt.Sprintf("Every %s returned %s, so that result is probably misread.", t.f, Brief(r.value))
	}
}

// resultInWords says what the model takes the result of o for.
func (o *Decoder) resultInWords() string {
	if o.completion == CompletionMayEcho {
		return "a value that the store computed"
	}
	return "the answer no"
}

// mayFindNothing reports whether o returns what is stored, or null if there is nothing.
func (o *Decoder) mayFindNothing() bool { return o.nilRead || o.returns.form == ElementOrEmpty.form }

// meansNothing reports whether clients use v to say that they found nothing: 0, a negated error number, the name of an
// error, an empty response, or a word of the table of answers that is no success.
func meansNothing(v history.Value) bool {
	word := history.WordOf(v)
	fields, isObject := v.Members()
	isEmptyResponse := isObject && len(fields) == 0 || v == history.Int(204)
	return between(-127, 0)(v) || Errno(v) != "" || isEmptyResponse ||
		word != history.WordOther && word.Result() != history.ResultSucceeded
}

// addNothingAlternatives is for a read that returned a value such as -1, which nobody stored.
func (b *Binder) addNothingAlternatives(g *reading.Guess, t *tally) {
	if !t.o.mayFindNothing() || !t.o.acceptsOutput(history.Absent, history.String("a")) {
		return
	}
	for _, r := range t.results {
		// A key that reads as 0 or "" has another initial value, which the explanation of the violation suggests.
		isZeroValue := between(0, 0)(r.value) || r.value == history.String("")
		isKnown := r.value == history.Null || history.IsEmptyName(r.value) && !t.o.nilRead
		if !meansNothing(r.value) || isKnown || t.o.nilRead && isZeroValue || b.mayBeStored(r.value) {
			continue
		}
		spelling := reading.Quote(reading.Spelling(r.value))
		g.Alternatives = append(g.Alternatives, b.alternative(t, r,
			spelling+"="+reading.Value, "is a stored value", spelling+"=null", "means that there was nothing"))
		g.Misread = fmt.Sprintf("No operation stored %s, so it contradicts the model every time that %s returns it, "+
			"and is probably misread.", Brief(r.value), t.f)
	}
}

// mayBeStored reports whether v is in an input or in the initial value, or may have been computed from inputs.
func (b *Binder) mayBeStored(v history.Value) bool {
	h := b.History
	contains := func(whole history.Value) bool {
		parts, _ := whole.Elems()
		members, _ := whole.Members()
		return whole == v || slices.Contains(parts, v) ||
			slices.ContainsFunc(members, func(m history.Member) bool { return m.Value == v })
	}
	if b.Options.StartsUnknown(h) || contains(b.Options.InitialOf(h)) || IsInt(v) && b.computesNumbers() {
		return true
	}
	for i := range h.Len() {
		if contains(h.In(i)) {
			return true
		}
	}
	return false
}

// computesNumbers reports whether the history has an operation that adds to a number.
func (b *Binder) computesNumbers() bool {
	return slices.ContainsFunc(b.recorded.OperationNames(), func(f string) bool {
		o := b.decoderNamed(f)
		return o != nil && o.acceptsInput(history.Int(1)) && !o.acceptsInput(history.String("a")) && o.F != "read"
	})
}

// guessDigits is for a store such as Redis, which keeps numbers as text, and can add to them all the same.
func (b *Binder) guessDigits(stated reading.Answers) reading.Guess {
	h := b.recorded
	if !b.computesNumbers() {
		return reading.Guess{}
	}
	for i := range h.Len() {
		for _, v := range [...]history.Value{h.Out(i), h.In(i)} {
			if reading.AsNumber(v) == v || stated.About(h.F(i)).For(v) != nil {
				continue
			}
			return reading.Guess{Alternatives: []reading.Alternative{{
				Question: fmt.Sprintf("whether the text %s at %s is a number", Brief(v), h.Where(i)),
				Chosen:   reading.Choice{Flag: reading.Answer, Value: "*:*=" + reading.Value, Text: "text is never a number"},
				Other:    reading.Choice{Flag: reading.Answer, Value: "*:*=" + reading.Number, Text: "digits are a number"},
			}}}
		}
	}
	return reading.Guess{}
}

// guessNilReads is for a pass in which a read of nil matched any value. A read that was called before anything on its
// key had returned a value needs no such help, if the key starts empty.
func (b *Binder) guessNilReads() reading.Guess {
	h := b.History
	if !b.nilUnknown {
		return reading.Guess{}
	}
	lastNilRead := map[string]int{} // by key
	for i := range h.Len() {
		if o := b.decoderNamed(h.F(i)); o != nil && o.nilRead && h.Outcome(i) == history.OK && !h.NoOut(i) && isNilAt(h, i) {
			lastNilRead[h.Key(i)] = i
		}
	}
	startsEmpty := IsNil(b.Options.InitialOf(h))
	for i := 0; len(lastNilRead) > 0 && i < h.Len(); i++ {
		read, hasRead := lastNilRead[h.Key(i)]
		if !hasRead || h.Outcome(i) != history.OK {
			continue
		}
		if startsEmpty && (h.Return(i) > h.Invoke(read) || isNilAt(h, i) && IsNil(h.In(i))) {
			continue
		}
		return reading.Guess{Basis: reading.Default, Alternatives: []reading.Alternative{{
			Question: "what a read of nil means, as at " + h.Where(read),
			Chosen:   reading.Choice{Flag: reading.NilRead, Value: "unknown", Text: "its result was not recorded"},
			Other:    reading.Choice{Flag: reading.NilRead, Value: "absent", Text: "it found nothing"},
		}}}
	}
	return reading.Guess{}
}

// isNilAt reports whether the output of operation i is missing or null, without parsing a long one.
func isNilAt(h *history.Raw, i int) bool {
	out := h.OutLiteral(i)
	return out == "" || out == history.NullLiteral
}
