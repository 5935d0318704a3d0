package decode

// This file has the conventions by which clients tell a success from a refusal, as alternatives to the reading that
// decoding has chosen. See guesses.go.

import (
	"math"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/reading"
)

// convention divides the results of an operation into successes and refusals. It names one of the two groups.
type convention struct {
	named      string // as the RESULT of a statement
	isNamed    func(history.Value) bool
	namesGrant bool // the named results are the successes
	dropsData  bool // a success says no more than that, although the model would check it as a number
}

func (c convention) refuses(v history.Value) bool { return c.isNamed(v) != c.namesGrant }

// conventionOf returns the convention that names one result.
func conventionOf(v history.Value, isGrant bool) convention {
	spelling := reading.Spelling(v)
	isNamed := func(other history.Value) bool { return reading.Spelling(other) == spelling }
	return convention{named: reading.Quote(spelling), isNamed: isNamed, namesGrant: isGrant}
}

// httpStatuses is the convention of HTTP.
var httpStatuses = convention{named: "300..599", isNamed: between(300, 599)}

// isUnknownWord reports whether v is a word that is not in the table of answers. A text with a digit is rather an id.
func isUnknownWord(v history.Value) bool {
	text, isText := v.Str()
	return isText && history.ResultOf(v) == history.ResultOther && !strings.ContainsAny(text, "0123456789")
}

func isNull(v history.Value) bool { return v == history.Null }

// conventions returns those that fit the results in t. returnsData says that the model checks a number that a success
// returns, such as a fencing token.
func (t *tally) conventions(returnsData bool) (fitting []convention) {
	isZero := between(0, 0)
	// A void function returns null, and so does Redis for a refusal. A script may return null, or else the time to
	// wait.
	if t.has(isNull) {
		fitting = append(fitting, conventionOf(history.Null, false))
		if t.has(IsInt) && !returnsData {
			fitting = append(fitting, conventionOf(history.Null, true))
		}
	}
	if t.all(between(200, 599)) && t.has(httpStatuses.isNamed) {
		fitting = append(fitting, httpStatuses)
	}
	// A count, a stamp or a handle is 0 for a refusal. But positions and ids also begin with 0.
	countsFromZero := t.has(between(2, 2)) && t.has(between(1, 1)) && isZero(t.results[0].value)
	if t.has(isZero) && !countsFromZero {
		fitting = append(fitting, conventionOf(history.Int(0), false))
	}
	// Where 0 is a valid handle or version, a refusal is negative.
	if isNegative := between(math.MinInt64, -1); t.has(isNegative) && (returnsData || t.has(between(1, math.MaxInt64))) {
		fitting = append(fitting, convention{named: "..-1", isNamed: isNegative})
	}
	// C functions and commands return 0, or else one of a few error numbers. The history may have no success yet.
	hasErrorNumbers := len(t.results) <= 4 && t.all(between(math.MinInt64, math.MaxInt64)) && !t.has(between(200, 204))
	if hasErrorNumbers && !countsFromZero && !t.hasSuccess && (!returnsData || t.all(IsZeroOrOne) || t.has(isZero)) {
		fitting = append(fitting, conventionOf(history.Int(0), true))
	}
	// A call that cannot fail may return a position, the permits that remain, a row count or a status.
	if (t.o.asks == WhetherGranted || t.o.asks == NoQuestion) && (t.all(IsZeroOrOne) || t.all(isStatus)) {
		isAny := func(history.Value) bool { return true }
		fitting = append(fitting, convention{named: "*", isNamed: isAny, namesGrant: true})
	}
	for _, r := range t.results {
		if isUnknownWord(r.value) && (r.calls > 1 || !t.hasMore) {
			fitting = append(fitting, conventionOf(r.value, false))
			if len(t.results) > 2 && !t.hasMore {
				fitting = append(fitting, conventionOf(r.value, true))
			}
		}
	}
	if returnsData {
		return t.withPlainSuccesses(fitting)
	}
	return fitting
}

// withPlainSuccesses is for an operation whose successes return data. Under some of the conventions, every success in t
// is 0 or 1, and so may be a row count or an exit status. It returns the conventions, with that reading of those.
func (t *tally) withPlainSuccesses(conventions []convention) (all []convention) {
	for _, c := range conventions {
		isData := func(v history.Value) bool { return !c.refuses(v) && !IsZeroOrOne(v) }
		isPlain := c.named == "*" || t.all(IsZeroOrOne)
		if !isPlain {
			all = append(all, c)
		}
		if isPlain || !c.namesGrant && !t.hasMore && !t.has(isData) {
			c.dropsData = true
			all = append(all, c)
		}
	}
	return all
}

// withoutKnownWords returns t without the words whose meaning the model knows. It also returns statements that keep
// those meanings, each followed by a comma.
func (b *Binder) withoutKnownWords(t *tally) (rest *tally, statements string) {
	rest = new(*t)
	rest.results = nil
	for _, r := range t.results {
		_, isText := r.value.Str()
		// Decoding has accepted every word, so an unknown one is the model's own, unless it was taken for an id.
		if !isText || IsInt(Unquoted(r.value)) || history.ResultOf(r.value) == history.ResultOther && b.dropsResults(t.o) {
			rest.results = append(rest.results, r)
			continue
		}
		meaning := reading.Value
		switch history.ResultOf(r.value) {
		case history.ResultSucceeded:
			rest.hasSuccess = true
		case history.ResultRefused:
			meaning = reading.Refused
		}
		statements += nameOf(r.value) + "=" + meaning + ","
	}
	return rest, statements
}

// isAdd reports whether o adds an element to a container.
func (b *Binder) isAdd(o *Decoder) bool { return slices.Contains(b.adds, o.F) }

// dropsResults reports whether decoding takes a result of o that it does not know for an id, and so for a success.
func (b *Binder) dropsResults(o *Decoder) bool {
	return b.isAdd(o) || b.IsRelease != nil && o.asks == WhetherGranted
}

// mayBeDeclined reports whether o is an update whose result may say that it had no effect.
func (b *Binder) mayBeDeclined(o *Decoder) bool {
	onlyTests := o.asks == WhetherChanged && o.completion == CompletionIsOutput
	return b.isAdd(o) || o.asks != NoQuestion && !onlyTests
}

// chosenMeaning returns how the result r was read: as reading.Refused, as reading.OK after it was rewritten, or as
// reading.Value. isData says that the model checks it as a number, or field by field.
func (b *Binder) chosenMeaning(r result) (meaning string, isData bool) {
	h := b.History
	recorded := Recorded{In: h.In(r.first), Out: h.Out(r.first), MayRepeatInput: b.mayRepeatInput}
	o := b.decoderNamed(h.F(r.first))
	normal, _ := o.returns.readAny(recorded)
	switch {
	case IsInt(normal), o.asks == WhetherFound && reading.IsCompound(normal):
		return reading.Value, true
	case Declines(normal) || normal == history.Null:
		return reading.Refused, false
	case recorded.Out == r.value && r.value != history.Null:
		return reading.Value, false
	}
	return reading.OK, false
}

// guessRefusals returns the conventions that read some result in t otherwise than decoding did.
func (b *Binder) guessRefusals(t *tally, violated bool) (g reading.Guess) {
	isJepsensNil := t.has(isNull) && b.recorded.Header.Completions != ""
	// Even 0 and 1 are only echoes if the operation has no reason to refuse.
	onlyEchoes := !t.differs && (t.echoes || t.o.asks == NoQuestion)
	mayBeRefused := b.mayBeDeclined(t.o) || violated && b.releases(t.o) // a lock may refuse a client that lacks it
	if !mayBeRefused || onlyEchoes || isJepsensNil {
		return g
	}
	chosen := map[history.Value]string{}
	returnsData := false
	for _, r := range t.results {
		meaning, isData := b.chosenMeaning(r)
		chosen[r.value] = meaning
		returnsData = returnsData || isData
	}
	// A word such as "conflict" leaves no more to guess than false does, so it must not hide what the numbers may mean.
	// That matters if they were read as data, or if a 0 beside such a word was read as one more way to say no.
	chosenStatements := t.statementsOf(chosen)
	wordStatements := ""
	if returnsData || violated && t.has(between(0, 0)) {
		t, wordStatements = b.withoutKnownWords(t)
	}
	// A pass stands against a reading in which no call succeeded, or which contradicts the table of answers.
	if !violated {
		g.Basis = reading.Default
	}
	for _, c := range t.conventions(returnsData) {
		at := slices.IndexFunc(t.results, func(r result) bool {
			return c.refuses(r.value) != (chosen[r.value] == reading.Refused) || c.dropsData && !c.refuses(r.value)
		})
		someSucceed := t.hasSuccess || t.hasMore || t.has(func(v history.Value) bool { return !c.refuses(v) })
		// A container without a capacity refuses nothing, so it takes more than a number to suspect that it did.
		isFarFetched := t.o.asks == NoQuestion && !someSucceed && c.named != httpStatuses.named
		if isFarFetched && b.releases(t.o) && c.namesGrant { // the acquires may show the convention
			isFarFetched = !b.someCallReturned(c.isNamed)
		}
		if at < 0 || isFarFetched || !violated && !b.mayHideFault(t, c, chosen) {
			continue
		}
		if someSucceed && !t.all(IsZeroOrOne) {
			g.Basis = reading.Inferred
		}
		r := t.results[at]
		chosenText := meaningInWords(chosen[r.value] == reading.Refused)
		if returnsData && chosen[r.value] == reading.Value {
			chosenText = "is a number that the store assigned"
		}
		a := b.alternative(t, r, chosenStatements, chosenText,
			wordStatements+t.statementsFor(c, returnsData), meaningInWords(c.refuses(r.value)))
		a.Chosen.Keeps = b.zerosThatSucceed(t.f)
		a.Other.Keeps = a.Chosen.Keeps
		g.Alternatives = append(g.Alternatives, a)
	}
	return g
}

// someCallReturned reports whether the result of any call passes a test.
func (b *Binder) someCallReturned(test func(history.Value) bool) bool {
	for i := range b.recorded.Len() {
		if test(b.recorded.Out(i)) {
			return true
		}
	}
	return false
}

// returnsToken reports whether o acquires a lock whose grants are numbers that the model checks.
func (b *Binder) returnsToken(o *Decoder) bool {
	isAcquire := b.IsRelease != nil && !b.IsRelease(o.F)
	return isAcquire && o.asks == NoQuestion && o.acceptsOutput(history.Absent, history.Int(7))
}

// addInvalidTokenAlternatives is for a lock that reserves a token, such as 0 or -1, to say that it refused.
func (b *Binder) addInvalidTokenAlternatives(g *reading.Guess, t *tally) {
	for _, r := range t.results {
		if b.returnsToken(t.o) && between(-1, 0)(r.value) {
			rest := ",*=" + reading.Value
			g.Alternatives = append(g.Alternatives, b.alternative(t, r, "*="+reading.Value, "is a fencing token",
				reading.Spelling(r.value)+"="+reading.Refused+rest, meaningInWords(true)))
		}
	}
}

// zerosThatSucceed returns a statement for each operation of a lock, other than except, whose result 0 was read as a
// success. A lock reads it so only beside larger numbers.
func (b *Binder) zerosThatSucceed(except string) (statements []string) {
	h := b.recorded
	isStated := map[string]bool{except: true}
	for i := 0; b.IsRelease != nil && i < h.Len(); i++ {
		if h.Out(i) == history.Int(0) && b.History.Out(i) == history.True && !isStated[h.F(i)] {
			isStated[h.F(i)] = true
			statements = append(statements, reading.Quote(h.F(i))+":0="+reading.OK)
		}
	}
	return statements
}

func meaningInWords(isRefusal bool) string {
	if isRefusal {
		return "is a refusal"
	}
	return "means success"
}

// statementsOf returns the statements that give the results in t these meanings.
func (t *tally) statementsOf(meanings map[history.Value]string) string {
	var statements []string
	rest := ""
	for _, r := range t.results {
		if meaning := meanings[r.value]; meaning == reading.Refused || r.value == history.Null {
			statements = append(statements, reading.Quote(reading.Spelling(r.value))+"="+meaning)
		} else if rest != reading.Value {
			rest = meaning
		}
	}
	if rest != "" {
		statements = append(statements, "*="+rest)
	}
	return strings.Join(statements, ",")
}

// statementsFor returns the statements that choose the convention c.
func (t *tally) statementsFor(c convention, returnsData bool) string {
	refused := reading.Refused
	if t.o.asks == NoQuestion { // the model has no refusal of this operation
		refused = reading.Fail
	}
	switch {
	case c.named == "*":
		return "*=" + reading.OK
	case c.namesGrant:
		return c.named + "=" + reading.OK + ",*=" + refused
	case returnsData && !c.dropsData && c.named != httpStatuses.named:
		return c.named + "=" + refused + ",*=" + reading.Value
	}
	return c.named + "=" + refused + ",*=" + reading.OK
}

// fewCalls is how many results may fit a history by chance if they are taken the wrong way round.
const fewCalls = 4

// mayHideFault reports whether a pass may rest on not following the convention c. That is so if c refuses a result that
// decoding took for a success without knowing it, and nothing shows that such a call took effect.
func (b *Binder) mayHideFault(t *tally, c convention, chosen map[history.Value]string) bool {
	becomesRefusal := func(v history.Value) bool { return c.refuses(v) && chosen[v] != reading.Refused }
	isKnownSuccess := func(v history.Value) bool {
		return becomesRefusal(v) && history.ResultOf(v) == history.ResultSucceeded
	}
	// A lock may be a command, whose exit statuses are the counts 0 and 1 the wrong way round.
	areExitStatuses := c.namesGrant && c.named == "0" && t.all(IsZeroOrOne)
	if !b.dropsResults(t.o) || !t.has(becomesRefusal) || t.has(isKnownSuccess) && !areExitStatuses {
		return false
	}
	// Beside the status of a success, that of an error is no id, even if its call took effect. Nor does it
	// look like one if there is no other result.
	isLoneError := len(t.results) == 1 && t.all(IsErrorStatus)
	if c.named == httpStatuses.named && (isLoneError || t.has(between(200, 204))) {
		return true
	}
	h := b.recorded
	isSuspect := func(i int) bool {
		out := h.Out(i)
		return h.F(i) == t.f && out != history.Absent && out.Kind() != history.KindBool && becomesRefusal(out)
	}
	if b.isAdd(t.o) {
		return t.o.asks != NoQuestion && !b.someElementCameOut(isSuspect)
	}
	return !b.someLockWasReleased(isSuspect)
}

// someElementCameOut reports whether an element came out of a container, although only suspect calls added it.
func (b *Binder) someElementCameOut(isSuspect func(i int) bool) bool {
	h := b.recorded
	surplus := map[history.Value]int{} // how much more often an element came out than other calls may have added it
	for i := range h.Len() {
		switch {
		case !b.isAdd(b.decoderNamed(h.F(i))):
			surplus[h.Out(i)]++
			batch, _ := h.Out(i).Elems()
			for _, element := range batch {
				surplus[element]++
			}
		case !isSuspect(i) && h.Outcome(i) != history.Fail:
			surplus[h.In(i)]--
		}
	}
	for i := range h.Len() {
		if isSuspect(i) && surplus[h.In(i)] > 0 {
			return true
		}
	}
	return false
}

// someLockWasReleased reports whether a client went on to release a lock right after a suspect call to acquire it.
func (b *Binder) someLockWasReleased(isSuspect func(i int) bool) bool {
	h := b.recorded
	type holder struct {
		process int
		key     string
	}
	lastWasSuspect := map[holder]bool{}
	for i := range h.Len() {
		who := holder{process: h.Process(i), key: h.Key(i)}
		if lastWasSuspect[who] && b.IsRelease(b.Canonical(h.F(i))) {
			return true
		}
		lastWasSuspect[who] = isSuspect(i)
	}
	return false
}
