package transactions

// This file finds the flaw or cycle in a violation among transactions. Its core is made in cores/transactions.go, and
// its sentences in text.go.

import (
	"cmp"
	"slices"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/losses"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/engine/order"
	"pinyon/engine/solver/txn"
	"pinyon/internal/algo"
	"pinyon/internal/taxonomy"
)

// MostSevere returns the story of the most severe anomaly among the transactions, or nil. e.Txns must be set.
func MostSevere(e *cores.Explorer) *story.Story {
	complete := func(s *story.Story) *story.Story {
		if s == nil {
			return nil
		}
		e.SupportOracles()
		return losses.WithLosses(s)
	}
	s := complete(byDependencies(e))
	if s == nil && LeavesToOtherPatterns(e) {
		return nil
	}
	return cmp.Or(complete(moreSevere(e, s)), s)
}

// LeavesToOtherPatterns reports whether the general search found the violation, and not the isolation checker. Unless
// MostSevere finds a story, the operations are then best not treated as transactions.
func LeavesToOtherPatterns(e *cores.Explorer) bool {
	return e.Txns != nil && e.Txns.Partial && e.Txns.Strength == txn.Serializable && !e.Proof.Dependencies
}

// byDependencies returns the story of an impossible read or of a cycle of transactions. It tries a flaw, then a
// cycle near the transactions that the engine named, and then a cycle in a core that it reduces itself. It returns
// nil if the general patterns should be tried.
func byDependencies(e *cores.Explorer) *story.Story {
	// Where updates may be lost, the view of counters as registers proves nothing.
	if e.HasCounters && !e.Txns.Strength.KeepsUpdates() {
		return tellSums(e)
	}
	if f := e.Txns.Flaws; f != nil && e.AcceptFlaw(&f[0]) {
		return tellFlaw(e, &f[0])
	}
	start := e.Core
	if s := txnCycle(e); s != nil {
		return s
	}
	if s := likelyCycle(e); s != nil {
		return s
	}
	if LeavesToOtherPatterns(e) {
		return nil
	}
	if e.HasCounters {
		return tellSums(e)
	}
	if e.SourcesUnknown() {
		return story.Unnamed(e)
	}
	if e.Widen(start.Seeds, e.Pool, func(more []int32) bool { return e.AcceptSeeds(opset.Union(start.Seeds, more)) }) {
		e.Shrink(e.Core.Seeds, e.AcceptSeeds)
		if s := txnCycle(e); s != nil {
			return s
		}
		// The general patterns need a small core and a serial order.
		if len(e.WithSuppliers(e.Core.Seeds)) > cores.MaxExamined || e.Txns.Strength < txn.Serializable {
			return story.TellWords(e, taxonomy.Impossible, e.Core.Seeds,
				"The level allows no order of these transactions that gives their results, whichever writes they saw.")
		}
	}
	e.Core = start
	return nil
}

// txnCycle looks for a cycle among the seeds and their neighbors. It returns the story of the cycle, or nil.
func txnCycle(e *cores.Explorer) *story.Story {
	// MaxCycle is the most transactions among which package txn looks for a cycle.
	if len(e.Core.Seeds) > txn.MaxCycle {
		return nil
	}
	cycle := e.Txns.Cycle(neighbors(e, e.Core.Seeds), e.TxnOrder())
	if ops := txn.Txns(cycle); cycle == nil || !e.AcceptSeeds(ops) {
		return nil
	}
	return tellTxnCycle(e, cycle, e.Txns.Shape(cycle))
}

// likelyCycle is for reads whose value several transactions wrote. It assumes the likeliest source for each, and
// looks for a cycle among the seeds. The assumption only shapes the story: the core is checked without it. The
// result is nil if there is no such cycle, or if the core is no violation.
func likelyCycle(e *cores.Explorer) *story.Story {
	seeds := e.Core.Seeds
	if len(seeds) > txn.MaxCycle {
		return nil
	}
	p := *cmp.Or(e.Isolation, &txn.Problem{Rules: &order.Rules{View: e.View, Hard: e.Hard}})
	p.Budget = e.Case.Budget
	cycle, shape := p.LikelyCycle(e.Txns, opset.Union(seeds))
	if cycle == nil || !e.AcceptSeeds(opset.Union(seeds, txn.Txns(cycle))) {
		return nil
	}
	return tellTxnCycle(e, cycle, shape)
}

// neighbors returns the seeds with transactions that may make a cycle shorter. For each read of a seed, these are
// its source, two writers of the cell that read the same version, and the last three writers that precede the
// seed.
func neighbors(e *cores.Explorer, seeds []int32) []int32 {
	var more, earlier []int32
	for _, x := range seeds {
		// MissesOf lists the rows that the initial state or a seed has, but that a scan of x did not return.
		for _, r := range slices.Concat(e.Txns.Reads[x], e.Txns.MissesOf(x, seeds)) {
			writers := algo.Map(e.Txns.Cells[r.Cell].Writes, func(w *txn.Access) int32 { return w.Txn })
			// Source succeeds if values alone determine the source. For a miss, one of the possible sources will
			// do.
			if source, ok := r.Source(); ok && source != txn.Initial {
				more = append(more, source)
			} else if r.Scan != nil {
				more = append(more, opset.Last(e.SourcesOf(r), 1)...)
			}
			more = append(more, opset.Last(algo.Filter(writers, func(w int32) bool { return readsSame(e, w, r) }), 2)...)
			earlier = append(earlier, opset.Last(algo.Filter(writers, func(w int32) bool { return e.Precedes(w, x) }), 3)...)
		}
	}
	return opset.Union(seeds, opset.Last(append(earlier, more...), cores.MaxExamined))
}

// readsSame reports whether the transaction x has a read of the same cell as r, with the same result.
func readsSame(e *cores.Explorer, x int32, r *txn.Access) bool {
	return slices.ContainsFunc(e.Txns.Reads[x], func(q *txn.Access) bool {
		return q.Cell == r.Cell && q.Value == r.Value && slices.Equal(q.List, r.List)
	})
}
