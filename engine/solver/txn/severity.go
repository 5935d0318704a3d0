package txn

// This file looks for a more severe anomaly than the one that a check happened to find first. One
// anomaly is more severe than another if it violates a weaker level. For example, a check of
// serializability may stop at a write skew, although the history also has a lost update, which even
// snapshot isolation forbids.
//
// So the most severe anomaly is found by short checks of the weaker levels, and that needs no
// knowledge of its kind. Package consistency/anomaly asks for it after the verdict. Together these
// checks get an allowance of states, so that the user does not wait much longer for the name of a
// violation than for the verdict. In a long history that leaves only the checks that need no search,
// and a direct look for a lost update.
//
// The file also has the helpers that restate a Problem at another level.

import (
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/spec"
)

// A check of a weaker level may take weakerStates states, plus weakerStatesEach for each
// transaction.
const weakerStates, weakerStatesEach = 20_000, 4

// All checks of one search for a more severe anomaly may take severityStates states, plus
// severityStatesEach for each transaction.
const severityStates, severityStatesEach = 400_000, 2

// A check counts only the states of its search, and not those of building its graph and of comparing
// accesses. So for each transaction it is also charged oneGraphStates if a single graph decides the
// level, and otherwise inferenceStates.
const oneGraphStates, inferenceStates = 2, 10

// fewSuspects bounds the transactions among which a cycle is sought at every level. A violation
// that takes more counts as a long chain.
const fewSuspects = 16

// SeekMostSevere returns an anomaly that violates the weakest level, or nil if that is the level of p
// or the budget ends. It prefers an anomaly among suspects, the transactions of the violation
// already found. h is the result of New for p. It also reports whether it stopped early: whether some weaker level
// was left unchecked for lack of budget, so that the history may have a more severe anomaly.
func (p Problem) SeekMostSevere(h *History, suspects []int32) (a *Anomaly, stoppedEarly bool) {
	stoppedEarly = true // in case the budget ends
	defer budget.Catch()
	d := p.weakestViolated(h, suspects, severityStates+severityStatesEach*int64(len(p.Uses.Steps)))
	if snapshot := *LevelNamed("snapshot-isolation"); slices.Contains(d.unchecked, snapshot) {
		q := p.atLevel(snapshot)
		if a := q.lostUpdate(q.historyFrom(h)); a != nil {
			isWeaker := func(l Level) bool { return l != snapshot && snapshot.Implies(l) }
			return a, slices.ContainsFunc(d.unchecked, isWeaker)
		}
	}
	if d.history != h {
		if a = d.problem.anomalyAmong(d.history, suspects); a == nil {
			a = d.problem.simplestAnomaly(d.history, d.outcome)
		}
	}
	return a, len(d.unchecked) > 0
}

// descent is the result of the search for the weakest level that is violated.
type descent struct {
	// problem and history are those of a violated level, below which no violation was found.
	problem Problem
	history *History
	// outcome is that of the check of this level, if there was one.
	outcome outcome
	// unchecked are the weaker levels for which the budget did not suffice.
	unchecked []Level
}

// weakestViolated looks for the weakest violated level by short checks, which together take about
// allowance states. If that is the level of p, the resulting History is h itself. It starts from the
// weakest level that the suspects violate by themselves.
func (p Problem) weakestViolated(h *History, suspects []int32, allowance int64) descent {
	d := descent{problem: p, history: h}
	for _, l := range slices.Backward(p.level().weakerLevels()) {
		if l.Strength >= ReadAtomic && l.Strength != Repeatable &&
			p.atLevel(l).anomalyAmong(p.atLevel(l).historyFrom(h), suspects) != nil {
			d.problem = p.atLevel(l)
			d.history = p.atLevel(l).historyFrom(h)
			break
		}
	}
	// The levels that have passed. Whatever they imply needs no check.
	var held []Level
	holds := func(l Level) bool { return slices.ContainsFunc(held, func(k Level) bool { return k.Implies(l) }) }
	most := Serializable // the greatest strength that is worth a check
	outOfStates := false // why most was lowered
	for _, l := range Levels {
		violated := d.problem.level()
		// mayExplain leaves out Parallel, whose anomalies are better explained at Snapshot.
		below := violated.Implies(l) && l.mayExplain(violated)
		// If Serializable is violated, Snapshot is checked even with more hard order than that level has.
		// That leaves fewer choices, and a pass settles all weaker levels.
		shortcut := l.Strength == Snapshot && violated.Strength == Serializable
		if l.Implies(violated) || l.Strength == Repeatable || !below && !shortcut || holds(l) ||
			l.Strength > most && !outOfStates {
			continue
		}
		charge := h.chargeAt(l.Strength)
		// Serializability with less hard order only refines a name, so it must leave enough for Snapshot.
		if l.Strength > most || charge > allowance || l.Strength == Serializable && 2*charge > allowance {
			d.unchecked = append(d.unchecked, l)
			continue
		}
		p.Budget.Check() // a check allocates its graph before it first looks at the budget
		brief := p.atLevel(l).withShortBudget()
		analyzed := brief.historyFrom(h)
		meter := &workMeter{budget: brief.Budget}
		found := brief.decideWithDeletes(analyzed, meter)
		allowance -= charge + meter.states()
		switch {
		case found.kind == spec.Consistent:
			held = append(held, l)
		case found.kind == spec.Unknown:
			// The strengths above Causal need a search too, and would do no better.
			most = Causal
			if outOfStates = found.reason == ""; outOfStates {
				d.unchecked = append(d.unchecked, l)
			}
		case below:
			d.problem = p.atLevel(l)
			d.history = analyzed
			d.outcome = found
		}
	}
	violated := d.problem.level()
	d.unchecked = slices.DeleteFunc(d.unchecked, func(l Level) bool { return holds(l) || !violated.Implies(l) })
	return d
}

// chargeAt returns the states that a check of the steps of h at a strength costs beyond those that it
// counts.
func (h *History) chargeAt(s Strength) int64 {
	each := int64(oneGraphStates)
	hasChoices := h.ambiguous != nil || h.scans != nil
	hasRegisters := slices.ContainsFunc(h.Cells, func(c Cell) bool { return !c.Grows })
	// A flaw ends a check before it begins.
	if h.Flaws == nil && (hasChoices && s > ReadCommitted || hasRegisters && s >= Causal) {
		each = inferenceStates
	}
	return each * int64(len(h.Reads))
}

// lostUpdate returns the anomaly of two transactions that read the same version of a register and both
// write the register, or nil. p is at Snapshot, and h is its History. It takes one pass over the reads.
func (p Problem) lostUpdate(h *History) *Anomaly {
	// At the index of a source plus 1, the last read from it whose transaction also writes the cell.
	updating := make([]*Access, len(h.Reads)+1)
	for i := range h.Cells {
		p.Budget.Check()
		c := &h.Cells[i]
		for _, r := range c.Reads {
			if c.Grows || r.source == severalSources || c.WriteBy(r.Txn) == nil {
				continue
			}
			if rival := updating[r.source+1]; rival != nil && rival.Cell == r.Cell {
				return p.anomalyAmong(h, sortedTxns([]int32{r.source, rival.Txn, r.Txn}))
			}
			updating[r.source+1] = r
		}
	}
	return nil
}

// historyFrom returns the History of p, given h, that of the same steps at another level. It shares
// the analysis of h where it can.
func (p Problem) historyFrom(h *History) *History {
	// These strengths differ in which reads of a transaction must agree, so the analysis differs.
	if min(p.Strength, h.Strength) < ReadAtomic ||
		h.scans != nil && (p.Strength == Repeatable) != (h.Strength == Repeatable) {
		return newHistory(p.Uses, p.Strength, p.Budget)
	}
	weak := *h
	weak.Strength = p.Strength
	return &weak
}

// anomalyAmong returns the first flaw of h, or else a cycle among the first few of txns, or nil.
func (p Problem) anomalyAmong(h *History, txns []int32) *Anomaly {
	if h.Flaws != nil {
		return p.anomalyOfFlaw(h, &h.Flaws[0])
	}
	if cycle := h.Cycle(txns[:min(len(txns), fewSuspects)], h.Order(p.Rules.View, p.Rules.Hard)); cycle != nil {
		return h.anomalyOfCycle(cycle)
	}
	return nil
}

// level returns the strength and the binding of p.
func (p Problem) level() Level {
	l := Level{Strength: p.Strength}
	for _, s := range p.Rules.Hard {
		switch s.Name {
		case order.SessionName:
			l.Binding = max(l.Binding, Sessions)
		case order.RealTimeName:
			l.Binding = RealTime
		}
	}
	return l
}

// atLevel returns p at another level: with its strength, and with the hard order of its binding.
// Hints hold at every level.
func (p Problem) atLevel(l Level) Problem {
	rules := *p.Rules
	own := p.level().Binding
	most := [...]Need{Unbound: ByValues, Sessions: ByProcess, RealTime: ByRealTime}[l.Binding]
	rules.Hard = slices.DeleteFunc(slices.Clone(rules.Hard), func(s order.Source) bool {
		return !s.Hint && needOf(s) > most
	})
	// The orders added cover all transactions: no filter (nil), across keys (false), and with no shift in time
	// (the empty Span).
	if own < Sessions && l.Binding >= Sessions {
		rules.Hard = append(rules.Hard, order.Session(rules.View, nil, false))
	}
	if own < RealTime && l.Binding == RealTime {
		rules.Hard = append(rules.Hard, order.RealTime(rules.View, order.Span{})...)
	}
	p.Strength = l.Strength
	p.Rules = &rules
	return p
}

// withShortBudget returns p with the budget of a short check.
func (p Problem) withShortBudget() Problem {
	p.Budget = p.Budget.Share(weakerStates + weakerStatesEach*int64(len(p.Uses.Steps)))
	return p
}
