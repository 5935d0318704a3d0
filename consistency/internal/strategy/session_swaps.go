package strategy

// This file adds a notice to a pass that depends on swapping two writes: those of one client, or two that did not
// overlap. The levels allow that, but few who ask for a session guarantee mean to.

import (
	"fmt"
	"slices"

	"pinyon/consistency/internal/levels"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

// A swapFinder returns two writes that were called as first, second, but stand in the reverse order in linearization.
// ok is false if there are none.
type swapFinder func(linearization []int32) (first, second int32, ok bool)

// noteSwappedWrites adds a notice to a pass that needs two writes to take effect in reverse order.
func (c *checker) noteSwappedWrites(v *spec.Verdict) {
	if v.Kind != spec.Consistent || c.opts.Mute {
		return
	}
	s := c.subject
	if name := c.level.WithMonotonicWrites(); name != "" {
		stricter, _ := levels.LookupLevel(name)
		if first, second, ok := c.neededSwap(v, c.findSwappedWrites, stricter, nil); ok {
			process := s.View.ProcessName[s.View.Process[first]]
			remark.StrongerLevelFails.Note(v, fmt.Sprintf("the history passes only if a client's own writes are swapped, "+
				"such as %s and %s of process %s; --level %s keeps them in order, and finds a violation",
				s.Where(first), s.Where(second), process, name))
			return
		}
	}
	c.noteWritesAgainstTime(v)
}

// noteWritesAgainstTime adds the notice about two writes that did not overlap.
func (c *checker) noteWritesAgainstTime(v *spec.Verdict) {
	s, level := c.subject, c.level
	// Only then is it certain that ordered-sequential fails, which is sequential with the writes in real time.
	if !levels.Implies("sequential", level.Name) || s.View.NoRealTime() || s.Transactional {
		return
	}
	if !level.TakesOracles() && levels.Implies(level.Name, "session") { // as causal-convergence does
		level, _ = levels.LookupLevel("session")
	}
	if first, second, ok := c.neededSwap(v, c.findWritesAgainstTime, level, []order.Oracle{writesInTime}); ok {
		remark.WritesAgainstTime.Note(v, fmt.Sprintf("the history passes only if writes take effect against real time, "+
			"as if %s came after %s, which began %s after it had returned. This level allows that. "+
			"If one leader orders the writes, check --level ordered-sequential, which finds a violation",
			s.Where(first), s.Where(second),
			phrase.Duration(max(0, s.View.Clock().Gap(int(first), int(second))))))
	}
}

// neededSwap returns two writes that the pass v has swapped, if a brief check that forbids such swaps finds a violation.
// That check has the level stricter, and more oracles.
func (c *checker) neededSwap(
	v *spec.Verdict, find swapFinder, stricter levels.Level, more []order.Oracle,
) (first, second int32, ok bool) {
	// Depending on the level, the pass has an order of the writes (Arbitration) or of all operations (Witness).
	var found []int32
	o := c.opts
	o.MaxStates = 200 // and a few times the work that this check took
	for _, p := range v.Parts {
		found = append(append(found, p.Arbitration...), p.Witness...)
		o.MaxStates += 4*p.States + 20*int64(len(p.Witness))
	}
	if first, second, ok = find(found); !ok {
		return 0, 0, false
	}
	o.Timeout = -1 // it shares the deadline of this check
	o.Progress = nil
	o.Mute = true
	o.Oracles = slices.Concat(o.Oracles, more)
	strict, err := CheckSubject(c.budget.Context(), c.subject, stricter, o)
	if err != nil || strict.Kind != spec.Violation {
		return 0, 0, false
	}
	// The best example is among the operations that prove the violation.
	var proving []int32
	for _, p := range strict.Parts {
		if p.Proof != nil {
			proving = append(proving, p.Proof.Ops...)
		}
	}
	isProving := algo.Set(proving)
	if a, b, isAmong := find(algo.Filter(found, func(x int32) bool { return isProving[x] })); isAmong {
		return a, b, true
	}
	return first, second, true
}

// writesInTime orders the writes of each key by real time.
var writesInTime = order.Oracle{Name: "real time", Order: func(v *history.View, r *order.Rules) error {
	isWrite := func(x int32) bool { return !v.Read[x] }
	r.Hard = append(r.Hard, order.RealTime(v, order.Span{From: isWrite, To: isWrite, PerKey: true})...)
	return nil
}}

// findWritesAgainstTime is the swapFinder for two writes of one key, of which first returned before second was called.
// It returns the pair that is farthest apart, which is the least likely to be swapped for no reason.
func (c *checker) findWritesAgainstTime(linearization []int32) (first, second int32, ok bool) {
	v := c.subject.View
	clock := v.Clock()
	latest := map[int32]int32{} // by key: the write so far in linearization that was called last
	for _, x := range linearization {
		y, hasWrite := latest[v.Key[x]]
		switch {
		case v.Read[x]:
		case !hasWrite || v.Call[x] > v.Call[y]:
			latest[v.Key[x]] = x
		case clock.ReturnedBefore(int(x), int(y)) && (!ok || clock.Gap(int(x), int(y)) > clock.Gap(int(first), int(second))):
			first, second, ok = x, y, true
		}
	}
	return first, second, ok
}

// findSwappedWrites is the swapFinder for two writes of one process.
func (c *checker) findSwappedWrites(linearization []int32) (first, second int32, ok bool) {
	v := c.subject.View
	rank := order.SessionRank(v) // by operation: its index among those of its process
	latest := map[int32]int32{}  // by process: its last write so far in linearization
	// An order with the reads in it swaps writes of different keys for no reason, unless hints order these.
	isArbitrary := func(a, b int32) bool { return c.level.IsInOneOrder() && v.Key[a] != v.Key[b] && !c.hinted(a, b) }
	for _, x := range linearization {
		if v.Read[x] {
			continue
		}
		if y, ok := latest[v.Process[x]]; ok && !v.Info[x] && rank[x] < rank[y] && !isArbitrary(y, x) {
			return x, y, true
		}
		latest[v.Process[x]] = x
	}
	return 0, 0, false
}
