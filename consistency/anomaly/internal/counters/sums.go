package counters

// This file explains reads of counters or account balances that the engine refuted by arithmetic
// (Proof.Arithmetic). Such a read depends on all earlier updates, which are too many to draw. So the story shows
// only the reads that the proof names, and uses the engine's sentence (Proof.Words) as its conclusion. What is
// left to do here is to choose a name: a stale read, a lost update, or just an impossible result.

import (
	"fmt"
	"slices"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/engine"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/taxonomy"
)

// Sums returns the story of an arithmetic proof. It returns nil if the proof is of another kind, or if the core is
// small enough to draw.
func Sums(e *cores.Explorer) *story.Story {
	ops := e.Returns(e.Proof.Ops)
	if len(e.Core.Ops) <= cores.MaxOps || len(ops) == 0 || numberCount(e) == 0 {
		return nil
	}
	if e.Part.Engine == engine.WalkEngine { // its proofs name writes too
		return nil
	}
	x := ops[len(ops)-1]
	name := taxonomy.Impossible
	equalRead := int32(-1)
	switch {
	case len(ops) == 1:
		// An impossible result that an earlier read also got is most likely an old state.
		equalRead = earlierEqualRead(e, x)
		if equalRead >= 0 {
			name = taxonomy.StaleRead
			ops = []int32{equalRead, x}
		}
	case len(ops) > 2 || numberCount(e) > 1:
		// The contradiction became certain at the last two reads. One of them is stale if it went back to an
		// earlier result.
		ops = opset.Last(ops, 2)
		for _, y := range ops {
			if t := earlierEqualRead(e, y); t >= 0 && changedBetween(e, t, y) {
				x = y
				name = taxonomy.StaleRead
				equalRead = t
			}
		}
		if equalRead >= 0 {
			ops = e.Returns(opset.Union(ops, []int32{equalRead}))
		}
	case algo.All(ops, e.IsUpdate): // two updates that also return the number
		name = taxonomy.LostUpdate
	// Of two reads, the later did not find more, so it is taken for the stale one.
	case e.Precedes(ops[0], x) && !increased(e, ops[0], x):
		name = taxonomy.StaleRead
	}
	e.Core = e.Closure(opset.Union(ops, e.Proof.Ops))
	s := story.TellWords(e, name, ops, wording.Sentence(e.Proof.Words))
	s.Culprit = x
	if equalRead >= 0 {
		s.Context = []string{fmt.Sprintf("%s returned the same result as the earlier %s.",
			s.TxnRef(x), s.TxnRef(equalRead))}
	}
	return s
}

// numberCount returns how many counters or accounts the object has, if the proof is arithmetic. Otherwise it
// returns 0.
func numberCount(e *cores.Explorer) int {
	if !e.Proof.Arithmetic {
		return 0
	}
	if cells := spec.CellsOf(e.Subject.Machine(e.Context, e.View, false)); cells != nil && cells.Numbers {
		return len(cells.Initial)
	}
	return 0
}

// earlierEqualRead returns the last read that precedes the read x and has its result, or -1.
func earlierEqualRead(e *cores.Explorer, x int32) int32 {
	if !e.HasValues() || e.IsUpdate(x) {
		return -1
	}
	for _, y := range slices.Backward(e.Pool) {
		if !e.IsUpdate(y) && e.Precedes(y, x) && e.Seen(y) == e.Seen(x) {
			return y
		}
	}
	return -1
}

// changedBetween reports whether a read between the reads a and b had another result.
func changedBetween(e *cores.Explorer, a, b int32) bool {
	return slices.ContainsFunc(e.Pool, func(y int32) bool {
		return !e.IsUpdate(y) && e.Completed(y) && e.Precedes(a, y) && e.Precedes(y, b) && e.Seen(y) != e.Seen(b)
	})
}

// increased reports whether the read b found a greater number than the read a.
func increased(e *cores.Explorer, a, b int32) bool {
	from, _ := e.Seen(a).Int64()
	to, _ := e.Seen(b).Int64()
	return to > from
}

// ManySums is Sums for a large history whose proof rests on more than two reads, or on two reads of an object with
// several numbers. It is tried before the core is reduced, and saves that reduction: checking a few such reads is
// harder than checking all, since they say less about the order. It returns nil in other cases.
func ManySums(e *cores.Explorer) *story.Story {
	if reads := len(e.Proof.Ops); len(e.Pool) <= cores.LargeCore || reads < 2 || reads == 2 && numberCount(e) < 2 {
		return nil
	}
	return Sums(e)
}
