package decode

// This file records the other ways in which real clients mean the results of a history. The rest of the package has to
// choose one reading, and a wrong choice would blame a correct store or hide a fault. So each choice becomes a
// reading.Guess, whose alternatives package pipeline checks too. guesses_refusals.go has the guesses about which
// results are refusals, guesses_updates.go has others about updates, and guesses_reads.go and guesses_wrappers.go those
// about reads. guesses_unchecked.go lists the results that no reading checks.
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
	add := func(more ...reading.Guess) { guesses = append(guesses, more...) }
	for _, t := range b.tallyResults(stated, violated) {
		addAboutAnswers := func(g reading.Guess) {
			g.Operation = t.f
			add(g)
		}
		g := b.guessRefusals(t, violated)
		if violated {
			b.addStatusAlternative(&g, t)
			b.addOtherValueAlternative(&g, t)
			b.addInvalidTokenAlternatives(&g, t)
			b.addOldValueAlternative(&g, t)
			b.addPresenceAlternative(&g, t)
			addAboutAnswers(b.guessOtherCount(t))
			add(b.guessesAboutReads(t)...)
		} else {
			add(b.guessDropped(t))
		}
		addAboutAnswers(g)
		addAboutAnswers(b.guessInverted(t, violated))
		addAboutAnswers(b.guessConstantSuccess(t, violated))
	}
	if violated {
		add(b.guessDigits(stated))
		add(b.Excuse)
	} else {
		add(b.guessNilReads())
		add(b.guessUncheckedDespite(stated)...)
	}
	isNoGuess := func(g reading.Guess) bool { return len(g.Alternatives) == 0 && g.Unchecked == nil }
	return slices.DeleteFunc(guesses, isNoGuess)
}

// GuessesAbout is Binder.Guesses for a caller that has run a Prepare hook itself. r was made from the history recorded.
func (r Reading) GuessesAbout(recorded *history.Raw, ops []Decoder) reading.Guesser {
	r.recorded = recorded
	return (&Binder{Reading: r, Ops: ops}).Guesses
}

// GuessStatuses is the reading.Guesser of an analysis that reads the history h by itself. numbered are the names of
// its updates that may return a position or a revision, in place of which some clients return a status.
func GuessStatuses(h *history.Raw, ops []Decoder, numbered ...string) reading.Guesser {
	return func(violated bool) (guesses []reading.Guess) {
		if !violated {
			return nil
		}
		b := &Binder{Reading: Reading{History: h, recorded: h}}
		for _, o := range ops {
			if slices.Contains(numbered, o.F) {
				o.completion = CompletionMayEcho
				b.Ops = append(b.Ops, o)
			}
		}
		stated, _ := reading.ParseAnswers(h.Header.Answers)
		for _, t := range b.tallyResults(stated, violated) {
			var g reading.Guess
			b.addStatusAlternative(&g, t)
			if len(g.Alternatives) > 0 {
				guesses = append(guesses, g)
			}
		}
		return guesses
	}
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
	booleans     int  // how many calls returned true or false
	hasRefusal   bool // some call returned false
	firstRefusal int
	hasPending   bool // some call has no known outcome
	// echoes says that some call returned its input, which is neither 0 nor 1. differs says that some did not.
	echoes, differs bool
	// echo counts the calls that returned their input, also if that is 0 or 1, but not if it is a boolean or null.
	echo result
	// saysMore says that some call returned neither its input nor null, nor a boolean.
	saysMore bool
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
		mayHide := b.mayIgnoreResults(o)
		isRead := o.returnsStoredValue() || o.returnsMembers() || o.testsPresence()
		isCount := o.completion == CompletionMayEcho || b.hasOtherCount(o)
		mayBlame := b.mayBeDeclined(o) || b.releases(o) || isCount || isRead
		if mayHide || violated && (mayBlame || b.returnsToken(o)) {
			byName[f] = &tally{f: f, o: o, stated: stated.About(f)}
			tallies = append(tallies, byName[f])
		}
	}
	for i := 0; len(tallies) > 0 && i < h.Len(); i++ {
		t := byName[h.F(i)]
		if t == nil {
			continue
		}
		t.hasPending = t.hasPending || h.Outcome(i) == history.Info
		if h.Outcome(i) != history.OK || h.OutLiteral(i) == "" {
			continue
		}
		// The output of an add without an input is its element.
		if !b.isAdd(t.o) || !IsNil(h.In(i)) {
			t.note(i, h.In(i), h.Out(i))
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
	if out == history.False && !t.hasRefusal {
		t.hasRefusal = true
		t.firstRefusal = i
	}
	if out.Kind() == history.KindBool {
		t.booleans++
	}
	if out.Kind() == history.KindBool || t.stated.For(out) != nil {
		return
	}
	if out == in && out != history.Null {
		if t.echo.calls == 0 {
			t.echo = result{value: out, first: i}
		}
		t.echo.calls++
	}
	t.saysMore = t.saysMore || out != in && out != history.Null
	mayEqualInput := t.o.completion == CompletionMayEcho || t.o.returnsOldValue()
	if out == in && !IsZeroOrOne(out) && out != history.Null && !mayEqualInput {
		t.echoes = true
		return
	}
	t.differs = t.differs || out != in
	if at := slices.IndexFunc(t.results, func(r result) bool { return r.value == out }); at >= 0 {
		t.results[at].calls++
	} else if len(t.results) < maxResults || len(t.results) < 2*maxResults && (meansNothing(out) || isUnknownWord(out)) {
		t.results = append(t.results, result{value: out, first: i, calls: 1})
	} else {
		t.hasMore = true
	}
}

// isStated reports whether the user has said what the result v means. Here *=value covers true and false too.
func (t *tally) isStated(v history.Value) bool {
	return t.stated.For(v) != nil || slices.ContainsFunc(t.stated, settlesAll)
}

// settlesAll reports whether a statement is *=value.
func settlesAll(s reading.Statement) bool { return s.NamesAnyOther() && s.Meaning == reading.Value }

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
	chosenText := "is the answer no"
	if t.o.completion == CompletionMayEcho {
		chosenText = "is a value that the store computed"
	}
	r := t.results[0]
	g.Alternatives = append(g.Alternatives, b.alternative(t, r,
		"*="+reading.Value, chosenText, statements, "is only a status"))
	// Two updates that both return the first value of a counter are a lost update rather than a status.
	if isConstant && r.calls > 1 && between(200, 299)(r.value) {
		g.Misread = fmt.Sprintf("Every %s returned %s, so that result is probably misread.", t.f, Brief(r.value))
	}
}
