package txn

// This file makes short attempts at stronger levels, called trials, before the search at the level
// that was asked for. A pass at a stronger level is a pass at this one. It is often far easier to
// find, since a stronger level leaves fewer choices, and stores often keep more than they are
// checked for. For example, a history that is checked for serializability is usually strictly
// serializable too, and with real time, inference orders nearly all writes.
//
// Where a store does not quite keep real time, a part of it may do: commits alone in real-time
// order, with some slack. A store at read committed keeps no stronger level, but each of its
// statements reads the latest commits. So the trial for MonotonicView gives each read only sources
// that are not yet overwritten.
//
// The invariant is that a violation in a trial counts only if it is shown at the level asked for.
// Each trial has a limit that is linear in the number of transactions.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/txn/internal/size"
	"pinyon/engine/spec"
	"pinyon/internal/invariant"
)

// trial is a short attempt at a level that implies the one to be checked.
type trial struct {
	strength Strength
	rules    *order.Rules
	// work is the limit on its work, for each transaction.
	work int64
}

// The limits on the work of a trial, for each transaction: trialWork at a stronger level, guessWork
// with commits in real-time order, and glanceWork for a brief look at the level itself.
const trialWork, guessWork, glanceWork = 2000, 400, 20

// freshWork limits the trial for MonotonicView. It is high, because the search has little hope if
// that trial fails.
const freshWork = 20_000

// noInferenceWork limits a trial without inference. Scans read many rows that few writes contend
// for, and it costs less to repair these few than to infer an order for all.
const noInferenceWork = 100

// decideWithTrials decides h, the History of p: by a trial, or else by a search that starts from
// the order where the last trial ended.
func (p Problem) decideWithTrials(h *History, b *workMeter) outcome {
	if h.Flaws != nil {
		return outcome{kind: spec.Violation}
	}
	hasHints := slices.ContainsFunc(p.Rules.Hard, func(s order.Source) bool { return s.Hint })
	var lastOrder []int32
	for _, t := range p.trials(h) {
		strong := h
		if q := p; t.strength != h.Strength {
			q.Strength = t.strength
			// This is the History at the other strength, which shares the analysis of h if it can.
			strong = q.historyFrom(h)
		}
		if strong.Flaws != nil {
			continue
		}
		// Fresh sources are those that hard order does not show to be overwritten. Only a trial with
		// rules of its own may be limited to them, because the switch below ignores its violation.
		b.freshSourcesOnly = t.strength == MonotonicView && t.rules != p.Rules
		o := t.run(strong, hasHints, b)
		lastOrder = o.commitOrder
		switch {
		case o.kind == spec.Consistent, o.kind == spec.Violation && t.rules == p.Rules && strong == h:
			return o
		case o.kind == spec.Violation && (h.scans != nil || p.Strength == Parallel) && p.carriesOver(h, &o):
			return o
		case b.spent():
			return outcome{kind: spec.Unknown}
		}
	}
	invariant.Assert(!b.freshSourcesOnly, "the attempt whose violation counts gives each read all its sources")
	return h.decide(p.Rules, lastOrder, b)
}

// run makes the attempt at h, the History for the trial's strength. It passes nil to decide, which then guesses its
// own starting order.
//
// With scans, or with hints from the store, it first tries without inference (infer.go). Hints leave little to repair
// but the places of a few pending transactions, whereas inference goes through the whole history several times.
func (t trial) run(h *History, hasHints bool, b *workMeter) (o outcome) {
	n := int64(t.rules.View.N)
	defer func() {
		b.limit = 0
		b.bytes = 0
		b.skipInference = false
		b.freshSourcesOnly = false
	}()
	if (h.scans != nil || hasHints) && n > int64(size.FewTransactions) && h.Strength >= Prefix {
		b.limit = b.work + noInferenceWork*n
		b.skipInference = true
		o = h.decide(t.rules, nil, b)
		if o.kind != spec.Unknown {
			return o
		}
	}
	b.limit = b.work + t.work*n
	b.bytes = 0
	b.skipInference = false
	return h.decide(t.rules, nil, b)
}

// carriesOver reports whether o, a violation of a stronger level, has a few suspects that violate p
// too: by themselves, or together with their readers and sources. It leaves o only such suspects.
func (p Problem) carriesOver(h *History, o *outcome) bool {
	if h.maybeSeen != nil && slices.ContainsFunc(p.Rules.Hard, bindsPending) {
		// Hard order binds a pending transaction only if it committed, and that is not known (see
		// History.decide).
		return false
	}
	b := &workMeter{limit: shrinkWork, budget: p.Budget}
	var found [][]int32
	for _, txns := range o.suspects(maxCompared) {
		if len(txns) > MaxCycle || b.spent() {
			continue
		}
		if p.violatedBy(h, txns, b) {
			found = append(found, txns)
		} else if more := h.withReadersAndSources(txns); p.violatedBy(h, more, b) {
			found = append(found, more)
		}
	}
	o.suspects = func(most int) [][]int32 { return slices.Clone(found[:min(most, len(found))]) }
	return len(found) > 0
}

// trials lists the trials that are worth making before the search, in order. The list is empty if
// the level is cheap to decide. Which trials are made affects only the speed. Package size has the
// numbers of transactions and of clients from which a history counts as large. The orders that a
// trial adds cover all transactions: no filter (nil), across keys (false), and with no shift in time
// (the empty Span).
func (p Problem) trials(h *History) (list []trial) {
	if p.Strength == Parallel {
		return p.parallelTrials(h)
	}
	v := p.Rules.View
	binding := p.level().Binding
	// try adds a trial of a level from Prefix on, if that is stronger than the level of p.
	try := func(strength Strength, b Binding) {
		if strength < max(p.Strength, Prefix) || b < binding || strength == p.Strength && b == binding {
			return
		}
		var more []order.Source
		if b >= Sessions {
			more = append(more, order.Session(v, nil, false))
		}
		if b == RealTime {
			more = append(more, order.RealTime(v, order.Span{})...)
		}
		list = append(list, trial{strength: strength, rules: p.rulesWith(more...), work: trialWork})
	}
	// long says that the history is worth trials with real time, which the level itself lacks.
	long := v.N > size.FewTransactions && binding < RealTime && !hasNoTimes(v)
	// tryCommits adds a trial in which commits follow real time, with some slack (see commitsInTime).
	tryCommits := func(slack float64) {
		if long && (slack > 0 || p.Strength < Serializable) {
			list = append(list, trial{
				strength: max(p.Strength, Prefix),
				rules:    p.rulesWith(p.commitsInTime(slack)),
				work:     guessWork,
			})
		}
	}
	// Some read has a choice of sources.
	hasChoices := h.ambiguous != nil || h.scans != nil && (p.Strength > ReadCommitted || h.hasInitialRows())
	switch {
	case h.scans != nil && v.N <= size.FewTransactions/10: // the search costs less than a trial
		hasChoices = false
	case h.scans != nil && hasChoices:
		for _, s := range []Strength{max(p.Strength, Snapshot), Serializable, Prefix} {
			if !slices.ContainsFunc(list, func(t trial) bool { return t.strength == s }) {
				try(s, RealTime)
			}
		}
		if v.N > size.FewTransactions && binding == RealTime { // the level itself, for a try without inference
			list = append(list, trial{strength: p.Strength, rules: p.Rules, work: glanceWork})
		}
		tryCommits(0)
		tryCommits(2)
		tryCommits(16)
	case hasChoices:
		try(Serializable, RealTime)
		try(Snapshot, RealTime)
		try(Prefix, RealTime)
		tryCommits(0)
	case long && p.Strength == Causal && len(v.ProcessName) > size.ManySessions:
		try(Prefix, RealTime)
		tryCommits(0)
	case long && p.Strength >= Prefix && slices.ContainsFunc(h.Cells, func(c Cell) bool { return !c.Grows }):
		try(p.Strength, RealTime)
		// A look at the level itself, so that a plain violation need not wait for the other trials.
		list = append(list, trial{strength: p.Strength, rules: p.Rules, work: glanceWork})
		tryCommits(0)
		tryCommits(2)
		tryCommits(16)
	}
	if hasChoices && p.Strength == MonotonicView && v.N > size.FewTransactions {
		list = append(list, trial{
			strength: p.Strength,
			rules:    p.rulesWith(order.Session(v, nil, false), p.commitsInTime(0)),
			work:     freshWork,
		})
	}
	if h.hasUnorderedList() { // repeated elements hide the versions, so only a serial replay will do
		try(Serializable, binding)
	}
	if hasChoices || hasNoTimes(v) {
		try(p.Strength, Sessions)
	}
	return list
}

// parallelTrials is trials for Parallel. After a short try of the level itself, it turns to
// Snapshot: most stores that keep Parallel keep that too, and inference helps there.
func (p Problem) parallelTrials(h *History) []trial {
	if p.Rules.View.N <= size.FewTransactions && !h.hasUnorderedList() {
		return nil
	}
	own := trial{strength: Parallel, rules: p.Rules, work: guessWork}
	if hasNoTimes(p.Rules.View) {
		own.work = glanceWork
	}
	p.Strength = Snapshot
	return slices.Concat([]trial{own}, p.trials(h), []trial{{strength: Snapshot, rules: p.Rules, work: trialWork}})
}

// rulesWith returns the rules of p with more hard order.
func (p Problem) rulesWith(more ...order.Source) *order.Rules {
	return &order.Rules{View: p.Rules.View, Hard: slices.Concat(p.Rules.Hard, more), Soft: p.Rules.Soft}
}

// commitsInTime returns real time as a hint, which orders commits only. A store whose snapshots lag
// still commits between call and return. Each call counts as earlier by slack times the mean
// duration of a transaction.
func (p Problem) commitsInTime(slack float64) order.Source {
	if hasNoTimes(p.Rules.View) {
		return commitsInFileOrder(p.Rules.View)
	}
	// The first source is the clock for all pairs of transactions.
	s := order.RealTime(p.Rules.View, order.Span{})[0]
	c := s.Relation.(*order.Clock)
	total := 0.0
	completed := 0.0
	for x, out := range c.Out {
		if out != order.OutNever {
			total = total + float64(out) - float64(c.In[x])
			completed++
		}
	}
	early := int64(min(max(slack*total/max(completed, 1), 0), 1<<60))
	for x, in := range c.In {
		// This subtracts early, without overflow.
		c.In[x] = max(in, order.InNever+early) - early
	}
	s.Hint = true
	return s
}

// commitsInFileOrder stands in for commitsInTime in a history without times. Records are mostly
// written as things happen. So a transaction is taken to run between the indexes of the one before
// it and the one after it in its session.
func commitsInFileOrder(v *history.View) order.Source {
	c := &order.Clock{In: make([]int64, v.N), Out: slices.Repeat([]int64{order.OutNever}, v.N)}
	last := slices.Repeat([]int64{-1}, len(v.ProcessName))
	for x, process := range v.Process {
		c.In[x] = last[process]
		if c.In[x] >= 0 && !v.Info[c.In[x]] {
			c.Out[c.In[x]] = int64(x)
		}
		last[process] = int64(x)
	}
	return order.Source{Name: order.RealTimeName, Relation: c, Hint: true}
}
