package transactions

// This file looks for a more severe anomaly of transactions than the one that the engine happened to find. An
// anomaly is more severe if weaker isolation levels forbid it too. For example, if a history fails serializability
// by write skew but also has a read of an aborted write, the user should hear of the aborted read first. The
// search itself is txn.Problem.SeekMostSevere.

import (
	"cmp"
	"slices"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/engine/solver/txn"
	"pinyon/internal/taxonomy"
)

// moreSevere returns the story of the most severe anomaly of transactions in the whole history, and sets the core
// to match. s is the story found so far, or nil. The result is nil, and the core unchanged, if there is no such
// anomaly or if s should stay.
func moreSevere(e *cores.Explorer, s *story.Story) *story.Story {
	// The search needs an isolation level, and a pool that has the whole scope.
	if e.Txns == nil || e.Isolation == nil || len(e.Pool) < e.View.N {
		return nil
	}
	s = cmp.Or(s, &story.Story{Explorer: e})
	before := e.Core
	p := *e.Isolation
	p.Budget = e.Case.Budget
	// The search prefers an anomaly among s.Ops.
	a, stoppedEarly := p.SeekMostSevere(e.Txns, s.Ops)
	e.MayHaveMoreSevere = stoppedEarly
	switch {
	case a == nil || alreadyTells(s, a):
	case a.Flaw != nil && e.AcceptFlaw(a.Flaw):
		return tellFlaw(e, a.Flaw)
	case a.Cycle != nil && e.AcceptSeeds(txn.Txns(a.Cycle)):
		// A cycle that takes more than MaxOps sentences is too long to follow. It replaces s only if s has no
		// code, such as "G2-item", of its own.
		if g := tellTxnCycle(e, a.Cycle, a.Shape); len(g.Context) <= cores.MaxOps || s.Code == "" {
			return g
		}
	}
	e.Core = before
	return nil
}

// alreadyTells reports whether s is about the anomaly a: both have the same name and code, and the transactions of
// one include those of the other. A story of a lost write also counts if a is a mere consequence of the loss: a
// cycle through the culprit that needs hard order and has no Saw edge.
func alreadyTells(s *story.Story, a *txn.Anomaly) bool {
	if s.Name == taxonomy.LostWrite {
		return a.Shape.Hard > 0 && a.Shape.Saw == 0 && slices.Contains(a.Txns, s.Culprit)
	}
	// The union of one list is that list sorted, as opset.Without needs it.
	name, code := nameOf(s.Explorer.Scope, a.Shape)
	return name == s.Name && code == s.Code &&
		(opset.Without(a.Txns, opset.Union(s.Ops)) == nil || opset.Without(s.Ops, a.Txns) == nil)
}
