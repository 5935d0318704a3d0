package proofs

// This file explains violations whose proofs name their operations, so that only the rest of a core must be found.

import (
	"slices"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/origins"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/consistency/anomaly/internal/staleness"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/taxonomy"
)

// Contradiction tells hard order with a cycle, or hints that exclude each other.
func Contradiction(e *cores.Explorer) (s *story.Story) {
	ops := algo.SortedFunc(e.Suspects(), e.ByCall)
	var cycle []story.Link
	if e.Proof.Kind == spec.ProofCycle && len(ops) <= cores.MaxExamined {
		cycle = story.HardGraph(e, ops).ShortestCycle(ops)
	}
	if cycle == nil {
		for _, edge := range e.Proof.Cycle {
			l := story.Link{From: edge.From, To: edge.To, Source: scope.Source(edge.Source),
				Why: edge.Source + ": " + edge.Why, Short: edge.Source}
			if l.Source != scope.RealTime && l.Source != scope.Session && e.Proof.HintEdge {
				l.Source = scope.Hinted
			}
			cycle = append(cycle, l)
		}
	}
	switch s = staleness.StaleCycle(e, cycle); {
	case s != nil:
	case cycle == nil:
		s = story.TellWords(e, taxonomy.HintsConflict, ops, wording.Sentence(e.Proof.Words))
	case !story.Uses(cycle, scope.Hinted):
		s = story.TellCycle(e, taxonomy.OrderCycle, cycle)
	case story.Uses(cycle, scope.RealTime):
		s = story.TellCycle(e, taxonomy.HintsAgainstTime, cycle)
	case story.Uses(cycle, scope.Session):
		s = story.TellCycle(e, taxonomy.HintsAgainstOwn, cycle)
	default:
		s = story.TellCycle(e, taxonomy.HintsConflict, cycle)
	}
	if e.Core = e.Closure(s.Ops); len(e.Core.Ops) > cores.MaxOps {
		e.Core.Ops = e.Core.Seeds // values play no part in it
	}
	e.SupportOracles()
	return s
}

// maxFinding is the length at which the text of a finding is cut.
const maxFinding = 1000

// Finding tells the first finding of an analysis.
func Finding(e *cores.Explorer) *story.Story {
	f, seeds := e.Proof.Finding, e.Core.Seeds
	support, failed := involved(e)
	e.Grow(e.Pool, func(more []int32) (cores.Core, bool) {
		c := cores.Core{Ops: opset.Union(seeds, support, more), Seeds: seeds}
		e.Charge(cores.CheckWork + 60*cores.OpWork*int64(len(c.Ops))) // its results are long lists
		return c, e.Case.Finds(e.Key, opset.Union(e.Indexes(c.Ops), failed))
	})
	s := story.TellWords(e, taxonomy.OfFinding(f.Name), e.Shown(seeds), phrase.FirstLine(wording.Clip(f.Text, maxFinding))+".")
	if f.Name == taxonomy.AbortedRead && failed != nil && e.Case.WithFailed() != nil {
		origins.ShowFailed(s, failed[0])
	}
	if f.Others > 0 {
		s.Context = []string{"This is the first of several findings (-v lists them)."}
	}
	return s
}

// involved returns the positions that support a finding, and the index of the
// first failed operation that it names, if any.
func involved(e *cores.Explorer) (support, failed []int32) {
	if e.Case.Involved == nil {
		return nil, nil
	}
	named, others := e.Case.Involved(e.Key)
	for _, i := range others {
		if x, ok := slices.BinarySearch(e.View.Ops, int32(i)); ok {
			support = append(support, int32(x))
		}
	}
	for _, i := range named {
		if !opset.Has(e.View.Ops, int32(i)) {
			return support, []int32{int32(i)}
		}
	}
	return support, nil
}
