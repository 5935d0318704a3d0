package levels

// This file recognizes a violation that comes from combining a custom level with an oracle that does not suit it, so
// that the report can say so instead of blaming the store.
//
// A level with Validity.OldStates keeps a read at its place in real time, and lets it see an older state there. An
// oracle instead places the read at the version that it saw. For example, write(2) returns, and a later read returns
// the older value 1 with its revision. The level allows that. But real time puts the write before the read, the hint
// puts the read before the write, and the check reports that cycle. The built-in levels let the hint choose the version
// (hinted_reads.go). That is impossible for a custom level, since only its own code knows which old states it allows.

import (
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
)

// Misplaced implements the method of consistency.Level.
func (l Level) Misplaced(v *history.View, verdict *spec.Verdict) string {
	if verdict.Kind != spec.Violation || !l.Validity.OldStates || l.Window != nil || v.Read == nil {
		return ""
	}
	for _, part := range verdict.Parts {
		// Hints that contradict each other are a violation at any level.
		if part.Kind != spec.Violation || part.Proof == nil || part.Proof.HintsOnly {
			continue
		}
		// These are the edges of a cycle, and the edges that hints add among the operations of a counterexample.
		for _, e := range slices.Concat(part.Proof.Cycle, part.Proof.Hinted) {
			// The source of an oracle's edge is "oracle: rule". The rule may be real time, which is no hint.
			oracle, rule, _ := strings.Cut(e.Source, ": ")
			if v.Read[e.From] && rule != order.RealTimeName && slices.Contains(verdict.Oracles, oracle) {
				return "the oracle orders a stale read by the version that it saw, " +
					"but the level orders that read by real time; use --max-staleness or the level bounded-staleness"
			}
		}
	}
	return ""
}
