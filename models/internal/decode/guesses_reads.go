package decode

// This file has the guesses about reads that returned something that nobody stored. Such a result contradicts the model
// every time. It may be the client's way to say that there was nothing, an error, or a stored value in another form.
// See guesses.go.

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"unicode"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/reading"
)

// maxMisses is how many distinct results one reading may take for "nothing". A client may name the key in them.
const maxMisses = 32

// unstored has the results of one operation that nobody stored, without stated ones.
type unstored struct {
	results []result // distinct, in the order of their first calls
	// alsoPlain says that another call returned a stored value as it is, so the client does not wrap or encode values.
	// An empty result does not show that, since it looks the same in any form.
	alsoPlain bool
	// saysNull says that some call returned null, so the client needs no other way to say that there was nothing.
	saysNull bool
	// zero is the first result that is a zero value, whether or not somebody stored it. Its value may be Absent.
	zero   result
	stored map[history.Value]bool
}

// guessesAboutReads returns the other meanings of the results in t, if its operation returns stored values. A client's
// forms for nothing, for an error and for a value are independent of each other, so each is a guess of its own.
func (b *Binder) guessesAboutReads(t *tally) []reading.Guess {
	if t.o.returnsMembers() {
		return []reading.Guess{b.guessEncodedMembers(t)}
	}
	if !t.o.returnsStoredValue() {
		return nil
	}
	u := b.unstoredOf(t)
	if len(u.results) == 0 && u.zero.value == history.Absent {
		return nil
	}
	forms := formsOf(u.stored)
	nothing := b.guessNothing(t, u, forms)
	var failure, value reading.Guess
	b.addErrorAlternative(&failure, t, u.results, forms)
	rest := b.addWrapperAlternatives(&value, t, u)
	if !u.alsoPlain && !b.definesResults(t.o) {
		b.addEncodingAlternative(&value, t, rest, forms)
	}
	// Jepsen's format says that the value of a read is what it read, so another form is a bug in the test's client.
	if b.isJepsen() {
		value.Basis = reading.Defined
		nothing.Basis = reading.Defined
	}
	return []reading.Guess{nothing, failure, value}
}

func (b *Binder) isJepsen() bool {
	return b.recorded.Format == "jepsen-edn" || b.recorded.Header.Completions != ""
}

// definesResults reports whether the history's format or the model says what a result of o looks like. A model file
// does, and so does a model whose reads put their result together, as from the writes to a file.
func (b *Binder) definesResults(o *Decoder) bool {
	return b.isJepsen() || !o.returnsOldValue() && o.returns.form != ElementOrEmpty.form
}

// unstoredOf collects the results of the operation in t that nobody stored.
func (b *Binder) unstoredOf(t *tally) unstored {
	h := b.recorded
	u := unstored{stored: b.storedValues()}
	isUnstored := func(part reading.Part) bool { return !u.stored[part.Value] }
	computesNumbers := b.computesNumbers()
	seen := map[history.Value]bool{}
	for i := range h.Len() {
		if h.F(i) != t.f || h.Outcome(i) != history.OK || h.NoOut(i) || seen[h.Out(i)] {
			continue
		}
		out := h.Out(i)
		isStated := t.isStated(out)
		if isZeroValue(out) && !isStated && u.zero.value == history.Absent {
			u.zero = result{value: out, first: i}
		}
		isBatch := t.o.F == "dequeue" && IsList(out) && !slices.ContainsFunc(reading.Parts(out), isUnstored)
		switch {
		case IsNil(out) || history.IsEmptyName(out) && t.o.returns.form == ElementOrEmpty.form:
			u.saysNull = true
		case u.stored[out] || isBatch || IsInt(out) && computesNumbers && !isErrorNumber(out):
			u.alsoPlain = u.alsoPlain || !isEmpty(out)
		case !isStated:
			seen[out] = true
			u.results = append(u.results, result{value: out, first: i})
		}
	}
	return u
}

// resultsWhere returns the results that pass a test.
func resultsWhere(results []result, test func(history.Value) bool) []result {
	return slices.DeleteFunc(slices.Clone(results), func(r result) bool { return !test(r.value) })
}

// nameOf returns v as the RESULT of a statement.
func nameOf(v history.Value) string {
	if reading.IsCompound(v) {
		return v.Text()
	}
	return reading.Quote(reading.Spelling(v))
}

// otherThanStored sets some statements beside the reading in which r is a stored value.
func (b *Binder) otherThanStored(t *tally, r result, statements, text string) reading.Alternative {
	return b.alternative(t, r, "*="+reading.Value, "is a stored value", statements, text)
}

// neverStored returns the reading.Guess.Misread for the result r. It is "" for a model that uses no input, such as a
// generator of ids, because none of its results is a stored value.
func (b *Binder) neverStored(t *tally, r result) string {
	usesInput := func(o Decoder) bool { return o.takes.form != Nothing.form && o.takes.form != Irrelevant.form }
	if !slices.ContainsFunc(b.Ops, usesInput) {
		return ""
	}
	return fmt.Sprintf("No operation stored %s, so it contradicts the model every time that %s returns it, "+
		"and is probably misread.", Brief(r.value), t.f)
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

// isZeroValue reports whether v is what a variable holds before it is set, in a language without null.
func isZeroValue(v history.Value) bool {
	return v == history.Int(0) || v == history.String("") || v == history.False || v == history.String("0") ||
		v.Kind() == history.KindDecimal && CompareNumbers(v, history.Int(0)) == 0
}

// isEmpty reports whether v is a zero value, or a list or an object without parts.
func isEmpty(v history.Value) bool {
	elements, isList := v.Elems()
	fields, isObject := v.Members()
	return isZeroValue(v) || (isList || isObject) && len(elements)+len(fields) == 0
}

// isErrorNumber reports whether v may be a negated error number, or an HTTP status that says that there was nothing.
func isErrorNumber(v history.Value) bool { return IsInt(v) && v != history.Int(0) && meansNothing(v) }

// guessNothing is for a read that may have its own way to say that there was nothing.
//
// A result such as -1 or "not found" always may. A zero value, or a result that looks like no stored value, may only if
// no call returned null. Any other value that nobody stored is an initial value, of which the default is documented.
func (b *Binder) guessNothing(t *tally, u unstored, forms storedForms) (g reading.Guess) {
	initial := b.Options.InitialOf(b.History)
	isOpen := !u.saysNull && !b.definesResults(t.o) && (initial == history.Absent || reading.IsCompound(initial))
	isKeyed := t.o.returns.form != ElementOrEmpty.form
	mayBeAppended := b.appendedTextTest()
	misses := resultsWhere(u.results, func(v history.Value) bool {
		if isKeyed && isZeroValue(v) {
			return isOpen
		}
		if reading.IsCompound(v) {
			return false
		}
		return meansNothing(v) || isOpen && !mayBeAppended(v) && forms.isUnlike(v) && !forms.quotesValue(v)
	})
	if len(misses) > 0 {
		statements := strings.Join(meaningNothing(misses), ",")
		g.Alternatives = append(g.Alternatives, b.otherThanStored(t, misses[0], statements, "means that there was nothing"))
		if first := misses[0].value; meansNothing(first) && !b.Options.StartsUnknown(b.History) && !b.computesNumbers() {
			g.Misread = b.neverStored(t, misses[0])
		}
	}
	// A store may also treat an absent key as if it held the zero value, which clients can then write or compare with.
	if isKeyed && isOpen && u.zero.value != history.Absent && initial == history.Absent && b.mayBeUnwritten(t, u.zero) {
		a := b.otherThanStored(t, u.zero, "", "")
		a.Other = reading.Choice{
			Flag: reading.Init, Value: u.zero.value.Text(), Text: "whatever nobody has written reads as " + Brief(u.zero.value),
		}
		g.Alternatives = append(g.Alternatives, a)
		if b.decoderNamed("delete") == nil { // a register is more likely to start at 0 than to be absent
			slices.Reverse(g.Alternatives)
		}
	}
	return g
}

// appendedTextTest returns a function that reports whether appends may have made a value. Such a text begins with a
// stored one, and may be of any length.
func (b *Binder) appendedTextTest() func(history.Value) bool {
	lengths := map[int]bool{}
	texts := map[string]bool{}
	if b.computesValues() {
		for v := range b.storedValues() {
			if text, _ := v.Str(); text != "" {
				lengths[len(text)] = true
				texts[text] = true
			}
		}
	}
	return func(v history.Value) bool {
		text, _ := v.Str()
		for n := range lengths {
			if n < len(text) && texts[text[:n]] {
				return true
			}
		}
		return false
	}
}

// mayBeUnwritten reports whether some call returned the value of r on a key that may have been absent: no earlier call
// on the key had that value as its input, or one was a delete. Any other read of it shows nothing unusual.
func (b *Binder) mayBeUnwritten(t *tally, r result) bool {
	h := b.recorded
	wasWritten := map[string]bool{}
	wasDeleted := map[string]bool{}
	for i := range h.Len() {
		key := h.Key(i)
		if h.F(i) == t.f && h.Out(i) == r.value && (!wasWritten[key] || wasDeleted[key]) {
			return true
		}
		if h.In(i) == r.value {
			wasWritten[key] = true
		}
		if strings.HasSuffix(b.Canonical(h.F(i)), "delete") {
			wasDeleted[key] = true
		}
	}
	return false
}

// addErrorAlternative is for a read that returned an error or a timeout in place of a value.
func (b *Binder) addErrorAlternative(g *reading.Guess, t *tally, results []result, forms storedForms) {
	mayBeAppended := b.appendedTextTest()
	failures := resultsWhere(results, func(v history.Value) bool {
		if word := history.WordOf(v); word == history.WordError || word == history.WordTimeout {
			return true
		}
		// Each store has its own errors, such as BUSY, or "LOADING the dataset".
		text, _ := v.Str()
		mayBeMessage := history.IsFailureWord(text) ||
			forms.isUnlike(v) && (history.MayReportFailure(text) || strings.Contains(text, " "))
		return mayBeMessage && !meansNothing(v) && !mayBeAppended(v) && !b.definesResults(t.o)
	})
	if len(failures) > 0 {
		statements := algo.Map(failures, func(r result) string { return nameOf(r.value) + "=" + reading.Info })
		g.Alternatives = append(g.Alternatives,
			b.otherThanStored(t, failures[0], strings.Join(statements, ","), "is an error"))
	}
}

// addEncodingAlternative is for a read that never returned a stored value, but only values of another form, as bytes
// or base64 are. Pinyon cannot decode them, so under the other reading they say nothing.
func (b *Binder) addEncodingAlternative(g *reading.Guess, t *tally, results []result, forms storedForms) {
	values := resultsWhere(results, func(v history.Value) bool { return !meansNothing(v) && !isZeroValue(v) })
	isAlike := func(r result) bool {
		// Whether 5.0 is 5 is up to the flag --numeric, whose default is documented.
		return !forms.isUnlike(r.value) || forms.hasDigitsOf(r.value) || IsNumber(r.value) && forms.hasIntegers()
	}
	if len(values) == 0 || len(forms.stored) == 0 || slices.ContainsFunc(values, isAlike) || b.computesValues() {
		return
	}
	g.Alternatives = append(g.Alternatives,
		b.otherThanStored(t, values[0], "*="+reading.Ignored, "is a value in an encoding that Pinyon cannot check"))
	g.Misread = cmp.Or(g.Misread, fmt.Sprintf("No %s returned a value that was stored, so its results are probably "+
		"misread; record them in the same form as the inputs.", t.f))
}

// returnsMembers reports whether o reads the elements of a set, or the entries of a log.
func (o *Decoder) returnsMembers() bool {
	if o.nilRead {
		return o.returns.form == OpaqueSet.form
	}
	return o.F == "read" && o.returns.IsDeclared() && o.acceptsOutput(history.Int(0), history.Array(history.String("a"))) &&
		!o.acceptsOutput(history.Int(0), history.String("a"))
}

// guessEncodedMembers is addEncodingAlternative for a read whose result is a list of stored values.
func (b *Binder) guessEncodedMembers(t *tally) (g reading.Guess) {
	if b.isJepsen() {
		return g
	}
	h := b.recorded
	stored := b.storedValues()
	var members []result
	for i := range h.Len() {
		if h.F(i) != t.f || h.Outcome(i) != history.OK || h.NoOut(i) || t.isStated(h.Out(i)) {
			continue
		}
		elements, _ := h.Out(i).Elems()
		for _, v := range elements {
			if stored[v] && !isEmpty(v) {
				return g
			}
			if len(members) < maxPathSamples {
				members = append(members, result{value: v, first: i})
			}
		}
	}
	b.addEncodingAlternative(&g, t, members, formsOf(stored))
	return g
}

// form is what a value looks like at a glance.
type form struct {
	kind history.Kind
	// The classes of characters in a text. The sign of a negative number counts as another character.
	hasLower, hasUpper, hasDigit, hasOther bool
}

func formOf(v history.Value) form {
	f := form{kind: v.Kind()}
	text, _ := v.Str()
	for _, c := range text {
		f.hasLower = f.hasLower || unicode.IsLower(c)
		f.hasUpper = f.hasUpper || unicode.IsUpper(c)
		f.hasDigit = f.hasDigit || unicode.IsDigit(c)
		f.hasOther = f.hasOther || !unicode.IsLetter(c) && !unicode.IsDigit(c)
	}
	f.hasOther = f.hasOther || IsInt(v) && !IsIntAtLeast(v, 0)
	return f
}

// storedForms describes what the stored values look like.
type storedForms struct {
	stored  map[history.Value]bool
	longest map[form]int // the length of the longest value of each form
}

func formsOf(stored map[history.Value]bool) storedForms {
	forms := storedForms{stored: stored, longest: map[form]int{}}
	for v := range stored {
		f := formOf(v)
		forms.longest[f] = max(forms.longest[f], len(reading.Spelling(v)))
	}
	return forms
}

// isUnlike reports whether v looks like no stored value. A positive integer does only if it has all bits set, as an
// unsigned -1 has, since any other may be an initial value.
func (s storedForms) isUnlike(v history.Value) bool {
	if n, fits := v.Int64(); IsIntAtLeast(v, 0) && (len(s.stored) == 0 || s.hasIntegers()) {
		return !fits || n >= math.MaxUint8 && n&(n+1) == 0
	}
	longest, hasForm := s.longest[formOf(v)]
	return !hasForm || v.Kind() == history.KindString && len(reading.Spelling(v)) > 2*longest+1
}

func (s storedForms) hasIntegers() bool { return s.longest[form{kind: history.KindInt}] > 0 }

// hasDigitsOf reports whether v is a stored number as text, or the reverse. guessDigits is about such results.
func (s storedForms) hasDigitsOf(v history.Value) bool {
	return s.stored[reading.AsNumber(v)] || IsInt(v) && s.stored[history.String(v.Text())]
}

// quotesValue reports whether v is a stored value in another form, or a text with one as a word, such as "Some(10)".
func (s storedForms) quotesValue(v history.Value) bool {
	text, _ := v.Str()
	words := strings.FieldsFunc(text, func(c rune) bool { return !unicode.IsLetter(c) && !unicode.IsDigit(c) })
	isStored := func(word string) bool { return s.stored[history.String(word)] || s.hasDigitsOf(history.String(word)) }
	return s.hasDigitsOf(v) || slices.ContainsFunc(words, isStored)
}

// returnsStoredValue reports whether o returns one stored value of any type, as opposed to a count or a list.
func (o *Decoder) returnsStoredValue() bool {
	return o.mayFindNothing() && o.acceptsOutput(history.Absent, history.String("a")) || o.returnsOldValue()
}

// returnsOldValue reports whether o is an update, such as a swap, that returns whatever its key held.
func (o *Decoder) returnsOldValue() bool {
	return o.returns.form == Anything.form && o.returns.IsDeclared()
}

// meaningNothing returns the statements that read some results as null.
func meaningNothing(results []result) []string {
	return algo.Map(results[:min(len(results), maxMisses)], func(r result) string { return nameOf(r.value) + "=null" })
}

// storedValues returns the values that the inputs and the initial value may have stored.
func (b *Binder) storedValues() map[history.Value]bool {
	if b.stored != nil {
		return b.stored
	}
	h := b.History
	stored := map[history.Value]bool{}
	b.stored = stored
	addParts := func(v history.Value) {
		for _, part := range reading.Parts(v) {
			stored[part.Value] = true
		}
	}
	initial := cmp.Or(b.Options.InitialOf(h), b.ownInitial)
	stored[initial] = true
	addParts(initial)
	takesValue := map[string]bool{} // otherwise the value is a part of the input, as in a compare-and-set
	for _, f := range h.OperationNames() {
		o := b.decoderNamed(f)
		takesValue[f] = o != nil && o.acceptsInput(history.String("a"))
	}
	for i := range h.Len() {
		if in := h.In(i); takesValue[h.F(i)] || !reading.IsCompound(in) {
			stored[in] = true
		} else {
			addParts(in)
		}
	}
	delete(stored, history.Absent)
	delete(stored, history.Null)
	return stored
}

// computesNumbers reports whether the history has an operation that adds to a number.
func (b *Binder) computesNumbers() bool {
	return slices.ContainsFunc(b.recorded.OperationNames(), func(f string) bool {
		o := b.decoderNamed(f)
		return o != nil && o.acceptsInput(history.Int(1)) && !o.acceptsInput(history.String("a")) && o.F != "read"
	})
}

// computesValues reports whether the history has an operation that makes a new value from the stored one.
func (b *Binder) computesValues() bool {
	// The append of a log, which has no put, keeps its entries apart.
	isAppend := func(f string) bool { return b.Canonical(f) == "append" && b.decoderNamed("put") != nil }
	return b.computesNumbers() || slices.ContainsFunc(b.recorded.OperationNames(), isAppend)
}

// guessDigits is for a store such as Redis, which keeps numbers as text. It is offered if the history adds to numbers,
// or if some number came back only in the other form than it went in.
func (b *Binder) guessDigits(stated reading.Answers) reading.Guess {
	h := b.recorded
	computesNumbers := b.computesNumbers()
	if !computesNumbers && b.isJepsen() {
		return reading.Guess{}
	}
	// Collecting the stored values takes long for transactions, which have no plain reads and do not need them.
	var forms storedForms
	returnsValues := map[string]bool{}
	for _, f := range h.OperationNames() {
		if o := b.decoderNamed(f); o != nil && (o.nilRead || o.returnsStoredValue()) {
			returnsValues[f] = true
			forms.stored = b.storedValues()
		}
	}
	for i := range h.Len() {
		var suspects []history.Value
		if computesNumbers {
			suspects = append(suspects, h.Out(i), h.In(i))
		} else if returnsValues[h.F(i)] {
			elements, _ := h.Out(i).Elems()
			suspects = append(suspects, h.Out(i))
			suspects = append(suspects, elements...)
		}
		for _, v := range suspects {
			isText := reading.AsNumber(v) != v
			changedForm := !computesNumbers && (isText || IsInt(v)) && !forms.stored[v] && forms.hasDigitsOf(v)
			if !(computesNumbers && isText || changedForm) || stated.About(h.F(i)).For(v) != nil {
				continue
			}
			return reading.Guess{Alternatives: []reading.Alternative{{
				Question: fmt.Sprintf("whether the text %q is a number, as at %s", reading.Spelling(v), h.Where(i)),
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
		if o := b.decoderNamed(h.F(i)); o != nil && o.nilRead && h.Outcome(i) == history.OK && !h.NoOut(i) && IsBlank(h.OutLiteral(i)) {
			lastNilRead[h.Key(i)] = i
		}
	}
	startsEmpty := IsNil(b.Options.InitialOf(h))
	for i := 0; len(lastNilRead) > 0 && i < h.Len(); i++ {
		read, hasRead := lastNilRead[h.Key(i)]
		if !hasRead || h.Outcome(i) != history.OK {
			continue
		}
		if startsEmpty && (h.Return(i) > h.Invoke(read) || IsBlank(h.OutLiteral(i)) && IsNil(h.In(i))) {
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
