package transactions

// This file finds the simplest story about a counter in transactions.
//
// The isolation checker traces a counter's value to the transaction that left that value. If an addition was
// missed, that is the wrong transaction or none, and a correct reader seems to have read from the future, or to
// have read a value that nobody left. For example, T1 adds 5, then T2 adds 3, and then T3 reads 3. No transaction
// left the counter at 3, but the plain explanation is that T3 missed T1's addition.
//
// The three patterns here (sameStart, missedAdditions and wentBackward) work on the recorded amounts instead. Each
// proves its violation by arithmetic.

import (
	"fmt"
	"slices"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/taxonomy"
)

// maxSums is the most sums of concurrent additions that are listed for one read.
const maxSums = 4096

// counterHistory is what the transactions did to one counter.
type counterHistory struct {
	e       *cores.Explorer
	cell    int32
	initial int64
	// adders are the transactions that add to the counter, in the order of their returns, with the pending ones
	// last.
	adders []int32
	// added is the total that each of the adders added.
	added map[int32]int64
	// readers are the completed transactions that read the counter, in the order of their returns.
	readers []int32
	// read is the first read of each of the readers: its result, and what the reader itself had added before it.
	read map[int32]scope.CounterRead
	// grows says that each of the adders added more than 0, so the counter never decreases.
	grows bool
	// precedes reports whether the level makes the additions of a visible to b.
	precedes func(a, b int32) bool
}

// SimplestOnCounters takes a story s that says only that a value was read from the future, never written or
// impossible. It returns a story about a missed addition if one of the patterns fits. Otherwise it returns s.
func SimplestOnCounters(s *story.Story) *story.Story {
	e := s.Explorer
	// At a level that allows lost updates, a counter need not equal the sum of the additions.
	if !e.HasCounters || e.Txns == nil || !e.Txns.Strength.KeepsUpdates() {
		return s
	}
	if s.Name != taxonomy.FutureRead && s.Name != taxonomy.NeverWritten && s.Name != taxonomy.Impossible {
		return s
	}
	suspects := opset.Union(s.Ops, e.Proof.Ops)
	if len(e.Pool) <= cores.LargeCore {
		suspects = e.Pool
	}
	cells := s.Cells
	if cells == nil {
		for _, x := range opset.Last(suspects, cores.LargeCore) {
			for _, step := range e.Steps[x] {
				cells = append(cells, step.Cell)
			}
		}
	}
	for _, cell := range opset.Last(opset.Union(cells), cores.MaxOps) {
		h := newCounterHistory(e, cell)
		if h == nil {
			continue
		}
		readers := opset.Last(algo.Filter(h.readers, func(x int32) bool { return opset.Has(suspects, x) }), cores.LargeCore)
		for _, pattern := range []func(x int32) *story.Story{h.sameStart, h.missedAdditions, h.wentBackward} {
			for _, x := range readers {
				if e.Case.Budget.Stopped() {
					return s
				}
				if simpler := pattern(x); simpler != nil {
					return simpler
				}
			}
		}
	}
	return s
}

// newCounterHistory collects the reads and additions of a cell. It returns nil unless the cell is only read and
// added to, with numbers whose sums cannot overflow.
func newCounterHistory(e *cores.Explorer, cell int32) *counterHistory {
	// A sum of up to 2^25 such amounts fits in an int64.
	const largest = 1 << 38
	if cell < 0 || !e.IsCounter(cell) {
		return nil
	}
	h := &counterHistory{
		e: e, cell: cell, grows: true, precedes: e.TxnOrder().Precedes,
		added: map[int32]int64{}, read: map[int32]scope.CounterRead{},
	}
	h.initial, _ = e.Txns.Cells[cell].Initial.Int64()
	for _, x := range e.Pool {
		adds := false
		for _, step := range e.Steps[x] {
			if step.Cell != cell {
				continue
			}
			n, isInt := step.Value.Int64()
			if !isInt || n > largest || n < -largest || step.Kind != spec.CellAdd && step.Kind != spec.CellRead {
				return nil
			}
			adds = adds || step.Kind == spec.CellAdd
		}
		reads, added := e.CounterStepsOf(x, cell)
		if adds {
			h.adders = append(h.adders, x)
			h.added[x] = added
			h.grows = h.grows && added > 0
		}
		if len(reads) > 0 && e.Completed(x) {
			h.readers = append(h.readers, x)
			h.read[x] = reads[0]
		}
	}
	algo.Sort32Func(h.adders, e.ByReturn)
	algo.Sort32Func(h.readers, e.ByReturn)
	return h
}

// valueFound is the value of the counter that x read, without the additions of x itself.
func (h *counterHistory) valueFound(x int32) int64 { return h.read[x].Result - h.read[x].Added }

// visibleTo returns the adders that x must have seen, and those that it may have seen.
func (h *counterHistory) visibleTo(x int32) (must, may []int32) {
	for _, y := range h.adders {
		switch {
		case y == x || h.precedes(x, y):
		case h.e.Completed(y) && h.precedes(y, x):
			must = append(must, y)
		default:
			may = append(may, y)
		}
	}
	return must, may
}

// possibleValues returns the values that the counter has after all of must and any of may.
// It returns nil if they are too many to list.
func (h *counterHistory) possibleValues(must, may []int32) map[int64]bool {
	least := h.initial
	for _, y := range must {
		least += h.added[y]
	}
	values := []int64{least}
	possible := map[int64]bool{least: true}
	for _, y := range may {
		// This visits only the values from before y, since range does not see what is appended.
		for _, before := range values {
			if after := before + h.added[y]; !possible[after] {
				possible[after] = true
				values = append(values, after)
			}
		}
		if len(values) > maxSums {
			return nil
		}
	}
	return possible
}

// sameStart returns the story of a lost update if x and another transaction found the same value in a growing
// counter, and both added to it. Whichever came second should have found more. Otherwise it returns nil.
func (h *counterHistory) sameStart(x int32) *story.Story {
	if !h.grows || h.added[x] == 0 {
		return nil
	}
	i := slices.IndexFunc(h.readers,
		func(y int32) bool { return y != x && h.added[y] > 0 && h.valueFound(y) == h.valueFound(x) })
	if i < 0 {
		return nil
	}
	pair := h.e.Returns([]int32{x, h.readers[i]})
	first := pair[0]
	second := pair[1]
	shape := txn.Shape{Edges: 2, Overwrote: 1, Missed: 1, OneCell: true, LosesUpdate: true}
	s := h.newStory(shape, second, pair)
	s.Links = []story.Link{h.missedLink(second, first)}
	s.Context = []string{h.sayFound(s, first), h.sayFound(s, second)}
	s.Conclusion = fmt.Sprintf("The later of %s and %s changed %s without seeing the other's change.",
		s.TxnRef(first), s.TxnRef(second), story.CellName(h.e, h.cell))
	return s
}

// missedAdditions returns a story if the read of x is impossible, but would be right without one of the additions
// that precede it, or without the last few of them. Otherwise it returns nil.
func (h *counterHistory) missedAdditions(x int32) *story.Story {
	must, may := h.visibleTo(x)
	possible := h.possibleValues(must, may)
	if possible[h.valueFound(x)] {
		return nil
	}
	for _, y := range slices.Backward(must) {
		if possible[h.valueFound(x)+h.added[y]] {
			return h.tellMissed(x, []int32{y}, must, may)
		}
	}
	withMissed := h.valueFound(x)
	for i, y := range slices.Backward(must) {
		withMissed += h.added[y]
		if possible[withMissed] {
			return h.tellMissed(x, must[i:], must, may)
		}
	}
	return nil
}

// tellMissed returns the story that the read of x lacks the additions of the transactions missed. must and may are
// the results of visibleTo(x).
func (h *counterHistory) tellMissed(x int32, missed, must, may []int32) *story.Story {
	e := h.e
	first := missed[0]
	drawn := slices.Concat(must, may) // the sum depends on them all
	if len(drawn) >= cores.MaxOps {
		drawn = []int32{first}
	}
	s := h.newOrderedStory(first, x, drawn)
	s.Links = append(s.Links, h.missedLink(x, first))
	total := h.initial
	for _, y := range must {
		total += h.added[y]
	}
	sum := fmt.Sprintf("The additions that precede %s bring %s from %d to %d",
		s.TxnRef(x), story.CellName(e, h.cell), h.initial, total)
	if len(may) > 0 {
		sum += ", and no combination of the other additions makes up the difference"
	}
	s.Context = append(s.Context, h.sayFound(s, x), sum+".")
	lacks := sayWrite(s, first, h.cell)
	if len(missed) > 1 {
		lacks += " and " + phrase.Count(len(missed)-1, "later addition")
	}
	s.Conclusion = fmt.Sprintf("%s missed an earlier addition: its result is the sum without %s.", s.TxnRef(x), lacks)
	return s
}

// wentBackward returns a story if x found less in a growing counter than an earlier read did, and that earlier
// result was possible. Otherwise it returns nil.
func (h *counterHistory) wentBackward(x int32) *story.Story {
	if !h.grows {
		return nil
	}
	earlier := algo.Filter(h.readers, func(y int32) bool { return h.read[y].Result > h.valueFound(x) && h.precedes(y, x) })
	if len(earlier) == 0 {
		return nil
	}
	y := earlier[0]
	if !h.possibleValues(h.visibleTo(y))[h.valueFound(y)] {
		return nil // the earlier read is the wrong one
	}
	s := h.newOrderedStory(y, x, []int32{y})
	s.Close(x, y, "found a smaller value than")
	s.Context = append(s.Context, sayCounterRead(s, y, h.cell, h.read[y])+".", h.sayFound(s, x))
	s.Conclusion = fmt.Sprintf("%s missed an addition that %s had seen, since no transaction makes %s smaller.",
		s.TxnRef(x), s.TxnRef(y), story.CellName(h.e, h.cell))
	return s
}

// newStory begins a story about the counter, named after shape, that draws ops and the culprit. The core is the
// whole pool, since a sum may depend on any transaction.
func (h *counterHistory) newStory(shape txn.Shape, culprit int32, ops []int32) *story.Story {
	e := h.e
	ops = opset.Union(ops, []int32{culprit})
	e.Core = cores.Core{Ops: e.Pool, Seeds: slices.Clone(ops), IsWhole: true}
	algo.Sort32Func(ops, e.ByCall)
	s := story.New(e, "", culprit, ops...)
	s.Name, s.Code = nameOf(e.Scope, shape)
	s.Cells = []int32{h.cell}
	return s
}

// newOrderedStory begins a story in which hard order puts the transaction earlier before x, yet x missed something
// that earlier had added or seen. drawn are the other transactions to show.
func (h *counterHistory) newOrderedStory(earlier, x int32, drawn []int32) *story.Story {
	shape := txn.Shape{Edges: 2, Hard: 1, Missed: 1, Needs: txn.ByHints}
	switch story.HardLink(h.e.Scope, earlier, x).Source {
	case scope.RealTime:
		shape.Needs = txn.ByRealTime
	case scope.Session:
		shape.Needs = txn.ByProcess
	}
	s := h.newStory(shape, x, drawn)
	l, clause := plainLink(s, &txn.Edge{From: earlier, To: x, Kind: txn.Hard})
	s.Links = []story.Link{l}
	s.Context = []string{clause + "."}
	return s
}

// missedLink returns the link that closes a story, from a reader to the adder that it missed. In Adya's notation
// that is an "rw" dependency.
func (h *counterHistory) missedLink(reader, adder int32) story.Link {
	e := h.e
	l := story.Closing(reader, adder,
		"but "+wording.FromName+" read "+story.CellName(e, h.cell)+" before "+wording.ToName+" changed it")
	l.Dependency = "rw"
	l.Key = e.Txns.Cells[h.cell].Key.Label()
	l.Steps = [2]int{readingStep(e, &txn.Access{Txn: reader, Cell: h.cell}), writingStep(e, adder, h.cell)}
	return l
}

// sayFound returns a sentence that says what x read. If x had added to the counter before, it also gives the value
// without those additions.
func (h *counterHistory) sayFound(s *story.Story, x int32) string {
	clause := sayCounterRead(s, x, h.cell, h.read[x])
	if h.read[x].Added != 0 {
		clause += fmt.Sprintf(", so it found %d there", h.valueFound(x))
	}
	return clause + "."
}
