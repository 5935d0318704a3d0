package decode

// This file has the guess for clients that wrap what they read, as in ["a",true] or {"Some":"a"}. Such a result
// contradicts the model every time, because nobody stored it, although somebody stored a part of it. See guesses.go.

import (
	"cmp"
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
type wrappers unstored

// addWrapperAlternatives adds the readings in which a part of each result is the value, and some results say that there
// was nothing. It returns the results that these readings leave unexplained.
func (b *Binder) addWrapperAlternatives(g *reading.Guess, t *tally, u unstored) (unexplained []result) {
	w := wrappers(u)
	w.results = resultsWhere(u.results, reading.IsCompound)
	offer := func(r result, statements []string, text string) {
		g.Alternatives = append(g.Alternatives, b.otherThanStored(t, r, strings.Join(statements, ","), text))
		g.Misread = cmp.Or(g.Misread, b.neverStored(t, r))
	}
	paths := w.paths()
	for _, path := range paths {
		at := slices.IndexFunc(w.results, func(r result) bool { return w.stored[path.Select(r.value)] })
		if whole := w.pathToBatch(path); whole != "" && t.o.F == "dequeue" {
			batch := whole.Select(w.results[at].value)
			offer(w.results[at], []string{"*=" + string(whole)}, "wraps the batch "+Brief(batch))
		}
		statements := append(meaningNothing(w.missesBeside(path)), "*="+string(path))
		offer(w.results[at], statements, "wraps the value "+Brief(path.Select(w.results[at].value)))
	}
	if len(paths) > 0 {
		return nil
	}
	misses := w.misses()
	if len(misses) > 0 {
		offer(misses[0], meaningNothing(misses), "means that there was nothing")
	}
	isMiss := algo.SetOf(misses, func(r result) history.Value { return r.value })
	return resultsWhere(u.results, func(v history.Value) bool { return !isMiss[v] })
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

// pathToBatch is for a path through the first element of a list. If a second element also has a stored value in that
// place, it returns the path through all elements, and otherwise "".
func (w wrappers) pathToBatch(path reading.Path) reading.Path {
	through := func(step string) reading.Path {
		return reading.Path(strings.Replace(string(path), ".0.", "."+step+".", 1))
	}
	second := through("1")
	hasSecond := func(r result) bool { return w.stored[second.Select(r.value)] }
	if second == path || !slices.ContainsFunc(w.results, hasSecond) {
		return ""
	}
	return through(reading.EachElement)
}

// missesBeside returns the results that have something at path, but whose other parts say that there was nothing, as in
// ["",false]. What also stands beside a stored value says no such thing, so a corrupt value remains a violation.
func (w wrappers) missesBeside(path reading.Path) []result {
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
	return resultsWhere(doubtful, func(v history.Value) bool {
		return slices.ContainsFunc(signsOf(v), func(s sign) bool { return !besideValues[s] })
	})
}

// misses returns the results that are empty or report an error, such as {"error":"not_found"}. A result with the same
// fields as a stored value is rather a corrupt one.
func (w wrappers) misses() []result {
	fieldsOf := func(v history.Value) string {
		return strings.Join(algo.Map(reading.Parts(v), func(part reading.Part) string { return part.Name }), ",")
	}
	storedFields := map[string]bool{}
	for v := range w.stored {
		if reading.IsCompound(v) {
			storedFields[fieldsOf(v)] = true
		}
	}
	return resultsWhere(w.results, func(v history.Value) bool {
		saysNothing := v == history.Array() || meansNothing(v) || MayBeRefusal(v, false)
		eachPart(v, "", func(_ reading.Path, part history.Value) {
			saysNothing = saysNothing || meansNothing(part) && !IsInt(part)
		})
		return saysNothing && !storedFields[fieldsOf(v)]
	})
}
