package exhaustive

// This file searches for a commit order of a translated history (model.go). It goes depth first: it
// commits one more transaction, in each way that visibility.go allows, and takes it back if the
// rest then fails. The invariant is that every transaction in the order so far has got its results.
// A place is an index in that order.
//
// Two rules skip orders, and neither changes the verdict:
//
//  1. A transaction that writes nothing and precedes nothing commits last, unless the level makes
//     it read the latest versions. It can still read whatever it could have read earlier, and
//     nobody else is affected by it.
//  2. Below transactional prefix, only the order of each cell's versions matters. So of two
//     neighbors that neither conflict nor are ordered, the lower-numbered one commits first. For
//     example, if T1 only writes x and T2 only writes y, T2 is never directly followed by T1.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/solver/txn"
)

// search is the state of one search.
type search struct {
	*translation
	strength txn.Strength
	work     *workMeter

	last bitset // the transactions that commit last, by the first rule
	// independent has, by transaction, those with which it can swap places under the second rule.
	independent []bitset

	// order is the commit order so far, and committed has the same transactions as a set.
	order     []int32
	committed bitset
	past      [MaxTransactions]bitset // by place: the places that it depends on, transitively
	versions  []versions              // by cell
	starts    []startSet              // by cell: the initial values that fit all reads so far
}

// versions holds the versions of one cell. Version 0 is the initial one, and the transaction at
// place p leaves version p+1 if it writes the cell.
type versions struct {
	// writers has the places of the transactions that wrote the cell.
	writers bitset
	// state is indexed by version.
	state [MaxTransactions + 1]history.Value
}

// latest returns the number of the latest version.
func (v *versions) latest() int { return v.writers.end() }

// findCommitOrder returns a commit order that a level of this strength allows, if there is one.
// Pending transactions that it leaves out never committed.
func (m *translation) findCommitOrder(strength txn.Strength, work *workMeter) (commits []int32, found bool) {
	if strength == txn.Causal {
		// Only here can one transaction have many pasts that are all worth trying, which multiplies
		// the orders. Most violations already show at read atomic, where it has one.
		if _, found := m.findCommitOrder(txn.ReadAtomic, work); !found {
			return nil, false
		}
	}
	s := &search{translation: m, strength: strength, work: work, versions: make([]versions, len(m.cells))}
	s.starts = slices.Repeat([]startSet{anyStart}, len(m.cells))
	for c := range m.cells {
		s.versions[c].state[0] = m.cells[c].initial
	}
	s.prepareRules()
	found = s.extend()
	if !found {
		s.assertRestored()
	}
	return s.order, found
}

// prepareRules finds the transactions to which the two rules apply.
func (s *search) prepareRules() {
	readers := make([]bitset, len(s.cells))
	writers := make([]bitset, len(s.cells))
	var updaters, precedesAny bitset
	for x, t := range s.txns {
		precedesAny |= t.before
		for _, v := range t.variants {
			for _, r := range v.reads {
				readers[r.cell] |= only(x)
			}
			for _, w := range v.writes {
				writers[w.cell] |= only(x)
				updaters |= only(x)
			}
		}
	}
	s.independent = make([]bitset, len(s.txns))
	for x, t := range s.txns {
		if s.strength < txn.Repeatable && !(updaters | precedesAny).has(x) {
			s.last |= only(x)
		}
		if s.strength >= txn.Prefix {
			continue
		}
		s.independent[x] = ^t.before
		for c := range s.cells {
			if writers[c].has(x) {
				s.independent[x] &^= readers[c] | writers[c]
			} else if readers[c].has(x) {
				s.independent[x] &^= writers[c]
			}
		}
	}
}

// extend reports whether the order so far can be completed. If so, it leaves the complete order
// in s.order. Otherwise it leaves the search as it was.
func (s *search) extend() bool {
	var missing bitset // the transactions that must still commit
	for x, t := range s.txns {
		if t.required && !s.committed.has(x) {
			missing |= only(x)
		}
	}
	if s.last.covers(missing) && s.commitAll(missing) {
		return true
	}
	for x := range s.txns {
		if !(s.committed | s.last).has(x) && s.mayComeNext(x, missing) && s.commit(x, s.extend) {
			return true
		}
	}
	return false
}

// commitAll commits the transactions that come last. Their order makes no difference.
func (s *search) commitAll(txns bitset) bool {
	if txns == 0 {
		return true
	}
	x := (txns & -txns).end() - 1 // the lowest member
	return s.commit(x, func() bool { return s.commitAll(txns &^ only(x)) })
}

// mayComeNext reports whether hard order and the second rule let x commit now. missing has the
// completed transactions that are not yet committed.
func (s *search) mayComeNext(x int, missing bitset) bool {
	// x precedes itself only if hard order has a cycle.
	if s.txns[x].before&missing != 0 || s.txns[x].before.has(x) {
		return false
	}
	for _, earlier := range s.order {
		if s.txns[earlier].before.has(x) { // x is pending, and a successor has committed without it
			return false
		}
	}
	if len(s.order) == 0 {
		return true
	}
	previous := int(s.order[len(s.order)-1])
	return previous < x || !s.independent[x].has(previous)
}

// commit tries each way in which x can commit next, and calls rest to complete the order. It
// reports whether that succeeded.
func (s *search) commit(x int, rest func() bool) bool {
	for i := range s.txns[x].variants {
		s.work.count()
		v := &s.txns[x].variants[i]
		for _, choice := range s.choices(x, v) {
			if s.commitWith(x, v, choice, rest) {
				return true
			}
		}
	}
	return false
}

// commitWith commits x as the variant v, and calls rest. If rest reports false, it undoes the commit. choice is
// one way for x to get its results: what it saw (past), the state that it read if v overwrites, and the starts
// that still fit.
func (s *search) commitWith(x int, v *variant, choice choice, rest func() bool) bool {
	place := len(s.order)
	for _, w := range v.writes {
		cell := &s.versions[w.cell]
		base := cell.state[cell.latest()]
		if v.overwrites {
			base = choice.overwritten
		}
		cell.state[place+1] = w.apply(base)
		if cell.state[place+1] == impossibleState {
			return false
		}
	}
	for _, w := range v.writes {
		s.versions[w.cell].writers |= only(place)
	}
	earlierStarts := s.starts
	s.starts = choice.starts
	s.past[place] = choice.past
	s.order = append(s.order, int32(x))
	s.committed |= only(x)
	if rest() {
		return true
	}
	s.committed &^= only(x)
	s.order = s.order[:place]
	s.starts = earlierStarts
	for _, w := range v.writes {
		s.versions[w.cell].writers &^= only(place)
	}
	return false
}
