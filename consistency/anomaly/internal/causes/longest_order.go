package causes

// This file tells a violation without a small core, by where the longest legal order ends.

import (
	"slices"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/taxonomy"
)

// WithoutPatterns returns a story that needs no search for a small core.
func WithoutPatterns(e *cores.Explorer) *story.Story {
	if s := Diagnose(e); s != nil {
		return s
	}
	e.Core = cores.Core{Ops: e.Pool, Seeds: e.Suspects(), IsWhole: true}
	if e.Stuck >= 0 && e.Proof.Kind == spec.ProofExhausted {
		return endOfLongestOrder(e)
	}
	return story.Unnamed(e)
}

// endOfLongestOrder tells only that the engine's longest order cannot be continued with e.Stuck. It also draws the
// last updates of that order, since a single operation shows no contradiction.
func endOfLongestOrder(e *cores.Explorer) *story.Story {
	drawn := []int32{e.Stuck}
	for _, at := range slices.Backward(e.Part.Explain.Prefix) {
		x := opset.IndexOf(e.View.Ops, e.Case.Subject.View.Ops[at])
		if x >= 0 && x != e.Stuck && e.IsUpdate(x) && e.View.Key[x] == e.View.Key[e.Stuck] && opset.Has(e.Core.Ops, x) {
			drawn = append(drawn, x)
		}
		if len(drawn) > shownChanges {
			break
		}
	}
	s := story.New(e, taxonomy.Impossible, e.Stuck, algo.SortedFunc(drawn, e.ByCall)...)
	s.Conclusion = "No order explains all results. The longest legal order found cannot continue with " +
		s.Ref(e.Stuck) + "."
	return s
}
