package measure

// This file finds the smallest bounds at which the level max-staleness holds, by checking it at several bounds. The
// order of each pass gives estimates for the reads that package lag cannot measure (estimates.go).
//
// An estimate may be too high, since that order may not be the store's. So the greatest estimate of each node is
// confirmed: the writes, with the reads of that node alone, must violate the next smaller bound. The node then lagged
// that much in every order, whatever the other nodes did. If they pass instead, their order lowers the estimates.

import (
	"math"
	"slices"
	"time"

	"pinyon/consistency/internal/levels"
	"pinyon/consistency/internal/strategy"
	"pinyon/consistency/internal/subset"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// unit is one of the two measures of a lag.
type unit int

const (
	inTime unit = iota
	inVersions
)

// bound returns the bound that limits only this measure, to n.
func (u unit) bound(n int64) history.Lag {
	if u == inTime {
		return history.Lag{Time: time.Duration(n), Versions: -1}
	}
	return history.Lag{Time: -1, Versions: n}
}

func (u unit) of(a Age) int64 {
	if u == inTime {
		return a.Time
	}
	return int64(a.Versions)
}

// limit returns a with at most n in this measure.
func (u unit) limit(a Age, n int64) Age {
	switch {
	case u == inTime:
		a.Time = min(a.Time, n)
	case n == 0:
		return Age{Sight: a.Sight}
	default:
		a.Versions = min(a.Versions, int32(n))
	}
	return a
}

// boundSearch is the search for the smallest bound in one unit.
type boundSearch struct {
	*Smallest
	unit unit
	// first is the least positive bound worth trying blindly. most allows any lag, so if it fails, all bounds do.
	first, most int64
	// guesses are bounds that may well be the smallest, the likeliest first.
	guesses []int64
	// confirmed has, by node, a lag that some read of the node certainly had.
	confirmed []int64
}

// findSmallestBounds sets Lags.Versions and Lags.Time, and adds the estimates to the table.
func (m *lagMeasurement) findSmallestBounds() error {
	v := m.question.View
	// No order holds if hints contradict each other. And the lag of an order allows for the clock error between
	// any two operations, whereas the level may treat the clocks within one node as exact.
	if m.highUnknown || len(m.question.Rules.Findings) > 0 || v.ClockError.ByNode != nil {
		m.high = noBound
	}
	if m.NoTimes == "" {
		m.Time = &Smallest{AtLeast: int64(m.low.Time), Holds: int64(m.high.Time)}
		first, last := firstAndLastTime(v, v.Invoke, v.Return) // no lag is longer than the whole history
		m.addSearch(inTime, m.Time, last-first)
	}
	if !v.OnDemand {
		m.Versions = &Smallest{AtLeast: m.low.Versions, Holds: m.high.Versions}
		m.addSearch(inVersions, m.Versions, min(int64(v.N), math.MaxInt32))
	}

	if err := m.findFirstOrder(); err != nil {
		return err
	}
	for _, step := range []func(*boundSearch) error{m.narrow, m.raiseLowerBound, m.confirmNodes} {
		for _, s := range m.searches {
			if err := step(s); err != nil {
				return err
			}
		}
	}
	if err := m.dropFalseHints(); err != nil {
		return err
	}
	m.addEstimates()
	return nil
}

// dropFalseHints measures again, by their values alone, the keys that violate every bound only because of their hints.
// A read's value may contradict its hint there, and the lag by that hint would be false.
func (m *lagMeasurement) dropFalseHints() error {
	at := slices.IndexFunc(m.searches, func(s *boundSearch) bool { return s.None })
	if at < 0 || m.Oracles == nil || m.joinsKeys() {
		return nil
	}
	anyLag := m.searches[at].unit.bound(m.searches[at].most)
	o := m.o.Options
	withHints, err := m.verdictsOfKeys(anyLag, o)
	if err != nil {
		return err
	}
	o.Oracles = nil
	withoutHints, err := m.verdictsOfKeys(anyLag, o)
	if err != nil || m.budget.Stopped() {
		return err
	}
	usesHints := false
	for _, key := range m.question.Keys() {
		byValues, isKnown := withoutHints[key.Name]
		if withHints[key.Name] == spec.Violation && isKnown && byValues == spec.Consistent {
			m.Unhinted = append(m.Unhinted, key.Name)
			m.isUnhinted[key.Name] = true
		} else if !m.o.HasOnlyKey || key.Name == m.o.OnlyKey {
			usesHints = true
		}
	}
	if m.Unhinted == nil {
		return nil
	}
	m.o.Smallest = false // the bounds are known
	err = m.measure()
	if !usesHints {
		m.Oracles = nil
	}
	return err
}

// verdictsOfKeys checks all keys at a bound. Keys that can only be checked together share their verdict.
func (m *lagMeasurement) verdictsOfKeys(bound history.Lag, o strategy.Options) (map[string]spec.Kind, error) {
	o = m.optionsOfCheck(bound, o)
	o.NoSplit = false
	verdict, err := strategy.CheckSubject(m.budget.Context(), m.question.Subject, levels.WithinLag(bound), o)
	if err != nil {
		return nil, err
	}
	kinds := map[string]spec.Kind{}
	for _, p := range verdict.Parts {
		kinds[p.Key] = p.Kind
	}
	if !verdict.Split {
		for _, key := range m.question.Keys() {
			kinds[key.Name] = verdict.Kind
		}
	}
	return kinds, nil
}

func (m *lagMeasurement) addSearch(u unit, smallest *Smallest, most int64) {
	v := m.question.View
	m.searches = append(m.searches, &boundSearch{
		Smallest:  smallest,
		unit:      u,
		first:     1 + most/int64(v.N+1),
		most:      most,
		guesses:   []int64{smallest.AtLeast}, // most often the stalest measured read decides
		confirmed: make([]int64, len(v.NodeName)),
	})
}

// noBound allows any lag.
var noBound = history.Lag{Time: -1, Versions: -1}

// check checks s at a bound, up to its first violation.
func (m *lagMeasurement) check(s *spec.Subject, bound history.Lag, o strategy.Options) (*spec.Verdict, error) {
	o = m.optionsOfCheck(bound, o)
	o.FailFast = true
	return strategy.CheckSubject(m.budget.Context(), s, levels.WithinLag(bound), o)
}

// optionsOfCheck gives the check of a bound a third of the time that is left, so that a hard one leaves some for the
// others. The check of findFirstOrder gets half, since it spares the others most of their work.
func (m *lagMeasurement) optionsOfCheck(bound history.Lag, o strategy.Options) strategy.Options {
	shares := time.Duration(3)
	if bound == noBound {
		shares = 2
	}
	if timeout := strategy.WithDefaults(o).Timeout; timeout > 0 {
		o.Timeout = max((timeout-time.Since(m.started))/shares, time.Nanosecond)
	}
	o.Mute = true
	o.NoAdvice = true
	o.FailFast = false
	o.Progress = nil
	return o
}

// narrow brings s.AtLeast and s.Holds together, as far as the budget allows.
func (m *lagMeasurement) narrow(s *boundSearch) error {
	const maxUndecided = 2
	// A pass is often easier to find than a violation, so the search goes on above a bound that stays undecided.
	from := s.AtLeast
	undecided := 0
	for turn := 1; from != s.Holds && !s.None && undecided < maxUndecided && !m.budget.Stopped(); turn++ {
		if s.Holds < 0 {
			turn = 0 // turns count from the first pass, whose guesses are usually right
		}
		n := s.next(from, turn)
		o := m.o.Options
		o.Stricter = m.latestPass // the check searches only the keys whose order there breaks the bound
		verdict, err := m.tryBound(s, n, m.question.Subject, m.question.Whole, o)
		switch {
		case err != nil:
			return err
		case verdict.Kind == spec.Unknown && n >= s.most:
			return nil
		case verdict.Kind == spec.Unknown:
			from = n + 1
			if s.Holds >= 0 {
				undecided++
			}
		case verdict.Kind == spec.Violation:
			from = n + 1
			s.AtLeast = n + 1
			s.None = n >= s.most
		default:
			s.Holds = n
			m.learnFromPass(verdict)
		}
	}
	if s.None { // the other measure need not work its way up
		for _, other := range m.searches {
			other.guesses = []int64{other.most}
		}
	}
	return nil
}

// growth is the factor from a bound that fails to the next one, if nothing suggests a better one.
const growth = 4

// next returns the bound to check, which is at least from, and below s.Holds.
func (s *boundSearch) next(from int64, turn int) int64 {
	// Guesses may gain little each time, so some turns halve the range instead.
	const turnsPerHalving = 4
	for _, guess := range s.guesses {
		for _, n := range []int64{guess, guess - 1} {
			if n >= from && (s.Holds < 0 || n < s.Holds && turn%turnsPerHalving != 0) {
				return n
			}
		}
	}
	switch {
	case s.Holds >= 0:
		return from + (s.Holds-from)/2
	case from > s.most/growth:
		return max(from, s.most)
	}
	// A check takes longer the more reads are open at once, so the bound grows gradually.
	return max(s.first, growth*from)
}

// learnFromPass takes estimates and new guesses from a pass of the whole history.
func (m *lagMeasurement) learnFromPass(verdict *spec.Verdict) {
	sameOrder := func(a, b spec.Part) bool { return slices.Equal(a.Witness, b.Witness) }
	if m.latestPass != nil && slices.EqualFunc(verdict.Parts, m.latestPass.Parts, sameOrder) {
		return
	}
	ofOrder, byKey := m.estimateFrom(verdict, m.question.Whole)
	if m.usesShortcuts {
		m.keepPass(verdict, byKey)
	}
	for _, s := range m.searches {
		s.guesses = []int64{max(m.greatestEstimate(s.unit, m.question.Whole), s.AtLeast), s.unit.of(ofOrder)}
	}
}

func (m *lagMeasurement) greatestEstimate(u unit, ops []int32) (greatest int64) {
	for _, x := range ops {
		greatest = max(greatest, u.of(m.estimates[x]))
	}
	return greatest
}

// measuredByNode lists, by node, the reads that have a measured lag. lags is indexed by operation.
func (m *lagMeasurement) measuredByNode(lags []Age) [][]int32 {
	v := m.question.View
	byNode := make([][]int32, len(v.NodeName))
	for x, a := range lags {
		if a.Sight == Measured {
			byNode[v.Node[x]] = append(byNode[v.Node[x]], int32(x))
		}
	}
	return byNode
}

// partOfHistory returns the history of a result of withWrites, and the options with which to check it.
func (m *lagMeasurement) partOfHistory(ops []int32) (*spec.Subject, strategy.Options) {
	part := subset.Of(m.question.Subject, ops, nil)
	part.Analyses = nil // none of them judges these keys
	part.Doubt = nil
	o := m.o.Options
	// An oracle may take the absence of the other reads for a violation. But with joined keys, the estimates rest on
	// the hints, and an oracle that only numbers the operations does not do that.
	if !m.joinsKeys() || m.Ignored != nil {
		o.Oracles = nil
	}
	o.HasOnlyKey = false
	return part, o
}

// confirmNodes confirms or lowers the greatest estimate of each node, as far as the budget allows.
func (m *lagMeasurement) confirmNodes(s *boundSearch) error {
	v := m.question.View
	for node, reads := range m.measuredByNode(m.estimates) {
		confirmed := &s.confirmed[node]
		if m.greatestEstimate(s.unit, reads) <= *confirmed {
			continue
		}
		ops := withWrites(v, reads)
		if len(ops) == v.N {
			*confirmed = max(*confirmed, s.AtLeast)
		}
		alone, o := m.partOfHistory(ops)
		for turn := 0; *confirmed < m.greatestEstimate(s.unit, reads) && !m.budget.Stopped(); turn++ {
			n := m.greatestEstimate(s.unit, reads) - 1
			if turn%3 == 2 {
				n -= (n - *confirmed) / 2
			}
			verdict, err := m.tryBound(s, n, alone, reads, o)
			if err != nil {
				return err
			}
			if verdict.Kind == spec.Unknown {
				break
			}
			if verdict.Kind == spec.Violation {
				*confirmed = n + 1
				continue
			}
			m.estimateFrom(verdict, ops)
			for _, x := range reads {
				m.estimates[x] = s.unit.limit(m.estimates[x], n)
			}
		}
	}
	return nil
}

// withWrites returns some reads and all other operations of their keys that are not reads, in ascending order.
func withWrites(v *history.View, reads []int32) []int32 {
	keyIsRead := make([]bool, len(v.KeyName))
	for _, x := range reads {
		keyIsRead[v.Key[x]] = true
	}
	ops := slices.Clone(reads)
	for x := range int32(v.N) {
		if !v.Read[x] && keyIsRead[v.Key[x]] {
			ops = append(ops, x)
		}
	}
	return algo.SortedSet(ops)
}

// addEstimates enters the estimates into the table.
func (m *lagMeasurement) addEstimates() {
	unconfirmed := map[string]bool{}
	for node, reads := range m.measuredByNode(m.estimates) {
		for _, x := range reads {
			m.Key.Reads[x] = m.estimates[x]
		}
		m.Estimated += len(reads)
		for _, s := range m.searches {
			if m.greatestEstimate(s.unit, reads) > s.confirmed[node] {
				unconfirmed[m.question.View.NodeName[node]] = true
			}
		}
	}
	if m.Estimated == 0 {
		return
	}
	m.Unconfirmed = algo.SortedKeys(unconfirmed)
	m.Unmeasured -= m.Estimated
	m.summarize(&m.Key)
	if m.Oracles == nil {
		m.ByValues = m.Key.Total
	}
}
