package transactions

// This file writes the sentences about counters in transactions. The isolation checker sees a counter as a
// register: a transaction that finds 5 and adds 2 has "read 5 and written 7". Users would not recognize those
// values, so these sentences go back to the reads and additions as they were recorded.

import (
	"fmt"
	"slices"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/engine/history"
	"pinyon/engine/solver/txn"
	"pinyon/internal/taxonomy"
)

// sayCounterRead states the read r by x, as in "T1 read 7 from key a after adding 2".
func sayCounterRead(s *story.Story, x, cell int32, r scope.CounterRead) string {
	clause := fmt.Sprintf("%s read %d from %s", s.TxnRef(x), r.Result, story.CellName(s.Explorer, cell))
	if r.Added != 0 {
		clause += fmt.Sprintf(" after adding %d", r.Added)
	}
	return clause
}

// counterClause states a Saw or Missed edge on a counter. addition names the write that was seen or missed, as in
// "the 2 that T1 added".
func counterClause(s *story.Story, edge *txn.Edge, addition string) string {
	reads, _ := s.Explorer.CounterStepsOf(edge.Read.Txn, edge.Cell)
	how := "includes"
	if edge.Kind == txn.Missed {
		how = "lacks"
	}
	return fmt.Sprintf("%s, a value that %s %s", sayCounterRead(s, edge.Read.Txn, edge.Cell, reads[0]), how, addition)
}

// tellUnreachedCounter returns the story of a read that found a value at which no transaction left the counter. If
// a failed addition explains the value, the story is that of an aborted read.
func tellUnreachedCounter(e *cores.Explorer, f *txn.Flaw) *story.Story {
	// Absent stands for the failed write's value, which a sum does not show.
	if s := abortedRead(e, f.Txn, f.Cell, history.Absent); s != nil {
		return s
	}
	// The reader is both the culprit and the one operation that must be drawn.
	s := newTxnStory(e, txn.Shape{Flaw: txn.Unwritten}, f.Txn, f.Txn)
	s.Cells = []int32{f.Cell}
	s.LinkInOrder()
	// The flaw's value excludes the transaction's own additions. Find the recorded read that it came from.
	found, _ := f.Value.Int64()
	reads, _ := e.CounterStepsOf(f.Txn, f.Cell)
	r := reads[max(0, slices.IndexFunc(reads, func(r scope.CounterRead) bool { return r.Result-r.Added == found }))]
	s.Conclusion = sayCounterRead(s, f.Txn, f.Cell, r)
	if r.Added != 0 {
		s.Conclusion += fmt.Sprintf(", so it found %d there", found)
	}
	s.Conclusion += fmt.Sprintf(", but the counter started at %s and no other transaction left it at %d.",
		wording.ValueText(e.Txns.Cells[f.Cell].Initial), found)
	s.Doubt = taxonomy.Advice{Kind: taxonomy.MissingWrite, Text: "Is an addition missing from the recording?"}
	return s
}

// tellSums returns the story of a violation on counters that has no cycle. An amount does not show which
// transaction added it, so a failed addition that would explain the result is only mentioned as advice.
func tellSums(e *cores.Explorer) *story.Story {
	s := story.Unnamed(e)
	suspectFailedUpdate(s, e.Returns(e.Proof.Ops))
	return s
}
