package yamlmodel

// This file tells the oracles what an operation does to its object (spec.Model.Effect). Most of that follows from the
// model's other descriptions. But those only compare states, whereas a store also numbers a write of the same value.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// withEffect returns m with its Effect.
func withEffect(m spec.Model[history.Value, fileIn, fileOut]) spec.Model[history.Value, fileIn, fileOut] {
	derived := spec.EffectsOf(m)
	m.Effect = func(in fileIn, out *fileOut) history.Effect {
		result := derived(in, out)
		hasNext := func(c fileCase) bool { return c.assigns }
		if result.Stores != history.Absent || !slices.ContainsFunc(in.op.cases, hasNext) {
			return result
		}
		cases, _ := in.effects(out)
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
		return result
	}
	return m
}

// assignsNull reports whether a case that changes the state leaves null, which stands for an absent object.
func assignsNull(e effect) bool { return e.next.op == opLiteral && e.next.lit == history.Null }
