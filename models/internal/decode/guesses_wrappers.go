package decode

// This file has the guess for clients that wrap what they read, as in ["a",true] or {"Some":"a"}. Such a result
// contradicts the model every time, because nobody stored it, although somebody stored a part of it. See guesses.go.

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/reading"
)

const (
	maxWrapperDepth = 3  // as in {"Ok":[["key","a"]]}
	maxPathSamples  = 64 // how many distinct results choose the path to the value
	maxPaths        = 3
)

// wrappers are the results of one operation that are arrays or objects, and that nobody stored.
type wrappers struct {
	results []result // distinct, in the order of their first calls
	// alsoPlain says that another call returned a stored value as it is, so the client does not wrap values.
	alsoPlain bool
	stored    map[history.Value]bool
}

// guessWrappers returns the readings in which a part of each result is the value, and some results say that there was
// nothing.
func (b *Binder) guessWrappers(t *tally) (g reading.Guess) {
	if !t.o.returnsStoredValue() || !t.hasCompound {
		return g
	}
	// Jepsen's format says that the value of a read is what it read, so a wrapper there is a bug in the test's client.
	if b.recorded.Format == "jepsen-edn" || b.recorded.Header.Completions != "" {
		g.Basis = reading.Default
	}
	w := b.wrappersOf(t)
	offer := func(r result, statements []string, text string) {
		g.Alternatives = append(g.Alternatives, b.alternative(t, r,
			"*="+reading.Value, "is a stored value", strings.Join(statements, ","), text))
		g.Misread = fmt.Sprintf("No operation stored %s, so it contradicts the model every time that %s returns it, "+
			"and is probably misread.", Brief(r.value), t.f)
	}
	for _, path := range w.paths() {
		at := slices.IndexFunc(w.results, func(r result) bool { return w.stored[path.Select(r.value)] })
		statements := append(meaningNothing(w.missesBeside(path)), "*="+string(path))
		offer(w.results[at], statements, "wraps the value "+Brief(path.Select(w.results[at].value)))
	}
	if misses := w.misses(); len(misses) > 0 && len(g.Alternatives) == 0 {
		offer(misses[0], meaningNothing(misses), "means that there was nothing")
	}
	return g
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
	return algo.Map(results[:min(len(results), maxResults)], func(r result) string { return r.value.Text() + "=null" })
}

// storedValues returns the values that the inputs and the initial value may have stored.
func (b *Binder) storedValues() map[history.Value]bool {
	h := b.History
	stored := map[history.Value]bool{}
	addParts := func(v history.Value) {
		for _, part := range reading.Parts(v) {
			stored[part.Value] = true
		}
	}
	stored[b.Options.InitialOf(h)] = true
	addParts(b.Options.InitialOf(h))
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

// wrappersOf collects the wrappers among the results of the operation in t.
func (b *Binder) wrappersOf(t *tally) wrappers {
	h := b.recorded
	w := wrappers{stored: b.storedValues()}
	isUnstored := func(part reading.Part) bool { return !w.stored[part.Value] }
	seen := map[history.Value]bool{}
	for i := range h.Len() {
		if h.F(i) != t.f || h.Outcome(i) != history.OK || h.NoOut(i) || seen[h.Out(i)] {
			continue
		}
		out := h.Out(i)
		seen[out] = true
		isBatch := t.o.F == "dequeue" && IsList(out) && !slices.ContainsFunc(reading.Parts(out), isUnstored)
		if w.stored[out] || isBatch {
			w.alsoPlain = true
		} else if reading.IsCompound(out) && t.stated.For(out) == nil {
			w.results = append(w.results, result{value: out, first: i})
		}
	}
	return w
}

// eachPart calls visit for the parts of v at any depth up to maxWrapperDepth. prefix is the path to v.
func eachPart(v history.Value, prefix reading.Path, visit func(reading.Path, history.Value)) {
	for _, part := range reading.Parts(v) {
		if reading.Quote(part.Name) != part.Name || strings.Contains(part.Name, ".") {
			continue // a path cannot name it
		}
		path := prefix + "." + reading.Path(part.Name)
		visit(path, part.Value)
		if strings.Count(string(path), ".") < maxWrapperDepth {
			eachPart(part.Value, path, visit)
		}
	}
}

// paths returns the paths that lead to a stored value most often.
func (w wrappers) paths() (paths []reading.Path) {
	if w.alsoPlain {
		return nil
	}
	hits := map[reading.Path]int{}
	most := 0
	for _, r := range w.results[:min(len(w.results), maxPathSamples)] {
		eachPart(r.value, "", func(path reading.Path, part history.Value) {
			if !w.stored[part] {
				return
			}
			if hits[path] == 0 {
				paths = append(paths, path)
			}
			hits[path]++
			most = max(most, hits[path])
		})
	}
	paths = slices.DeleteFunc(paths, func(path reading.Path) bool { return hits[path] < most })
	return paths[:min(len(paths), maxPaths)]
}

// missesBeside returns the results that have something at path, but whose other parts say that there was nothing, as in
// ["",false]. What also stands beside a stored value says no such thing, so a corrupt value remains a violation.
func (w wrappers) missesBeside(path reading.Path) (misses []result) {
	type sign struct {
		path  reading.Path
		value history.Value
	}
	signsOf := func(v history.Value) (signs []sign) {
		eachPart(v, "", func(other reading.Path, part history.Value) {
			if other != path && (meansNothing(part) || history.MayReportFailure(part.Label())) {
				signs = append(signs, sign{path: other, value: part})
			}
		})
		return signs
	}
	besideValues := map[sign]bool{}
	var doubtful []result
	for _, r := range w.results {
		part := path.Select(r.value)
		switch {
		case part == history.Null:
		case w.stored[part] && part != history.Int(0) && part != history.String(""): // those may be mere placeholders
			for _, s := range signsOf(r.value) {
				besideValues[s] = true
			}
		default:
			doubtful = append(doubtful, r)
		}
	}
	for _, r := range doubtful {
		if slices.ContainsFunc(signsOf(r.value), func(s sign) bool { return !besideValues[s] }) {
			misses = append(misses, r)
		}
	}
	return misses
}

// misses returns the results that are empty or report an error, such as {"error":"not_found"}. A result with the same
// fields as a stored value is rather a corrupt one.
func (w wrappers) misses() (misses []result) {
	fieldsOf := func(v history.Value) string {
		return strings.Join(algo.Map(reading.Parts(v), func(part reading.Part) string { return part.Name }), ",")
	}
	storedFields := map[string]bool{}
	for v := range w.stored {
		if reading.IsCompound(v) {
			storedFields[fieldsOf(v)] = true
		}
	}
	for _, r := range w.results {
		saysNothing := r.value == history.Array() || MayBeRefusal(r.value, false)
		eachPart(r.value, "", func(_ reading.Path, part history.Value) {
			saysNothing = saysNothing || meansNothing(part) && !IsInt(part)
		})
		if saysNothing && !storedFields[fieldsOf(r.value)] {
			misses = append(misses, r)
		}
	}
	return misses
}
