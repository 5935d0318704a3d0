package txn

// This file reduces a violation to a counterexample: a few transactions that a person can read and
// that package verify can check. Problem.Decide calls it after the verdict, which it cannot change.
//
// It starts from the suspects, the transactions that the cycle or the conflict rested on. Delta
// debugging (Zeller and Hildebrandt, 2002) then drops transactions as long as the rest is still a
// violation. Dropping a writer would make its readers see a value that nobody wrote, so restrict
// drops those reads too. For example, if T3 read x from T1 and y from T2, then without T2 it keeps
// only its read of x. The invariant is that a level which allows a history allows each such part.
// So a part that fails shows a true reason.
//
// The work is bounded by shrinkWork, and the result need not be minimal.

import (
	"cmp"
	"math/bits"
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// Anomaly is one violation: a Flaw, a Cycle, or neither if it takes a case distinction.
type Anomaly struct {
	Shape Shape
	Flaw  *Flaw
	Cycle []*Edge
	// Txns are the transactions that it rests on, ascending.
	Txns []int32
	// Alone says that Txns are a violation even if all that they read from other transactions is
	// ignored.
	Alone bool
	// Culprit is the transaction whose read completes the anomaly. Problem.Anomalies sets it for
	// all that it returns.
	Culprit int32
}

// proof turns an anomaly into the evidence for the verifier, which looks only at the transactions
// listed in Ops. ProofExhausted and Dependencies say that no order satisfies the dependencies between
// transactions. Proof.Transactions says that those listed are a violation by themselves.
func (p Problem) proof(h *History, a *Anomaly) *spec.Proof {
	proof := &spec.Proof{
		Kind:         spec.ProofExhausted,
		Ops:          a.Txns,
		Dependencies: true,
		Transactions: a.Alone && !p.sharesElements(h, a.Txns),
	}
	isBound := slices.ContainsFunc(p.Rules.Hard, bindsPending)
	for _, x := range a.Txns {
		for _, w := range h.Writes[x] {
			c := &h.Cells[w.Cell]
			if !isBound || !p.Uses.Pending[x] {
				continue
			}
			// Hard order binds a pending transaction only if it committed, so the proof needs a reader of
			// its write.
			if i := slices.IndexFunc(c.Reads, func(r *Access) bool { return r.source == x || r.includes(w) }); i >= 0 {
				proof.Ops = append(proof.Ops, c.Reads[i].Txn)
			}
		}
	}
	proof.Ops = sortedTxns(proof.Ops)
	return proof
}

// sharesElements reports whether an element that one of txns adds to a list or set is added a
// second time, by any transaction. The verifier then cannot tell from txns alone who wrote it.
func (p Problem) sharesElements(h *History, txns []int32) bool {
	// The keys are the elements that txns add. An entry becomes true once the second loop has met
	// the element.
	counted := map[cellValue]bool{}
	for _, x := range txns {
		for _, s := range p.Uses.Steps[x] {
			if s.Kind == spec.CellScan {
				continue
			}
			w := h.Cells[s.Cell].WriteBy(x)
			if s.Kind == spec.CellAppend || w != nil && slices.Contains(w.List, s.Value) {
				counted[cellValue{cell: s.Cell, value: s.Value}] = false
			}
		}
	}
	for _, steps := range p.Uses.Steps {
		for _, s := range steps {
			if again, theirs := counted[cellValue{cell: s.Cell, value: s.Value}]; theirs && s.Kind.Updates() {
				counted[cellValue{cell: s.Cell, value: s.Value}] = true
				if again {
					return true
				}
			}
		}
	}
	return false
}

// Bounds on the work of an explanation.
const (
	maxCompared = 8         // how many violations, readers or sources are considered
	MaxCycle    = 64        // the most transactions among which a cycle is sought
	shrinkWork  = 2_000_000 // the most work to shrink one violation
)

// simplestAnomaly explains the violation o of h: its first flaw, or else the one of a few
// violations that takes the fewest transactions. One without a cycle is harder to follow, and
// counts double.
func (p Problem) simplestAnomaly(h *History, o outcome) (best *Anomaly) {
	if h.Flaws != nil {
		return p.anomalyOfFlaw(h, &h.Flaws[0])
	}
	size := func(a *Anomaly) int { return cmp.Or(len(Txns(a.Cycle)), 2*len(a.Txns)) }
	for _, txns := range o.suspects(maxCompared) {
		if a := p.anomalyOfSuspects(h, txns); best == nil || size(a) < size(best) {
			best = a
		}
	}
	return best
}

// anomalyOfFlaw returns the anomaly of f. It is a phantom if the flawed read is a miss.
func (p Problem) anomalyOfFlaw(h *History, f *Flaw) *Anomaly {
	shape := Shape{Flaw: f.Kind, Aborted: p.Uses.Aborted(f.Cell, f.Value), Phantom: f.Scan != nil}
	return &Anomaly{Shape: shape, Flaw: f, Txns: h.Involved(f), Alone: true, Culprit: f.Txn}
}

func (h *History) anomalyOfCycle(cycle []*Edge) *Anomaly {
	return &Anomaly{Shape: h.Shape(cycle), Cycle: cycle, Txns: sortedTxns(Txns(cycle))}
}

// anomalyOfSuspects drops those of the suspects txns that the violation does not need, and finds a
// cycle among the rest, if there is one.
func (p Problem) anomalyOfSuspects(h *History, txns []int32) *Anomaly {
	b := &workMeter{limit: shrinkWork, budget: p.Budget}
	// The limits on states and memory are for the verdict. shrinkWork bounds this work.
	b.budget.States = 0
	b.budget.Memory = 0
	violates := func(txns []int32) bool { return p.violatedBy(h, txns, b) }
	a := &Anomaly{Txns: txns, Alone: violates(txns)}
	if more := h.withSources(txns, maxCompared); !a.Alone && violates(more) {
		a.Txns = more
		a.Alone = true
	}
	if a.Alone {
		// The shrinker first tries to drop runs of a quarter to a half of the transactions.
		a.Txns = algo.Shrinker{Run: 1 << bits.Len(uint(len(a.Txns)/4)), Stop: b.spent}.Shrink(a.Txns, violates)
	}
	if len(a.Txns) <= MaxCycle {
		a.Cycle = h.Cycle(a.Txns, h.Order(p.Rules.View, p.Rules.Hard))
	}
	a.Shape = h.Shape(a.Cycle)
	if a.Cycle == nil && len(a.Txns) <= MaxCycle {
		// No cycle is certain. There may be one if each ambiguous read has its likeliest source.
		a.Cycle, a.Shape = p.LikelyCycle(h, a.Txns)
	}
	if a.Cycle == nil {
		a.Txns = h.withOrderingReads(a.Txns)
	}
	a.Txns = sortedTxns(append(Txns(a.Cycle), a.Txns...))
	return a
}

// violatedBy reports whether txns are a violation without what they read from the other
// transactions. It is false if the budget runs out.
func (p Problem) violatedBy(h *History, txns []int32, b *workMeter) bool {
	defer budget.Catch()
	if len(txns) == 0 {
		return false
	}
	v := p.Rules.View.Slice(txns)
	b.work += 16 * int64(len(txns)) // about the cost of restrict
	// Slice restricts the View and the Rules to txns. With nil, decide guesses its own starting order.
	return h.restrict(txns).decide(p.Rules.Slice(txns, v), nil, b).kind == spec.Violation
}

// withSources returns txns together with the transactions that they may have read from. It skips a
// read that has more than most possible sources.
func (h *History) withSources(txns []int32, most int) []int32 {
	all := slices.Clone(txns)
	for _, reads := range h.readsAmong(txns) {
		for _, r := range reads {
			all = append(all, r.source)
			if writers := h.Cells[r.Cell].Candidates(r); len(writers) <= most {
				for _, w := range writers {
					all = append(all, w.Txn)
				}
			}
		}
	}
	return sortedTxns(all)
}

// withOrderingReads returns txns together with the transactions whose reads show the order of their
// writes to lists and sets.
func (h *History) withOrderingReads(txns []int32) []int32 {
	all := slices.Clone(txns)
	writes := map[int32][]*Access{}
	for _, x := range txns {
		for _, a := range h.Writes[x] {
			for _, b := range writes[a.Cell] {
				c := &h.Cells[a.Cell]
				if r := cmp.Or(c.readShowingOrder(a, b), c.readShowingOrder(b, a)); r != nil {
					all = append(all, r.Txn)
				}
			}
			writes[a.Cell] = append(writes[a.Cell], a)
		}
	}
	return all
}

// restrict returns the history of txns alone. These must be ascending, and are numbered from 0 in
// the result. It keeps the order of versions, and drops the reads that depend on other
// transactions. A level that allows h allows every such part.
func (h *History) restrict(txns []int32) *History {
	part := &History{Strength: h.Strength, Reads: make([][]*Access, len(txns)), Writes: make([][]*Access, len(txns))}
	// The new number of each cell that txns write. Other cells are left out.
	cells := map[int32]int32{}
	for x, original := range txns {
		for _, w := range h.Writes[original] {
			if _, isNew := algo.Number(cells, w.Cell); isNew {
				c := &h.Cells[w.Cell]
				part.Cells = append(part.Cells, Cell{Key: c.Key, Initial: c.Initial, Grows: c.Grows, IsSet: c.IsSet})
			}
			copied := &Access{Txn: int32(x), Cell: cells[w.Cell], Value: w.Value, Version: w.Version}
			c := &part.Cells[copied.Cell]
			if f, ok := h.Cells[w.Cell].retried[original]; ok {
				if c.retried == nil {
					c.retried = map[int32]retriedBound{}
				}
				c.retried[copied.Txn] = f
			}
			c.Writes = append(c.Writes, copied)
			part.Writes[x] = append(part.Writes[x], copied)
			if w.Version != Unplaced {
				c.Versions = append(c.Versions, copied)
			}
		}
	}
	renumber := make([]func(int32) int32, len(cells))
	for i := range part.Cells {
		renumber[i] = part.Cells[i].renumber()
	}
	for x, reads := range h.readsAmong(txns) {
		for _, r := range reads {
			cell, ok := cells[r.Cell]
			if !ok || !h.keepsMeaning(r, txns) {
				continue
			}
			c := &part.Cells[cell]
			copied := &Access{Txn: int32(x), Cell: cell, Value: r.Value, Version: Unplaced, Step: r.Step, Scan: r.Scan}
			if c.Grows {
				// This also sets the source of the read.
				c.setVersion(copied, int(renumber[cell](r.Version)))
			} else if c.countSources(copied) > 1 {
				// Had there been only one source, countSources would have recorded it.
				part.ambiguous = append(part.ambiguous, copied)
			}
			c.Reads = append(c.Reads, copied)
			part.Reads[x] = append(part.Reads[x], copied)
		}
	}
	return part
}

// renumber closes the gaps that dropped writes have left between the versions of c. It returns the
// function from old numbers to new ones.
func (c *Cell) renumber() func(version int32) int32 {
	algo.SortStableFunc(c.Versions, func(a, b *Access) int { return int(a.Version - b.Version) })
	old := algo.Map(c.Versions, func(w *Access) int32 { return w.Version })
	newVersion := func(version int32) int32 {
		n, _ := slices.BinarySearch(old, version+1)
		return int32(n)
	}
	for _, w := range c.Versions {
		w.Version = newVersion(w.Version)
	}
	for x, f := range c.retried {
		c.retried[x] = retriedBound{version: newVersion(f.version), read: f.read}
	}
	return newVersion
}

// keepsMeaning reports whether r can be kept when the history is restricted to txns. A read of a
// register can if txns include all its possible sources. A read of a list or set with a known
// version can, and then sees the part of that version which txns wrote. But at the strengths where
// reading from a transaction makes it visible and overwriting does not, a list's last writer must
// remain, or the read would get a new source.
func (h *History) keepsMeaning(r *Access, txns []int32) bool {
	outside := func(x int32) bool { _, ok := slices.BinarySearch(txns, x); return !ok && x != Initial }
	c := &h.Cells[r.Cell]
	if c.Grows {
		return r.Version != Unplaced &&
			(c.IsSet || h.Strength >= Parallel || h.Strength == ReadCommitted || !outside(r.source))
	}
	return !slices.ContainsFunc(c.Candidates(r), func(w *Access) bool { return outside(w.Txn) })
}
