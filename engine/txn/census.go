package txn

import (
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/spec"
)

// Anomalies lists violations that do not depend on each other. After each, it
// ignores the reads of the transaction that closed it, and goes on until the level
// holds. complete is false if the budget ended first.
func (p Problem) Anomalies() (list []*Anomaly, complete bool) {
	defer budget.Catch()
	if p.Uses.Numbers {
		q, exact := p, false
		if q.Uses, exact = AsRegisters(p.Uses); q.Uses != nil && p.Strength >= Snapshot {
			list, complete = q.Anomalies()
		}
		return list, complete && exact || list == nil && p.Decide(false).Kind == spec.Consistent
	}
	uses := *p.Uses
	uses.Steps = slices.Clone(uses.Steps)
	p.Uses = &uses
	for b, before := (&meter{budget: p.Budget}), -1; before < len(list) && !b.spent(); b.bytes = 0 {
		before = len(list)
		h := newHistory(p.Uses, p.Strength, p.Budget)
		if h == nil {
			break
		}
		o := p.attempts(h, b)
		if o.kind != spec.Violation {
			return list, o.kind == spec.Consistent
		}
		ignored := map[int32]bool{}
		stale := func(txns []int32) bool { return slices.ContainsFunc(txns, func(x int32) bool { return ignored[x] }) }
		count := func(a *Anomaly) {
			if x := h.culprit(a); x != Initial && !stale(a.Txns) {
				list, ignored[x] = append(list, a), true
				uses.Steps[x] = slices.DeleteFunc(slices.Clone(uses.Steps[x]), func(s spec.CellUse) bool { return !s.Kind.Updates() })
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
	return list, false
}

// culprit returns the transaction whose reads complete an anomaly, or Initial.
func (h *History) culprit(a *Anomaly) int32 {
	if a.Flaw != nil {
		return a.Flaw.Txn
	}
	if n := len(a.Cycle); n > 0 && a.Cycle[n-1].Read != nil {
		return a.Cycle[n-1].Read.Txn
	}
	for _, x := range slices.Backward(a.Txns) {
		if len(h.Reads[x]) > 0 {
			return x
		}
	}
	return Initial
}
