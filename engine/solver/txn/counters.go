package txn

// This file decides histories with counters, by rewriting each counter as a register. Decide calls
// it if some step adds to a number.
//
// At a strength that allows no lost updates (Strength.KeepsUpdates), a transaction that adds to a
// counter has seen its latest version. If it also reads the counter, it therefore replaces one
// known value with another, as if it wrote a register. For example, "read 5, add 2" becomes "read
// 5, write 7". Such an addition is called known. The others are blind, and those of a pending
// transaction always are.
//
// A counter with blind additions is split in two cells. If it only grows, a value tells which of
// the known additions it includes: those that left no more than that value. A register holds what
// the last of them left. The rest of the value is a sum of blind additions, and the search chooses
// which (rule 6 of repair.go). For example, with the initial value 5 and the known addition above,
// a read of 10 becomes a read of 7 from the register and of 3 from the sum. Without the sums, the
// registers still show most violations, and those can be explained by cycles.
//
// Rewriting takes O(n log n). Choosing the sums is as hard as subset sum, so it gets a limited
// share of the budget.

import (
	"cmp"
	"slices"
	"sort"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// maxCount bounds the numbers in a counter's steps, so that sums cannot overflow.
const maxCount = 1 << 38

// counter is what the transactions did to a cell that some of them add to.
type counter struct {
	initial int64
	// known has the known additions, sorted by the value that they left.
	known []knownAddition
	// total has, at index i, what known[:i] added together.
	total []int64
	// hasBlind says that some addition is blind.
	hasBlind bool
	// shrinks says that some transaction added zero or less.
	shrinks bool
	// unsupported says that the cell is also written, or that its numbers are too large. Its steps
	// are then left out.
	unsupported bool
	// sumCell is the extra cell that holds the sum of the blind additions.
	sumCell int32
}

// knownAddition is an addition that found the value from and left the value to.
type knownAddition struct{ from, to int64 }

// counterUse is what one transaction did to one counter.
type counterUse struct {
	cell int32
	// found has the result of each read, less what the transaction itself had added by then.
	found []int64
	// added is the sum of its additions, and writes says that there is at least one.
	added  int64
	writes bool
}

// counters holds the counters of a history by cell; other cells have nil.
type counters []*counter

// has reports whether the cell of a step is a counter. The cell of a scan is negative.
func (cs counters) has(cell int32) bool { return cell >= 0 && cs[cell] != nil }

// boundedInt returns v as an integer, or 0 for null. ok is false for any other value, and beyond
// maxCount.
func boundedInt(v history.Value) (n int64, ok bool) {
	n, ok = v.Int64()
	return n, v == history.Null || ok && -maxCount <= n && n <= maxCount
}

// newCounters finds the counters and their known additions. With allBlind, every addition is
// treated as blind.
func newCounters(uses *spec.CellUses, allBlind bool) counters {
	cs := make(counters, len(uses.Key))
	for _, steps := range uses.Steps {
		for _, s := range steps {
			if s.Kind == spec.CellAdd && cs[s.Cell] == nil {
				n, ok := boundedInt(uses.Initial[s.Cell])
				cs[s.Cell] = &counter{initial: n, unsupported: !ok, hasBlind: allBlind, shrinks: allBlind}
			}
		}
	}
	for _, steps := range uses.Steps {
		for _, t := range cs.usesIn(steps) {
			switch c := cs[t.cell]; {
			case !t.writes:
			case t.found == nil:
				c.hasBlind = true
				c.shrinks = c.shrinks || t.added <= 0
			default:
				c.known = append(c.known, knownAddition{from: t.found[0], to: t.found[0] + t.added})
				c.shrinks = c.shrinks || t.added <= 0
			}
		}
	}
	for _, c := range cs {
		if c != nil {
			algo.SortFunc(c.known, func(a, b knownAddition) int { return cmp.Compare(a.to, b.to) })
			c.total = make([]int64, len(c.known)+1)
			for i, s := range c.known {
				c.total[i+1] = c.total[i] + s.to - s.from
			}
		}
	}
	return cs
}

// usesIn sums up the steps of one transaction on each counter. It marks a counter as unsupported if
// a step makes it so.
func (cs counters) usesIn(steps []spec.CellUse) (list []counterUse) {
	at := map[int32]int32{}
	for _, s := range steps {
		if !cs.has(s.Cell) {
			continue
		}
		i, isNew := algo.Number(at, s.Cell)
		if isNew {
			list = append(list, counterUse{cell: s.Cell})
		}
		t := &list[i]
		switch n, ok := boundedInt(s.Value); {
		case ok && s.Kind == spec.CellRead:
			t.found = append(t.found, n-t.added)
		case ok && s.Kind == spec.CellAdd:
			t.added += n
			t.writes = true
		default:
			cs[s.Cell].unsupported = true
		}
	}
	return list
}

// hasRegister reports whether the values of c tell which known additions they include. Otherwise
// the sum has to account for all additions.
func (c *counter) hasRegister() bool { return !c.hasBlind || !c.shrinks }

// split returns what the register and the sum hold when the counter has the value n.
func (c *counter) split(n int64) (register, sum int64) {
	i := sort.Search(len(c.known), func(i int) bool { return c.known[i].to > n })
	switch {
	case !c.hasRegister():
		return 0, n - c.initial
	case !c.hasBlind || n < c.initial:
		return n, 0
	case i == 0:
		return c.initial, n - c.initial
	}
	return c.known[i-1].to, n - c.initial - c.total[i]
}

// appendSteps appends the steps that replace t: those on the register of c and, if sums is set,
// those on its sum.
func (c *counter) appendSteps(steps []spec.CellUse, t counterUse, sums bool) []spec.CellUse {
	step := func(wanted bool, kind spec.CellKind, cell int32, n int64) {
		if wanted && !c.unsupported {
			steps = append(steps, spec.CellUse{Kind: kind, Cell: cell, Value: history.Int(n)})
		}
	}
	for _, n := range t.found {
		register, sum := c.split(n)
		step(c.hasRegister(), spec.CellRead, t.cell, register)
		step(sums && c.hasBlind, spec.CellRead, c.sumCell, sum)
	}
	if t.writes && t.found != nil && c.hasRegister() {
		step(true, spec.CellWrite, t.cell, t.found[0]+t.added)
		// The register has taken the addition. Adding 0 to the sum still keeps the transaction from
		// overlapping a blind addition.
		t.added = 0
	}
	step(t.writes && sums && c.hasBlind, spec.CellAdd, c.sumCell, t.added)
	return steps
}

// rewrite returns the steps with those on counters replaced. Unless sums is set, it leaves out the
// blind additions. exact says that it has left nothing out.
func (cs counters) rewrite(uses *spec.CellUses, sums bool) (rewritten *spec.CellUses, exact bool) {
	copied := *uses
	copied.Numbers = false
	copied.Steps = make([][]spec.CellUse, len(uses.Steps))
	copied.Key = slices.Clip(uses.Key)
	copied.Initial = slices.Clone(uses.Initial)
	// The amounts that failed transactions added are not values of the new registers.
	copied.Aborted = func(cell int32, v history.Value) bool {
		return int(cell) < len(cs) && cs[cell] == nil && uses.Aborted(cell, v)
	}
	exact = true
	for cell, c := range cs {
		if c == nil {
			continue
		}
		copied.Initial[cell] = history.Int(c.initial)
		exact = exact && !c.unsupported && (sums || !c.hasBlind)
		if sums && c.hasBlind {
			c.sumCell = int32(len(copied.Key))
			copied.Key = append(copied.Key, uses.Key[cell])
			copied.Initial = append(copied.Initial, history.Int(0))
		}
	}
	for x, steps := range uses.Steps {
		copied.Steps[x] = slices.DeleteFunc(slices.Clone(steps), func(s spec.CellUse) bool { return cs.has(s.Cell) })
		for _, t := range cs.usesIn(steps) {
			copied.Steps[x] = cs[t.cell].appendSteps(copied.Steps[x], t, sums)
		}
	}
	return &copied, exact
}

// AsRegisters rewrites the steps on counters as steps on registers; other cells stay as they are.
// Unless the result is exact, it lacks the blind additions or some unsupported counter. At a
// strength that allows no lost updates, a violation of the result is a violation of the history.
// The result is nil if some step finds 0 in all cells that it does not list (spec.CellRestZero).
func AsRegisters(uses *spec.CellUses) (registers *spec.CellUses, exact bool) {
	for _, steps := range uses.Steps {
		if slices.ContainsFunc(steps, func(s spec.CellUse) bool { return s.Kind == spec.CellRestZero }) {
			return nil, false
		}
	}
	// Additions may be known (allBlind is false), and there are no cells for sums.
	return newCounters(uses, false).rewrite(uses, false)
}

// unorderedAdditions is a reason for an unknown verdict.
const unorderedAdditions = "the order of additions to its counters cannot be inferred at this level"

// decideCounters is Decide for a history with counters. It tries several rewritings, the cheapest
// first, and takes from each only the verdicts that carry over.
func (p Problem) decideCounters(explain bool) spec.Part {
	undecided := spec.Part{Kind: spec.Unknown, Reason: unorderedAdditions}
	q := p
	exact := false
	q.Uses, exact = AsRegisters(p.Uses)
	if q.Uses == nil {
		return undecided
	}
	// The registers are only meaningful without lost updates. A pass at Snapshot implies one at
	// p.Strength.
	if !p.Strength.KeepsUpdates() {
		q.Strength = Snapshot
	}
	part := q.Decide(explain && p.Strength.KeepsUpdates())
	switch {
	case part.Kind == spec.Violation && p.Strength.KeepsUpdates():
		// The verifier does not rewrite counters, so it cannot check these transactions by
		// themselves.
		part.Proof.Transactions = false
		return part
	case part.Kind == spec.Consistent && exact, part.Kind == spec.Unknown && part.Reason == "":
		// An unknown verdict without a reason means that the budget ran out.
		return part
	case part.Kind == spec.Consistent:
		// The registers pass, but something was left out. Perhaps the only blind additions are
		// those of pending transactions.
		part, exact = p.decideWithoutPending(q.Strength)
		if part.Kind == spec.Consistent {
			return part
		}
		// At Serializable, many blind additions are left to package sums, which is better at them.
		if exact || p.Strength < Serializable {
			part = p.decideWithSums(max(p.Strength, Snapshot))
			if part.Kind != spec.Unknown {
				return part
			}
		}
	}
	if !p.Strength.KeepsUpdates() {
		part = p.decideWithSums(Prefix)
		if part.Kind != spec.Unknown {
			return part
		}
	}
	// Here a read may see the value that any other transaction left.
	if p.Strength == ReadUncommitted {
		part, _ = p.decideWithoutPending(p.Strength)
		if part.Kind == spec.Consistent {
			return part
		}
	}
	return undecided
}

// decideWithoutPending decides the counters as registers at a strength, as if no pending
// transaction had committed. The verdict is unknown unless the rewriting is exact.
func (p Problem) decideWithoutPending(strength Strength) (part spec.Part, exact bool) {
	p.Budget.Check()
	// The test matches every step, so all pending transactions lose their steps.
	p.Uses, exact = AsRegisters(withoutPending(p.Uses, func(spec.CellUse) bool { return true }))
	if !exact {
		return spec.Part{Kind: spec.Unknown}, false
	}
	p.Strength = strength
	return p.Decide(false), true // false: a violation needs no explanation
}

// A search for sums may take sumStates states, plus sumStatesEach for each transaction.
const sumStates, sumStatesEach = 50_000, 500

// decideWithSums searches for the blind additions that each read saw, at a strength no less than
// that of p. The verdict is unknown unless it carries over to p.
func (p Problem) decideWithSums(strength Strength) spec.Part {
	p.Budget.Check()
	q := p
	exact := false
	// Below Snapshot an update may be lost, so all additions are blind. The true asks for the sums.
	q.Uses, exact = newCounters(p.Uses, strength < Snapshot).rewrite(p.Uses, true)
	q.Strength = strength
	q.Budget = p.Budget.Share(sumStates + sumStatesEach*int64(len(p.Uses.Steps)))
	h, o, part := q.search()
	if part.Kind != spec.Violation {
		if !exact {
			part.Kind = spec.Unknown
		}
		return part
	}
	// The proof lists transactions in Ops. Arithmetic says that their numbers do not add up, and Words tells the
	// user how.
	i := slices.IndexFunc(h.Flaws, func(f Flaw) bool { return f.Kind == Unwritten })
	switch {
	case i >= 0 && p.Strength >= ReadCommitted:
		// A value that no set of additions can reach is wrong at the weaker strength too.
		part.Proof.Ops = []int32{h.Flaws[i].Txn}
		part.Proof.Arithmetic = true
		part.Proof.Words = "a read of key " + h.Cells[h.Flaws[i].Cell].Key.Label() +
			" has a value that the transactions which may have committed do not add up to"
	case p.Strength < strength:
		part.Kind = spec.Unknown
	case h.Flaws != nil:
		part.Proof.Ops = []int32{h.Flaws[0].Txn}
	default:
		part.Proof.Ops = slices.Concat(o.suspects(1)...)
		part.Proof.Arithmetic = true
		part.Proof.Words = "whichever additions each read saw, no order that the level allows gives these values"
	}
	return part
}

// amount is what a write adds to a sum, or what a read found there.
func (a *Access) amount() int64 { return number(a.Value) }

// checkSumBounds checks that each read of the sum c lies between the least and the greatest total of its
// writes. It marks all reads as ambiguous, since the search must choose the writes that each saw.
func (h *History) checkSumBounds(c *Cell) {
	var least, most int64
	for _, w := range c.Writes {
		least += min(0, w.amount())
		most += max(0, w.amount())
	}
	for _, r := range c.Reads {
		if r.amount() < least || r.amount() > most {
			h.addFlaw(Unwritten, r, r.Txn, r.Value)
		}
	}
	h.ambiguous = append(h.ambiguous, c.Reads...)
}
