package consistency

// This file recognizes a violation that comes from combining a level with an oracle that does not suit it, so that
// the report can say so instead of blaming the store.
//
// Some levels, such as bounded-staleness:k, keep a read at its place in real time, and let it see an older state
// there. An oracle instead places the read at the version that it saw. For example, write(2) returns, and a later
// read returns the older value 1 with its revision. The level allows that. But real time puts the write before the
// read, the hint puts the read before the write, and the check reports that cycle.

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
)

// Misplaced returns why a violation of l may be no fault of the store, with advice for the user, or "" if there is
// no such doubt. The doubt arises if the proof uses a hint to put a read before another operation, although l lets
// that read see an old state.
func (l Level) Misplaced(v *history.View, verdict *spec.Verdict) string {
	if verdict.Kind != spec.Violation || len(verdict.Oracles) == 0 {
		return ""
	}
	mayBeStale, instead := l.readsOfOldStates(v)
	if mayBeStale == nil {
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
			if mayBeStale[e.From] && rule != order.RealTimeName && slices.Contains(verdict.Oracles, oracle) {
				return "the oracle orders a stale read by the version that it saw, " +
					"but the level orders that read by real time; use " + instead
			}
		}
	}
	return ""
}

// readsOfOldStates marks, by operation, the reads that l allows to see an older state than the one at their place
// in the order. It returns nil if there are none. instead is the flag with which the user should check such a
// history.
func (l Level) readsOfOldStates(v *history.View) (reads []bool, instead string) {
	k := 0
	_, params, _ := strings.Cut(l.Name, ":")
	_, _ = fmt.Sscanf(params, "k=%d", &k) // a level of the user's may have none
	switch {
	// At the level safe, a read that overlaps a write may return anything.
	case l.Validity.Name == "safe":
		return readsOverlappingWrites(v), "--oracle none"
	// OldStates says that the level lets reads see earlier states. With k=1 a read must see the latest version. In
	// general, it may miss k-1 writes.
	case !l.Validity.OldStates || k == 1:
		return nil, ""
	case k == 0:
		return v.Read, "--max-staleness"
	}
	return v.Read, fmt.Sprintf("--max-staleness %d", k-1)
}
