package txn

import (
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/spec"
)

// Census is what Problem.Anomalies finds.
type Census struct {
	// Independent are anomalies of which each has a read of its own, the gravest first.
	// Complete says that the level holds without these reads.
	Independent []*Anomaly
	Complete    bool
	// Overlapping are anomalies that may share those reads. The level may allow some.
	Overlapping []*Anomaly
}

// Anomalies finds the anomalies of every kind. From the weakest level up, it ignores
// the read that closed each violation until the level holds. As a read may close cycles
// of several kinds, it then lists the short cycles of the whole history.
func (p Problem) Anomalies() (c Census) {
	defer budget.Catch()
	if p.Uses.Numbers {
		q, exact := p, false
		if q.Uses, exact = AsRegisters(p.Uses); q.Uses != nil && p.Strength >= Snapshot {
			c = q.Anomalies()
		}
		c.Complete = c.Complete && exact || c.Independent == nil && p.Decide(false).Kind == spec.Consistent
		return c
	}
	h, first, part := p.search()
	if part.Kind != spec.Violation {
		return Census{Complete: part.Kind == spec.Consistent}
	}
	last := c.peelUpward(p.editable(), h, first)
	if last.kind != spec.Consistent {
		last.line = firstGuess(p.Rules)
	}
	c.Overlapping = append(p.editable().cycles(last.line), p.beyondValues(h, first)...)
	c.Complete = last.kind == spec.Consistent
	return c
}

// peelUpward peels the weakest violated level, and so on, up to that of p. h and o are
// what a check of p found.
func (c *Census) peelUpward(p Problem, h *History, o outcome) outcome {
	for range Levels {
		q, weak, _ := p.weakest(h, p.simplest(h, o).Txns)
		if weak == h {
			break
		}
		c.peel(q.briefly())
		h = newHistory(p.Uses, p.Strength, p.Budget)
		if o = p.attempts(h, &meter{budget: p.Budget}); o.kind != spec.Violation {
			return o
		}
	}
	return c.peel(p)
}

// beyondValues lists what cycles cannot see: the flaws of h, or else a few of the cycles
// behind o that rest on an inferred order of writes.
func (p Problem) beyondValues(h *History, o outcome) (list []*Anomaly) {
	for i := range h.Flaws {
		list = append(list, p.ofFlaw(h, &h.Flaws[i]))
	}
	if h.Flaws != nil {
		return list
	}
	for _, txns := range o.suspects(MaxCycle) {
		if a := p.ofSuspects(h, txns); slices.ContainsFunc(a.Cycle, func(e *Edge) bool { return e.Because != nil }) {
			a.Culprit, _ = h.culprit(a)
			list = append(list, a)
		}
	}
	return list
}

// editable returns p with steps of its own, for ignore.
func (p Problem) editable() Problem {
	p.Uses = new(*p.Uses)
	p.Uses.Steps = slices.Clone(p.Uses.Steps)
	return p
}

// ignore removes the reads of a cell by x.
func (p Problem) ignore(x, cell int32) {
	p.Uses.Steps[x] = slices.DeleteFunc(slices.Clone(p.Uses.Steps[x]), func(s spec.CellUse) bool { return s.Cell == cell && !s.Kind.Updates() })
}

// peel lists violations, and ignores the read that closes each, until the level holds or
// the budget ends. It returns the outcome of its last check.
func (c *Census) peel(p Problem) outcome {
	for b, before := (&meter{budget: p.Budget}), -1; before < len(c.Independent) && !b.spent(); b.bytes = 0 {
		before = len(c.Independent)
		h := newHistory(p.Uses, p.Strength, p.Budget)
		o := p.attempts(h, b)
		if o.kind != spec.Violation {
			return o
		}
		changed := map[int32]bool{} // since h was made
		stale := func(txns []int32) bool { return slices.ContainsFunc(txns, func(x int32) bool { return changed[x] }) }
		count := func(a *Anomaly) {
			if x, cell := h.culprit(a); x != Initial && !stale(a.Txns) {
				c.Independent, changed[x], a.Culprit = append(c.Independent, a), true, x
				p.ignore(x, cell)
			}
		}
		for i := range h.Flaws {
			count(p.ofFlaw(h, &h.Flaws[i]))
		}
		if h.Flaws == nil {
			for _, txns := range o.suspects(len(h.Reads)) {
				if !stale(txns) && !b.spent() {
					count(p.ofSuspects(h, txns))
				}
			}
		}
	}
	return outcome{kind: spec.Unknown}
}

// culprit returns the transaction, or Initial, whose read of a cell completes an anomaly.
func (h *History) culprit(a *Anomaly) (x, cell int32) {
	if a.Flaw != nil {
		return a.Flaw.Txn, a.Flaw.Cell
	}
	var r *Access
	for _, e := range a.Cycle { // one that shows the order of writes may show other cycles too
		if e.Read != nil && (r == nil || e.Kind != Overwrote) {
			r = e.Read
		}
	}
	if r != nil {
		return r.Txn, r.Cell
	}
	for _, x := range slices.Backward(a.Txns) {
		if n := len(h.Reads[x]); n > 0 {
			return x, h.Reads[x][n-1].Cell
		}
	}
	return Initial, 0
}
