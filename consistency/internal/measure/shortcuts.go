package measure

// This file spares a long history most of the searches that its smallest bounds would take. Such a search tries each
// read in every state that the bound allows, although usually only a few reads decide whether the bound holds.
//
//   - To show that a bound holds, a check first tests the latest order that has passed, with each read moved to the
//     freshest state that fits. The first order comes from a search that allows great lags only where it needs them.
//   - To show that a bound fails, it is enough that the writes violate it with some of the reads. The stalest read of
//     that order is the likeliest to do so.
//
// Every verdict still comes from a check, and the full search runs if neither way decides. So the bounds stay exact.

import (
	"slices"

	"pinyon/consistency/internal/strategy"
	"pinyon/engine/spec"
	"pinyon/internal/threshold"
)

const (
	// nearbyReads is how many reads on each side of the stalest one are checked with it, if it passes alone.
	nearbyReads = 256
	// Without the other reads, the orders of the writes may lead to very many states. So such a check gets about as
	// much work as the first order took. workPerState converts that to states.
	workPerState = 1000
)

// findFirstOrder looks for an order without any bound. The shortcuts are used only if it finds one.
func (m *lagMeasurement) findFirstOrder() error {
	v := m.question.View
	if v.N <= threshold.LagShortcuts || v.OnDemand || !slices.ContainsFunc(m.question.Whole, m.needsEstimate) {
		return nil
	}
	o := strategy.PreferringFreshReads(m.o.Options)
	o.MaxStates = 1 // without a bound, any other search would take quadratic time
	verdict, err := m.check(m.question.Subject, noBound, o)
	if err != nil || verdict.Kind != spec.Consistent || !verdict.Split {
		return err
	}
	m.usesShortcuts = true
	m.statesForFewReads = max(int64(v.N+threshold.HeadStart), verdict.Work/workPerState)
	if m.o.MaxStates > 0 {
		m.statesForFewReads = min(m.statesForFewReads, m.o.MaxStates)
	}
	m.learnFromPass(verdict)
	return nil
}

// keepPass sets latestPass to a pass, in which it replaces the order of each key.
func (m *lagMeasurement) keepPass(pass *spec.Verdict, byKey [][]int32) {
	for i := range pass.Parts {
		if part := &pass.Parts[i]; len(part.Witness) > 0 {
			part.Witness = byKey[m.question.View.Key[part.Witness[0]]]
		}
	}
	m.latestPass = pass
}

// tryBound checks a subject at the bound n. If a few of its reads already violate the bound, it returns their verdict.
// reads must include the reads of the subject and no other reads, as ascending positions in the whole history.
func (m *lagMeasurement) tryBound(
	s *boundSearch, n int64, subject *spec.Subject, reads []int32, o strategy.Options,
) (*spec.Verdict, error) {
	if violation, err := m.violationOfFewReads(s, n, reads); violation != nil || err != nil {
		return violation, err
	}
	if m.statesForFewReads > 0 { // nothing speaks against the bound, so it probably holds
		o = strategy.PreferringFreshReads(o)
	}
	return m.check(subject, s.unit.bound(n), o)
}

// violationOfFewReads returns a violation of the bound n by the writes and a few of these reads, or nil.
func (m *lagMeasurement) violationOfFewReads(s *boundSearch, n int64, reads []int32) (*spec.Verdict, error) {
	if m.statesForFewReads == 0 {
		return nil, nil
	}
	v := m.question.View
	// An estimate is the least lag in any order so far. If none is too great, each read would pass alone.
	radii := []int{0, nearbyReads}
	stalest, found := s.unit.stalestAbove(n, reads, m.estimates)
	if !found {
		radii = radii[1:]
		stalest, found = s.unit.stalestAbove(n, reads, m.lagsInOrder)
	}
	if !found {
		return nil, nil
	}
	isUnrelated := func(x int32) bool { return !v.Read[x] || v.Key[x] != v.Key[stalest] }
	ofKey := slices.DeleteFunc(slices.Clone(reads), isUnrelated)
	at := slices.Index(ofKey, stalest)
	for _, radius := range radii {
		ops := withWrites(v, ofKey[max(0, at-radius):min(at+radius+1, len(ofKey))])
		part, o := m.partOfHistory(ops)
		o = strategy.ExpectingViolation(o)
		o.MaxStates = m.statesForFewReads
		verdict, err := m.check(part, s.unit.bound(n), o)
		switch {
		case err != nil:
			return nil, err
		case verdict.Kind == spec.Unknown:
			m.statesForFewReads = 0 // the next such check would have the same writes
			return nil, nil
		case verdict.Kind == spec.Violation:
			if radius == 0 { // no other node had a part in it
				s.confirmed[v.Node[stalest]] = max(s.confirmed[v.Node[stalest]], n+1)
			}
			return verdict, nil
		}
	}
	return nil, nil
}

// raiseLowerBound tries growing bounds for as long as they fail. With the shortcuts, narrow begins near a bound that
// holds. If that stays undecided, it has not tried the small bounds, which are easier to refute.
func (m *lagMeasurement) raiseLowerBound(s *boundSearch) error {
	o := strategy.ExpectingViolation(m.o.Options)
	limit := s.Holds - 1
	if s.Holds < 0 && !s.None { // no bound is known to hold
		limit = s.most
	}
	for n := s.AtLeast; m.usesShortcuts && n < limit && !m.budget.Stopped(); n = max(s.first, growth*s.AtLeast) {
		verdict, err := m.check(m.question.Subject, s.unit.bound(n), o)
		if err != nil || verdict.Kind != spec.Violation {
			return err
		}
		s.AtLeast = n + 1
	}
	return nil
}

// stalestAbove returns the first of ops that has the greatest lag, if that exceeds n. lags is indexed by operation.
func (u unit) stalestAbove(n int64, ops []int32, lags []Age) (stalest int32, found bool) {
	for _, x := range ops {
		if lag := u.of(lags[x]); lag > n {
			n = lag
			stalest = x
			found = true
		}
	}
	return stalest, found
}
