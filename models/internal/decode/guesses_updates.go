package decode

// This file has the guesses about updates whose result is valid for the model, but which some clients mean otherwise:
// a constant success, a false that means success, an old value, and the value that a get-or-put has just stored. See
// guesses.go.

import (
	"cmp"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/opname"
	"pinyon/internal/reading"
)

// guessConstantSuccess is for an update that always returned the same success, and never said that it changed
// nothing. The count 1, and a set's true, are taken for a change, which may blame a correct store. A delete's true, and
// a word such as "created", are taken for an acknowledgement, which may hide a fault.
func (b *Binder) guessConstantSuccess(t *tally, violated bool) (g reading.Guess) {
	if t.o.asks != WhetherChanged && t.o.asks != WhetherFound || !b.mayBeDeclined(t.o) {
		return g
	}
	const saysChanged, isStatus = "says that the call changed something", "is only a status"
	r := result{value: history.True, first: t.firstSuccess}
	changed := "true=" + reading.Value
	switch {
	case t.hasSuccess && !t.isStated(history.True) && violated == (t.o.asks == WhetherChanged):
	case violated && t.all(between(1, 1)) && t.booleans == 0:
		r = t.results[0]
		changed = nameOf(r.value) + "=" + reading.Value
	case !violated && len(t.results) == 1 && t.all(namesAChange) && !b.isJepsen():
		r = t.results[0]
		changed = nameOf(r.value) + "=1"
	default:
		return g
	}
	if b.someCallDeclined(t.o) {
		return g
	}
	a := b.alternative(t, r, changed, saysChanged, nameOf(r.value)+"="+reading.Ignored, isStatus)
	if !violated {
		g.Basis = reading.Default
		a.Chosen, a.Other = a.Other, a.Chosen
	}
	g.Alternatives = []reading.Alternative{a}
	return g
}

// namesAChange reports whether v is a word that says what a call did, unlike OK, with which any call may end.
func namesAChange(v history.Value) bool {
	return slices.Contains([]string{"201", "created", "deleted"}, opname.Fold(reading.Spelling(v)))
}

// guessInverted is for an update that may return the state which it found, or an error flag, instead of its
// success. A test-and-set returns false if the lock was free, and some maps and sets say whether the key was present.
// Any other update is suspected only if its results are unlikely to fit the wrong way round by chance.
func (b *Binder) guessInverted(t *tally, violated bool) (g reading.Guess) {
	isAcquire := b.IsRelease != nil && !b.IsRelease(t.o.F)
	isTestAndSet := isAcquire && strings.HasSuffix(t.o.F, "acquire") // and not one mode of a read-write lock
	takesWhatIsFree := isTestAndSet || t.o.F == "put-if-absent" || t.o.asks == WhetherChanged
	neverReleases := b.releases(t.o) && !t.hasSuccess // so false may say that there was no error
	mayBeInverted := b.mayBeDeclined(t.o) || neverReleases
	if t.booleans == 0 || t.isStated(history.False) || len(t.results) > 0 || !mayBeInverted || b.isJepsen() {
		return g
	}
	h := b.recorded
	returned := func(v history.Value) func(int) bool {
		return func(i int) bool { return h.F(i) == t.f && h.Out(i) == v }
	}
	switch {
	case isAcquire && b.someLockWasReleased(returned(history.True)): // so its clients took true for a success
		return g
	case violated && t.hasRefusal && t.hasSuccess && t.booleans > fewCalls:
		g.Reverses = t.booleans > h.Len()/10 // so that any long order has many of these results
	case violated && neverReleases:
	// The true and false of a table may be what its mapping has stated.
	case violated && takesWhatIsFree && h.Format != "table":
	// A pass is in doubt only if the clients behave as if false had given them the lock.
	case !violated && isAcquire && b.someLockWasReleased(returned(history.False)):
		g.Basis = reading.Default
	default:
		return g
	}
	r := result{value: history.False, first: t.firstRefusal}
	if !t.hasRefusal {
		r = result{value: history.True, first: t.firstSuccess}
	}
	g.Alternatives = []reading.Alternative{b.alternative(t, r, "false="+reading.Value, meaningInWords(t.hasRefusal),
		"false="+reading.OK+",true="+reading.Refused, meaningInWords(!t.hasRefusal))}
	return g
}

// releases reports whether o releases a lock.
func (b *Binder) releases(o *Decoder) bool { return b.IsRelease != nil && b.IsRelease(o.F) }

// addOldValueAlternative is for a compare-and-set that returns the value which it found, as compare-exchange does. Such
// values may be 0, 1, null or a boolean, and so look like answers. Some clients return them only with a refusal.
func (b *Binder) addOldValueAlternative(g *reading.Guess, t *tally) {
	if t.o.F != "cas" || b.isJepsen() {
		return
	}
	found := slices.Clone(t.results)
	if t.hasSuccess && !t.isStated(history.True) {
		found = append(found, result{value: history.True, first: t.firstSuccess})
	}
	if t.hasRefusal && !t.isStated(history.False) {
		found = append(found, result{value: history.False, first: t.firstRefusal})
	}
	stored := b.storedValues()
	var statements []string
	var example *result
	for i, r := range found {
		switch {
		case stored[r.value] || r.value == history.Null:
			example = cmp.Or(example, &found[i])
		case history.WordOf(r.value) == history.WordSuccess:
			statements = append(statements, nameOf(r.value)+"="+reading.OK)
		default:
			return
		}
	}
	if example == nil || t.hasMore {
		return
	}
	statements = append(statements, "*="+reading.Old)
	g.Alternatives = append(g.Alternatives, b.alternative(t, *example, "*="+reading.Value,
		"says whether the call succeeded", strings.Join(statements, ","), "is the value that the call found"))
}

// testsPresence reports whether o only says whether a key or an element is there.
func (o *Decoder) testsPresence() bool { return o.F == "contains" || o.F == "exists" }

// addPresenceAlternative is for a test that returns 0 if it finds something, as a C function or a command does.
func (b *Binder) addPresenceAlternative(g *reading.Guess, t *tally) {
	if t.o.testsPresence() && t.booleans == 0 && t.all(IsZeroOrOne) {
		g.Alternatives = append(g.Alternatives, b.alternative(t, t.results[0], "0="+reading.Refused+",1="+reading.OK,
			"is a count", "0="+reading.OK+",1="+reading.Refused, "is an exit status"))
	}
}

// someCallDeclined reports whether a call of the operation said no, anywhere in the recording.
func (b *Binder) someCallDeclined(operation *Decoder) (declined bool) {
	for _, h := range []*history.Raw{b.recorded, b.Options.Recording} {
		if h == nil || declined {
			continue
		}
		b.eachAnswer(h, func(_ int, o *Decoder, r Recorded) bool {
			declined = o == operation && Declines(r.Out)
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
	case t.o.returnsNewCount() && !b.hasOtherCount(t.o) && b.countsBeginWithInitial():
		offer("is the value after the call", "is the value before the call")
	case t.o.F == "get-or-put" && b.neverSaysStored(t.f):
		offer("is the value that the call found", "may be the value that the call stored")
	}
}

// otherCount names, for an update of a counter that must return the old or the new value, the one that returns the
// other.
var otherCount = map[string]string{
	"add-and-get": "get-and-add", "get-and-add": "increment", "increment": "get-and-add",
	"get-and-decrement": "decrement", "decrement": "get-and-decrement",
}

// hasOtherCount reports whether the model has the operation that otherCount names for o.
func (b *Binder) hasOtherCount(o *Decoder) bool {
	other, isCount := otherCount[o.F]
	return isCount && b.decoderNamed(other) != nil
}

// guessOtherCount is for an update that returns the old value of a counter where the model expects the new one, or the
// reverse. A short history with a lost update often fits both. So if the name says which it is, as get-and-add does,
// the violation stands, with a warning. Under a name such as increment, clients return either value.
func (b *Binder) guessOtherCount(t *tally) reading.Guess {
	if !b.hasOtherCount(t.o) || len(t.results) == 0 && !t.echoes || b.isJepsen() {
		return reading.Guess{}
	}
	example := t.echo
	if len(t.results) > 0 {
		example = t.results[0]
	}
	chosenText, otherText := "is the value before the call", "is the value after the call"
	if b.decoderNamed(otherCount[t.o.F]).completion != CompletionMayEcho {
		chosenText, otherText = otherText, chosenText
	}
	a := b.alternative(t, example, "*="+reading.Value, chosenText, "", otherText)
	a.Other.Flag = reading.Map
	a.Other.Value = reading.Renaming(t.f, otherCount[t.o.F])
	g := reading.Guess{Alternatives: []reading.Alternative{a}}
	if t.o.completion != CompletionMayEcho || strings.HasSuffix(opname.Fold(t.f), "get") {
		g.Basis = reading.Defined
	}
	return g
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
