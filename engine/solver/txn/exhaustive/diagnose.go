package exhaustive

// This file explains a violation that Decide found, for package consistency/anomaly. "No order
// works" tells a reader little. So Diagnose runs the search again with less and less to satisfy:
// first at weaker strengths, and then without the results of one transaction, the reads of one key,
// or a whole transaction at a time. Whatever can be left out while the violation remains is not
// part of the cause.
//
// For example, if the violation remains when only the result of T3 is checked, and only its reads
// of x and y, then T3 is the reader, x and y are the keys, and the writers of x and y are the
// others. That takes one search for each strength and key, and up to two for each transaction.

import (
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// Diagnosis says which part of a level a violation breaks, and which reads break it.
type Diagnosis struct {
	// Strength is the weakest strength that the history violates, among those that the checked
	// level includes. NeedsOrder says that it does so only with hard order.
	Strength   txn.Strength
	NeedsOrder bool
	// IsWeakest is false if the budget ran out before the weaker strengths were ruled out.
	IsWeakest bool
	// Readers are the transactions whose reads of Keys are a violation, even if no other result
	// is checked. A Key identifies a cell, by its object and its key within that object.
	Readers []int32
	Keys    []Key
	// OneReadEach says that none of the Readers has two reads of Keys.
	OneReadEach bool
	// FitsNoState says that one of the Readers has a result that no state at all would give.
	FitsNoState bool
	// Others are the remaining transactions that matter: those that write Keys, and those without
	// which the violation would vanish, as they link two others.
	Others []int32
	// Writers are those of Readers and Others that write Keys.
	Writers []int32
}

// diagnosisStates bounds the work of Diagnose, in the states of a budget, to about a second.
const diagnosisStates = 200_000

// Diagnose explains a problem for which Decide found a violation. If the budget runs out, the
// result is still true, but it may name more than is needed.
func (p Problem) Diagnose() Diagnosis {
	p.Budget.States = diagnosisStates
	work := &workMeter{budget: p.Budget}
	ranOut := false
	violates := func(q Problem, ignored relaxation) (yes bool) {
		ranOut = ranOut || q.Budget.Run(func() { yes = q.decide(ignored, work).Kind == spec.Violation }) != ""
		return yes
	}
	for _, weaker := range p.weakerProblems() {
		if violates(weaker, relaxation{}) {
			p = weaker
			break
		}
	}
	d := Diagnosis{Strength: p.Strength, NeedsOrder: len(p.Hard) > 0, IsWeakest: !ranOut, OneReadEach: true}

	// The cells that each transaction reads and writes are the same at all levels but read
	// uncommitted.
	plain := p
	plain.Strength = txn.ReadCommitted
	plain.Budget = budget.Budget{}
	m := plain.translate(relaxation{}, &workMeter{})

	// ignored grows by whatever can be left out: the results of transactions, the reads of keys, and whole txns.
	var ignored relaxation
	ignoreIfNeedless := func(more relaxation) bool {
		needless := violates(p, more)
		if needless {
			ignored = more
		}
		return needless
	}
	for x := len(m.txns) - 1; x >= 0; x-- { // the last first, so that the earliest violation remains
		more := ignored
		more.results |= only(x)
		if m.txns[x].hasResults() && !ignoreIfNeedless(more) {
			d.Readers = slices.Insert(d.Readers, 0, int32(x))
		}
	}
	for _, c := range slices.Backward(m.cells) {
		more := ignored
		more.keys = append(slices.Clone(ignored.keys), c.Key)
		if !ignoreIfNeedless(more) {
			d.Keys = slices.Insert(d.Keys, 0, c.Key)
		}
	}
	for x := range m.txns {
		more := ignored
		more.txns |= only(x)
		// Without a writer of one of the keys, a read could fail merely for lack of its value.
		writes := m.writesAny(x, d.Keys)
		if writes {
			d.Writers = append(d.Writers, int32(x))
		}
		if slices.Contains(d.Readers, int32(x)) {
			d.OneReadEach = d.OneReadEach && m.countReads(x, d.Keys) <= 1
			d.FitsNoState = d.FitsNoState || m.txns[x].variants[0].impossible
		} else if writes || !ignoreIfNeedless(more) {
			d.Others = append(d.Others, int32(x))
		}
	}
	return d
}

// weakerProblems lists p at each strength that its level implies, the weakest first. Each strength
// comes first without hard order, and then with it.
func (p Problem) weakerProblems() []Problem {
	var list []Problem
	level := txn.Level{Strength: p.Strength}
	for strength := txn.ReadUncommitted; strength <= p.Strength; strength++ {
		// Read atomic has the more familiar name for what monotonic atomic view forbids.
		skipped := strength == txn.MonotonicView && p.Strength > strength
		if skipped || !level.Implies(txn.Level{Strength: strength}) {
			continue
		}
		for _, hard := range [][]order.Source{nil, p.Hard} {
			weaker := p
			weaker.Strength = strength
			weaker.Hard = hard
			list = append(list, weaker)
			if len(p.Hard) == 0 {
				break
			}
		}
	}
	return list
}

// writesAny reports whether some variant of transaction x writes one of the keys.
func (m *translation) writesAny(x int, keys []Key) bool {
	isOfKeys := func(w write) bool { return slices.Contains(keys, m.cells[w.cell].Key) }
	writesKeys := func(v variant) bool { return slices.ContainsFunc(v.writes, isOfKeys) }
	return slices.ContainsFunc(m.txns[x].variants, writesKeys)
}

// hasResults reports whether the transaction completed with a result that can be wrong.
func (t *transaction) hasResults() bool {
	return t.required && slices.ContainsFunc(t.variants, func(v variant) bool {
		return v.impossible || len(v.reads) > 0
	})
}

// countReads counts the reads of these keys by a completed transaction, whose variants all read
// alike.
func (m *translation) countReads(x int, keys []Key) int {
	isOfKeys := func(r read) bool { return slices.Contains(keys, m.cells[r.cell].Key) }
	return algo.Count(m.txns[x].variants[0].reads, isOfKeys)
}
