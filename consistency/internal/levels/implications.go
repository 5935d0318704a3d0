package levels

import (
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// implications are pairs of levels: whatever the first allows, the second
// allows. A test holds them to random histories.
var implications = [][2]string{
	{"linearizable", "regular-sequential"},
	{"linearizable", "ordered-sequential"},
	{"linearizable", "regular"},
	{"regular-sequential", "real-time-writes"},
	{"ordered-sequential", "real-time-writes"},
	{"ordered-sequential", "timeline"},
	{"real-time-writes", "sequential"},
	{"real-time-writes", "prefix-linearizable"},
	{"sequential", "prefix-sequential"},
	{"sequential", "per-key-sequential"},
	{"sequential", "causal-memory"},
	{"sequential", "causal-convergence"},
	{"causal-memory", "causal"},
	{"sequential", "pram"}, // causal-memory allows two cas from one value, in two views
	{"causal-convergence", "causal"},
	{"causal-convergence", sessionName},
	{sessionName, "read-your-writes+monotonic-writes"},
	{sessionName, "monotonic-reads"},
	{sessionName, "writes-follow-reads"},
	{"read-your-writes+monotonic-writes", "read-your-writes"},
	{"read-your-writes+monotonic-writes", "monotonic-writes"},
	{"causal", "writes-follow-reads"},
	{"pram", "monotonic-writes"},
	{"per-key-sequential", "read-your-writes"},
	{"per-key-sequential", "monotonic-reads"},
	{"writes-follow-reads", "monotonic-writes"},
	{"regular", "safe"},
	{"regular", "regular-weak"},
	{"regular", "timeline"},
	{"timeline", "prefix-linearizable"},
}

// Implications lists pairs of levels in which the first implies the second. It leaves out the
// pairs that follow from others.
func Implications() [][2]string { return slices.Clone(implications) }

// needFreeWriteOrder are the implications that hold only because a check may choose the order of the writes. The first
// level does not ask for the pairs that the second does, but some order always has them. An oracle takes that choice
// away.
var needFreeWriteOrder = [][2]string{
	{"causal", "writes-follow-reads"},
	{"pram", "monotonic-writes"},
	{"writes-follow-reads", "monotonic-writes"},
}

// Implies reports whether the level weaker allows every history that the level stronger allows.
func Implies(stronger, weaker string) bool { return impliesWithout(nil, stronger, weaker) }

// ImpliesWithOracles is Implies for two checks that have the same oracles.
func ImpliesWithOracles(stronger, weaker string) bool {
	// For single operations, transactional-causal lets the positions of a client's reads fall if nothing changed between
	// them. The other levels with sessions put those reads into the commit order, which must obey the hints.
	if stronger == "transactional-causal" && IsIsolation(weaker) && txn.LevelNamed(weaker).Binding == txn.Sessions {
		return weaker == stronger
	}
	return impliesWithout(needFreeWriteOrder, stronger, weaker)
}

// impliesWithout is Implies without some of the implications.
func impliesWithout(leftOut [][2]string, stronger, weaker string) bool {
	if stronger == weaker {
		return true
	}
	if IsIsolation(stronger) && IsIsolation(weaker) {
		return txn.LevelNamed(stronger).Implies(*txn.LevelNamed(weaker))
	}
	if strings.Contains(stronger+weaker, "+") { // the list has only one conjunction of several
		if more, fewer := guaranteesOf(stronger), guaranteesOf(weaker); fewer != 0 && fewer&^more == 0 {
			return true
		}
	}
	return slices.ContainsFunc(implications, func(p [2]string) bool {
		return p[0] == stronger && !slices.Contains(leftOut, p) && impliesWithout(leftOut, p[1], weaker)
	})
}

// WithoutParameters are the levels without parameters, stronger ones first.
func WithoutParameters() (names []string) {
	for _, f := range singleFamilies {
		if f.params == "" {
			names = append(names, f.name)
		}
	}
	algo.SortStableFunc(names, func(a, b string) int { return reach(b) - reach(a) })
	return names
}

// WithBound names the levels max-staleness that have this bound, stronger ones first. It returns nil for nil.
func WithBound(bound *history.Lag) []string {
	if bound == nil {
		return nil
	}
	return algo.Map([]spec.ReadPromise{
		{Bound: *bound, MonotonicReads: true, ReadYourWrites: true},
		{Bound: *bound, MonotonicReads: true},
		{Bound: *bound, ReadYourWrites: true},
		{Bound: *bound},
	}, promiseName)
}

// ImpliesByPromise is Implies for two levels of which at least one is max-staleness.
func ImpliesByPromise(stronger, weaker string) bool {
	leewayAt := func(level string) (_ leeway, hasPromise bool) {
		e, _ := LookupEntitlement(level)
		_, hasPromise = e.Promised()
		return leewayOf(e, true /* isRead */), hasPromise
	}
	less, strongerHasPromise := leewayAt(stronger)
	more, weakerHasPromise := leewayAt(weaker)
	if !weakerHasPromise {
		return strongerHasPromise && Implies("timeline", weaker)
	}
	return stronger == "linearizable" || strongerHasPromise && !less.exceeds(more)
}

// reach counts the levels that a level implies.
func reach(name string) int {
	return algo.Count(singleFamilies, func(f family) bool { return Implies(name, f.name) })
}

// GuaranteeImplications implements consistency.GuaranteeImplications.
func GuaranteeImplications() (pairs [][2]string) {
	for set := 1<<len(guarantees) - 1; set > 0; set-- {
		for g := range guarantees {
			if less := set &^ (1 << g); less != set && less != 0 {
				pairs = append(pairs, [2]string{guaranteeSet(set), guaranteeSet(less)})
			}
		}
	}
	return pairs
}
