package revisions

// This file is the second stage of Decide. It derives facts that hold in every run: each rule
// narrows the range of revisions from which an operation can have started. If an operation that
// took effect has no revision left, the history is a violation. Otherwise the narrow ranges leave
// the search few choices.
//
// For example, a put returns revision 8. A get that is called afterward must then start from
// revision 8 or later. If its result reports revision 7, its range is empty, and it is a stale
// read.
//
// The invariant is that no rule removes a revision at which an operation starts in some run. The
// rules run a fixed number of times, not to a fixed point, and mostly cost a sort; the search finds
// what they miss. Each returns the proof of a contradiction, or nil. The rules about single keys
// are in observations.go: collectObservations finds what each key held when, identifyWriters finds
// the writes of the values observed, and applyKeyLifetimes keeps each operation within the revisions
// at which its keys were as it needs them.

import (
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/taxonomy"
)

// deriveFacts applies all rules, and returns the first contradiction. It returns nil if there is
// none, or if the budget ran out.
func (s *storeHistory) deriveFacts() *spec.Proof {
	for _, rule := range []func() *spec.Proof{
		s.applyKeyRevisions,
		s.applyHardOrder,
		s.checkDistinctRevisions, s.collectObservations,
		s.identifyWriters,
		s.checkDistinctRevisions, s.collectObservations, // again, with the writes that have been identified
		s.applyKeyLifetimes,
		s.checkEnoughWrites,
	} {
		if p := rule(); p != nil || s.Budget.Stopped() {
			return p
		}
	}
	return nil
}

// applyKeyRevisions is the rule that an operation which found a key last written at revision m
// started from m or later.
func (s *storeHistory) applyKeyRevisions() *spec.Proof {
	for x := range int32(len(s.ops)) {
		o := &s.ops[x]
		if !o.narrow(func(w *opCase) {
			for _, cond := range w.conditions {
				if cond.field == modified && cond.exact() {
					o.limit(w, cond.lo, infinity, none)
				}
			}
		}) {
			return newProof(taxonomy.Impossible, []int32{x}, "no %s from %d on fits this request and its result",
				s.revisionName, s.start)
		}
	}
	return nil
}

// applyHardOrder is the rule that the revision never decreases: an operation starts from at least
// the revision that its completed predecessors left. Hard order that is not a clock is left to the
// search.
func (s *storeHistory) applyHardOrder() *spec.Proof {
	for _, source := range s.Rules.Hard {
		c, ok := source.Relation.(*order.Clock)
		if !ok {
			continue
		}
		// A clock orders only the operations within one group, such as one client's session.
		for _, byIn := range algo.Partition(len(s.ops), c.GroupOf) {
			// Only completed operations precede others, and only if their interval is not inverted.
			byOut := slices.DeleteFunc(slices.Clone(byIn), func(x int32) bool {
				return s.Rules.View.Info[x] || c.Out[x] < c.In[x]
			})
			order.SortBy(byIn, c.In)
			order.SortBy(byOut, c.Out)
			if p := s.raiseLowerBounds(c, byIn, byOut); p != nil {
				return p
			}
			if p := s.lowerUpperBounds(c, byIn, byOut); p != nil {
				return p
			}
		}
	}
	return nil
}

// raiseLowerBounds applies hard order to the later operation of each pair, in one sweep forward in
// time. byIn has the operations of one group of the clock c, sorted by c.In. byOut has those of
// them that can precede another, sorted by c.Out.
func (s *storeHistory) raiseLowerBounds(c *order.Clock, byIn, byOut []int32) *spec.Proof {
	// floor is the revision that the operations which ended so far have reached, and by reached it.
	floor := s.start
	by := int32(none)
	for _, x := range byIn {
		for ; len(byOut) > 0 && c.Out[byOut[0]] < c.In[x]; byOut = byOut[1:] {
			if _, _, after := s.ops[byOut[0]].bounds(); after > floor {
				floor = after
				by = byOut[0]
			}
		}
		o := &s.ops[x]
		_, hi, _ := o.bounds()
		reads := o.isRead()
		if o.narrow(func(w *opCase) { o.limit(w, floor, infinity, by) }) {
			continue
		}
		if reads {
			return newProof(taxonomy.StaleRead, s.withReasons(x, by),
				"the store had reached %s, but a later operation saw %s", s.revisionText(floor), s.revisionText(hi))
		}
		return newProof(s.revisionName+" goes back", s.withReasons(x, by),
			"the store had reached %s, but a later write started from %s", s.revisionText(floor), s.revisionText(hi))
	}
	return nil
}

// lowerUpperBounds is raiseLowerBounds backward in time: an operation leaves at most the revision
// from which a successor that took effect can start.
func (s *storeHistory) lowerUpperBounds(c *order.Clock, byIn, byOut []int32) *spec.Proof {
	// ceiling is the least upper bound among the successors so far, and by has it.
	ceiling := int64(infinity)
	by := int32(none)
	i := len(byIn) - 1
	for _, x := range slices.Backward(byOut) {
		for ; i >= 0 && c.Out[x] < c.In[byIn[i]]; i-- {
			if _, hi, _ := s.ops[byIn[i]].bounds(); s.ops[byIn[i]].tookEffect && hi < ceiling {
				ceiling = hi
				by = byIn[i]
			}
		}
		if o := &s.ops[x]; !o.narrow(func(w *opCase) { o.limit(w, 0, ceiling-w.adds, by) }) {
			return s.noRevisionProof(x)
		}
	}
	return nil
}

// withReasons returns ops together with the operations from which their ranges of revisions
// directly follow. The list may have repeats and the constant none.
func (s *storeHistory) withReasons(ops ...int32) []int32 {
	for _, x := range ops {
		if x != none {
			ops = append(ops, s.ops[x].loBy, s.ops[x].hiBy)
		}
	}
	return ops
}

// noRevisionProof is the proof that the range of revisions of x has become empty.
func (s *storeHistory) noRevisionProof(x int32) *spec.Proof {
	return newProof(taxonomy.Impossible, s.withReasons(x),
		"these results leave no %s at which one of the operations can have run", s.revisionName)
}

// checkDistinctRevisions is the rule that only one write leads away from each revision.
func (s *storeHistory) checkDistinctRevisions() *spec.Proof {
	writeFrom := map[int64]int32{}
	for x := range int32(len(s.ops)) {
		if w := s.ops[x].knownCase(); w != nil && w.adds > 0 {
			if y, taken := writeFrom[w.lo]; taken {
				return newProof(taxonomy.LostUpdate, s.withReasons(x, y),
					"two writes started from %s, but one of them must come second", s.revisionText(w.lo))
			}
			writeFrom[w.lo] = x
		}
	}
	return nil
}

// checkEnoughWrites is the rule that every revision was made by a write. If a completed operation
// started from revision r or later, the writes that can start below r must be able to add up to r.
func (s *storeHistory) checkEnoughWrites() *spec.Proof {
	lo, ops := s.byRevision()
	// reachable is the revision if every operation before uncounted added as much as it can.
	reachable := s.start
	uncounted := ops
	previous := int32(none)
	for _, x := range ops {
		if s.Rules.View.Info[x] {
			continue
		}
		for ; lo[uncounted[0]] < lo[x]; uncounted = uncounted[1:] {
			most := int64(0)
			for _, w := range s.ops[uncounted[0]].cases {
				most = max(most, w.adds)
			}
			reachable += most
		}
		if reachable < lo[x] {
			return newProof(s.revisionName+" skipped", s.withReasons(x, previous),
				"the store reached %s, but all writes that can have run by then, pending ones included, reach only %d",
				s.revisionText(lo[x]), reachable)
		}
		previous = x
	}
	return nil
}

// byRevision returns, by operation, the least revision from which it can start. It also returns the
// operations, sorted by that revision and then by the time of their calls.
func (s *storeHistory) byRevision() (lo []int64, ops []int32) {
	lo = make([]int64, len(s.ops))
	ops = slices.Clone(s.Rules.View.Positions())
	for x := range s.ops {
		lo[x], _, _ = s.ops[x].bounds()
	}
	order.SortBy(ops, s.Rules.View.Call)
	order.SortBy(ops, lo)
	return lo, ops
}
