package transactions

// This file writes the conclusion of a story about a cycle of transactions. The sentences before it state the
// cycle edge by edge. The conclusion says in one sentence what the cycle amounts to, with special wording for the
// well-known shapes, such as write skew (two Missed edges) and long fork (Saw, Missed, Saw, Missed).

import (
	"fmt"
	"slices"

	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/engine/solver/txn"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// summarizeCycle returns that sentence for a cycle of edges.
func summarizeCycle(s *story.Story, cycle []*txn.Edge) string {
	// Rotate the cycle so that its last Missed edge is at the end. It then starts at the transaction whose write
	// was missed, and each shape needs only one case below.
	for i, edge := range slices.Backward(cycle) {
		if edge.Kind == txn.Missed {
			cycle = slices.Concat(cycle[i+1:], cycle[:i+1])
			break
		}
	}
	// who[i] names the transaction at which edge i starts.
	who := algo.Map(cycle, func(edge *txn.Edge) string { return s.TxnRef(edge.From) })
	hasKinds := func(kinds ...txn.EdgeKind) bool {
		return slices.EqualFunc(cycle, kinds, func(edge *txn.Edge, kind txn.EdgeKind) bool { return edge.Kind == kind })
	}
	key := func(i int) string { return story.CellName(s.Explorer, cycle[i].Cell) }
	missed := algo.Count(cycle, func(edge *txn.Edge) bool { return edge.Kind == txn.Missed })
	end := len(cycle) - 1
	// phantom reports whether edge i rests on a row that a scan did not find.
	phantom := func(i int) bool { return cycle[i].Read.Scan != nil }
	switch {
	case hasKinds(txn.Missed, txn.Missed) && phantom(0) && phantom(1):
		return fmt.Sprintf("%s and %s each wrote a row that the other's scan did not find, "+
			"so neither can have run first.", who[0], who[1])
	case hasKinds(txn.Missed, txn.Missed):
		return fmt.Sprintf("%s and %s each missed a write of the other, so neither can have run first.", who[0], who[1])
	case hasKinds(txn.Saw, txn.Saw):
		return fmt.Sprintf("%s and %s each read a write of the other, so neither can have committed first.", who[0], who[1])
	case hasKinds(txn.Saw, txn.Missed) && cycle[0].Cell == cycle[1].Cell:
		return fmt.Sprintf("%s saw %s's write to %s in one read, and missed it in another.", who[1], who[0], key(0))
	case hasKinds(txn.Saw, txn.Missed):
		return fmt.Sprintf("%s saw only a part of %s: its write to %s, but not its write to %s.",
			who[1], who[0], key(0), key(1))
	case hasKinds(txn.Hard, txn.Missed):
		return fmt.Sprintf("%s %s, but missed its write to %s.", who[1], sayFollowed(s, cycle[0]), key(1))
	case hasKinds(txn.Saw, txn.Missed, txn.Saw, txn.Missed):
		return fmt.Sprintf("%s saw a write of %s but missed one of %s, and %s the other way round.",
			who[1], who[0], who[2], who[3])
	case missed == 1 && end > 1:
		return fmt.Sprintf("%s missed %s's write to %s, although it comes after %[2]s by way of %[4]s.",
			who[end], who[0], key(end), phrase.And(who[1:end]))
	case end == 1:
		return fmt.Sprintf("%s must come both before and after %s.", who[0], who[1])
	}
	return fmt.Sprintf("Each of %s must come before the next, and %s before %s.", phrase.And(who), who[end], who[0])
}

// sayFollowed takes an edge of hard order, and says how edge.To followed edge.From, as in "started after T1 had
// finished".
func sayFollowed(s *story.Story, edge *txn.Edge) string {
	switch first := s.TxnRef(edge.From); hardLink(s.Explorer, edge).Source {
	case scope.RealTime:
		return "started after " + first + " had finished"
	case scope.Session:
		return "ran after " + first + " in the same session"
	default:
		return "comes after " + first + " by the hints"
	}
}
