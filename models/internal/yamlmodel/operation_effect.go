package yamlmodel

// This file tells the oracles what an operation does to its object (spec.Model.Effect). Most of that follows from the
// model's other descriptions. But those only compare states, whereas a store also numbers a write of the same value.
// What no expression shows, a case can state under the key effect.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/history/strictyaml"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// The values of the key effect.
const (
	readsWhole = "reads_whole"
	readsPart  = "reads_part"
	deletes    = "deletes"
	unnumbered = "unnumbered"
)

// statedEffect reads the key effect, whose node may be nil. assigns says that its case has a next.
func (l *modelLoader) statedEffect(n *strictyaml.Node, assigns bool) (string, error) {
	if n == nil {
		return "", nil
	}
	word, err := l.Word(n, "effect")
	switch {
	case err != nil:
		return "", err
	case assigns && word != deletes && word != unnumbered:
		return "", l.At(n, "with next, effect must be %s or %s, not %s", deletes, unnumbered, word)
	case !assigns && word != readsWhole && word != readsPart:
		return "", l.At(n, "without next, effect must be %s or %s, not %s", readsWhole, readsPart, word)
	}
	return word, nil
}

// mayNeedNoNumber reports whether some call of o may be a write that is Incidental or MayBeRefused.
func (o *fileOp) mayNeedNoNumber() bool {
	return o.mayHideRefusal() || !o.every(func(c *fileCase) bool { return c.stated != unnumbered })
}

// mayHideRefusal reports whether a case of o that has a next may give the same result as one that has none.
func (o *fileOp) mayHideRefusal() bool {
	isConstant := func(e *expr) bool { return e != nil && e.op == opLiteral }
	for _, write := range o.cases {
		for _, refusal := range o.cases {
			a := write.output.value
			b := refusal.output.value
			if write.assigns && !refusal.assigns && (!isConstant(a) || !isConstant(b) || a.lit == b.lit) {
				return true
			}
		}
	}
	return false
}

// withEffect returns m with its Effect.
func withEffect(m spec.Model[history.Value, fileIn, fileOut]) spec.Model[history.Value, fileIn, fileOut] {
	derived := spec.EffectsOf(m)
	m.Effect = func(in fileIn, out *fileOut) history.Effect {
		result := derived(in, out)
		addsNothing := func(c *fileCase) bool {
			return c.stated == "" && (!c.assigns || result.Stores != history.Absent)
		}
		if in.op.every(addsNothing) && !in.op.mayHideRefusal() {
			return result
		}
		cases, _ := in.effects(out)
		if result.Stores == history.Absent {
			addAssignments(&result, cases)
		}
		addStated(&result, cases)
		result.MayBeRefused = in.op.mayHideRefusal() && !algo.All(cases, func(e effect) bool { return e.assigns })
		return result
	}
	return m
}

// addAssignments adds to result what the next of the possible cases shows.
func addAssignments(result *history.Effect, cases []effect) {
	changes := changing(cases)
	switch {
	case len(changes) == 0 && slices.ContainsFunc(cases, func(e effect) bool { return e.assigns }):
		result.Change = history.Writes
		result.Stores = result.Finds
	case len(changes) > 0 && algo.All(changes, assignsNull):
		result.Removal = history.Removes
		if len(changes) == len(cases) {
			result.Stores = history.Null
		}
	}
}

// addStated adds to result what the file states of the possible cases. A claim must hold for all of them, whereas one
// is enough for an exemption.
func addStated(result *history.Effect, cases []effect) {
	states := func(word string) func(effect) bool {
		return func(e effect) bool { return e.stated == word }
	}
	switch {
	case slices.ContainsFunc(cases, states(readsPart)):
		result.SeesPart = true
		result.SeesWhole = false
		result.Finds = history.Absent
	case len(cases) > 0 && algo.All(cases, states(readsWhole)):
		result.SeesPart = false
		result.SeesWhole = true
	}
	if changes := changing(cases); len(changes) > 0 && algo.All(changes, states(deletes)) {
		result.Removal = history.Removes
	}
	result.Incidental = slices.ContainsFunc(cases, states(unnumbered))
}

// assignsNull reports whether a case that changes the state leaves null, which stands for an absent object.
func assignsNull(e effect) bool { return e.next.is(history.Null) }
