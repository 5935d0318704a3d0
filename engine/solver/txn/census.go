package txn

// This file lists all anomalies of a history, for the option --anomalies, whereas a check stops at the first.
//
// It finds a violation, records it, removes the read that completed it, and checks again, until the level holds.
// That is called peeling. Which read completes a cycle is only a convention: mostly the last one in the order in
// which the cycle is listed (see culprit). Peeling starts at the weakest violated level, so that each read is
// counted under the most severe anomaly that it is part of. For example, a history with one lost update and one
// write skew first loses a read of the lost update, at snapshot isolation or below, and then a read of the write
// skew, at serializability.
//
// Removing a read never makes a violation, so each anomaly listed is one of the original history. Each round costs
// a check, and removes one read from each of many violations, the smallest first. A violation waits for a later
// round if one of its transactions has lost a read in this one, or if it is large and is not the first.

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// Census is the list of anomalies that Problem.Anomalies finds.
type Census struct {
	// Independent are anomalies of which each has a read of its own, the most severe first.
	Independent []*Anomaly
	// Complete says that the level holds without these reads. If not, Reason may say why the list
	// stops.
	Complete bool
	Reason   string
	// Overlapping are further anomalies, which may share those reads. The level may allow some of
	// them.
	Overlapping []*Anomaly
	// Rest has the steps that are left without those reads. It is set if the list is Complete.
	Rest *spec.CellUses
}

// Unless the budget has a limit on states, a check may take peeledStates, plus peeledStatesEach for
// each transaction, once some reads are removed. A limit is needed because a history in which the
// level only just holds or fails is the hardest.
const peeledStates, peeledStatesEach = 100_000, 10

// Anomalies finds the anomalies of every kind. From the weakest level up, it removes the read that
// completed each violation, until the level holds. As one read may complete cycles of several
// kinds, it then also lists the short cycles of the whole history.
func (p Problem) Anomalies() (c Census) {
	if ranOut := p.Budget.Run(func() { c.collect(p) }); ranOut != "" {
		c.Reason = budget.Reason(ranOut)
	}
	return c
}

// collect fills in c for p.
func (c *Census) collect(p Problem) {
	c.Rest = p.Uses
	// Additions to a counter give no edges, and so no cycles. AsRegisters (counters.go) rewrites them as reads and
	// writes of the total, which do.
	if p.Uses.Numbers {
		q := p
		exact := false
		q.Uses, exact = AsRegisters(p.Uses)
		// The rewriting may be impossible (nil), and is valid only at a strength without lost updates.
		if q.Uses != nil && p.Strength.KeepsUpdates() {
			c.collect(q)
		}
		// If the rewriting left something out, the list is complete only if it is empty and the history passes.
		// The false asks Decide for no explanation.
		c.Complete = c.Complete && exact || c.Independent == nil && p.Decide(false).Kind == spec.Consistent
		return
	}
	h, first, part := p.search()
	if part.Kind != spec.Violation {
		c.Complete = part.Kind == spec.Consistent
		c.Reason = p.whyUnknown(first, part.States)
		return
	}
	limited := p.withCopiedSteps()
	c.Rest = limited.Uses
	if p.Budget.States <= 0 {
		limited.Budget.States = peeledStates + peeledStatesEach*int64(len(p.Uses.Steps))
	}
	final := c.peelUpward(limited, h, first)
	c.Reason = final.reason
	if p.Budget.States <= 0 && final.reason == budget.Reason(budget.States) {
		c.Reason = fmt.Sprintf("a search needed more than %d states; raise --max-states to allow that",
			limited.Budget.States)
	}
	// shortCycles needs an order that is nearly right. Without a pass, a guess must do.
	if final.kind != spec.Consistent {
		final.commitOrder = guessOrderFromTimes(p.Rules)
	}
	c.Overlapping = append(p.withCopiedSteps().shortCycles(final.commitOrder), p.otherAnomalies(h, first)...)
	c.Complete = final.kind == spec.Consistent
}

// whyUnknown says why o is unknown after so many states. It is "" if o is a verdict.
func (p Problem) whyUnknown(o outcome, states int64) string {
	if o.kind != spec.Unknown {
		return ""
	}
	return cmp.Or(o.reason, budget.Reason(p.Budget.Why(states)))
}

// recheck decides p with the reads that are left.
func (p Problem) recheck() (*History, outcome) {
	h := newHistory(p.Uses, p.Strength, p.Budget)
	b := &workMeter{budget: p.Budget}
	o := p.decideWithDeletes(h, b)
	o.reason = p.whyUnknown(o, b.states())
	return h, o
}

// peelUpward peels the weakest violated level, then the next, and so on up to the level of p. h and
// o are what a check of p found. It returns the outcome of its last check.
func (c *Census) peelUpward(p Problem, h *History, o outcome) outcome {
	// There is at most one round for each level.
	for range Levels {
		// The user has asked for all anomalies, so the checks of weaker levels have no common allowance.
		d := p.weakestViolated(h, p.simplestAnomaly(h, o).Txns, math.MaxInt64)
		if d.history == h { // no weaker level fails
			break
		}
		q := d.problem // p at the weakest level that is found violated
		held := c.peelWeaker(q)
		bound := Level{Strength: q.Strength, Binding: p.level().Binding}
		if !held && bound != q.level() && bound != p.level() {
			// The same strength with the binding of p is often easier, as hard order makes cycles
			// short.
			held = c.peelWeaker(p.atLevel(bound))
		}
		h, o = p.recheck()
		if o.kind != spec.Violation {
			return o
		} else if !held {
			break
		}
	}
	// len(h.Reads) is the number of transactions, so violations of any size count.
	return c.peel(p, h, o, len(h.Reads))
}

// peelWeaker peels a level below the one asked for, and reports whether that level then holds. It
// leaves long chains of inference to a stronger level, where they are shorter and cost less.
func (c *Census) peelWeaker(q Problem) bool {
	q = q.withShortBudget()
	maxTxns := len(q.Uses.Steps)
	if q.Strength >= Parallel {
		maxTxns = fewSuspects
	}
	h, o := q.recheck()
	return c.peel(q, h, o, maxTxns).kind == spec.Consistent
}

// otherAnomalies lists the anomalies that shortCycles (dependencies.go) cannot find: the flaws of
// h, or else a few of the cycles behind the violation o that rest on an inferred order of writes.
func (p Problem) otherAnomalies(h *History, o outcome) (list []*Anomaly) {
	for i := range h.Flaws {
		list = append(list, p.anomalyOfFlaw(h, &h.Flaws[i]))
	}
	if h.Flaws != nil {
		return list
	}
	// Here MaxCycle serves as the number of violations to look at.
	for _, txns := range o.suspects(MaxCycle) {
		a := p.anomalyOfSuspects(h, txns)
		if slices.ContainsFunc(a.Cycle, func(e *Edge) bool { return e.Because != nil }) {
			a.Culprit, _ = h.culprit(a)
			list = append(list, a)
		}
	}
	return list
}

// withCopiedSteps returns p with its own copy of the table of steps, which removeReads may change.
func (p Problem) withCopiedSteps() Problem {
	p.Uses = new(*p.Uses)
	p.Uses.Steps = slices.Clone(p.Uses.Steps)
	return p
}

// everyCell stands for all cells, where one is expected.
const everyCell = -1

// removeReads removes the reads by x of a cell, or of everyCell. It also removes a scan that missed the cell or
// has a Fault. Each row that a scan returned is a read step of its own, and does not go with the scan. p must come
// from withCopiedSteps.
func (p Problem) removeReads(x, cell int32) {
	p.Uses.Steps[x] = slices.DeleteFunc(slices.Clone(p.Uses.Steps[x]), func(s spec.CellUse) bool {
		if s.Kind == spec.CellScan && (p.Uses.Misses(p.Uses.ScanOf(&s), cell) || p.Uses.ScanOf(&s).Fault != "") {
			return true
		}
		return (s.Cell == cell || cell == everyCell) && !s.Kind.Updates()
	})
}

// peel records violations of up to maxTxns transactions, and removes the read that completes each, until the level
// holds or the budget ends. h and o are what a check of p found. It returns the outcome of its last check, or an
// unknown outcome if a violation is left but a round could remove no read.
func (c *Census) peel(p Problem, h *History, o outcome, maxTxns int) outcome {
	for ; o.kind == spec.Violation; h, o = p.recheck() {
		// The transactions that have lost a read since h was made. A violation with one of them may
		// be gone.
		changed := map[int32]bool{}
		stale := func(txns []int32) bool { return slices.ContainsFunc(txns, func(x int32) bool { return changed[x] }) }
		record := func(a *Anomaly) {
			if x, cell := h.culprit(a); x != Initial && !stale(a.Txns) {
				c.Independent = append(c.Independent, a)
				changed[x] = true
				a.Culprit = x
				// After a long chain, the other reads of x tend to complete chains that are longer
				// still.
				if len(a.Txns) > fewSuspects {
					cell = everyCell
				}
				p.removeReads(x, cell)
			}
		}
		for i := range h.Flaws {
			record(p.anomalyOfFlaw(h, &h.Flaws[i]))
		}
		if h.Flaws == nil {
			suspects := o.suspects(len(h.Reads))
			algo.SortStableFunc(suspects, func(a, b []int32) int { return len(a) - len(b) })
			for _, txns := range suspects {
				p.Budget.Check()
				// A large violation costs most to explain, and often goes away with the small ones.
				if !stale(txns) && (len(changed) == 0 || len(txns) <= MaxCycle) {
					a := p.anomalyOfSuspects(h, txns)
					if len(a.Txns) > maxTxns {
						break
					}
					record(a)
				}
			}
		}
		if len(changed) == 0 {
			return outcome{kind: spec.Unknown}
		}
	}
	return o
}

// culprit returns the read that completes an anomaly, as its transaction and its cell. x is Initial
// if there is no such read.
func (h *History) culprit(a *Anomaly) (x, cell int32) {
	if a.Flaw != nil {
		return a.Flaw.Txn, a.Flaw.Cell
	}
	var r *Access
	// The last read of the cycle is taken. One that only shows the order of writes is avoided, as
	// it may show other cycles too.
	for _, e := range a.Cycle {
		if e.Read != nil && (r == nil || e.Kind != Overwrote) {
			r = e.Read
		}
	}
	if r != nil {
		return r.Txn, r.Cell
	}
	for _, x := range slices.Backward(a.Txns) {
		if n := len(h.Reads[x]); len(h.scansOf(x)) > 0 {
			return x, everyCell
		} else if n > 0 {
			return x, h.Reads[x][n-1].Cell
		}
	}
	return Initial, 0
}
