package strategy

// This file adds a notice to a pass that depends on swapping two writes: those of one client, or two that did not
// overlap. The levels allow that, but few who ask for a session guarantee mean to.

import (
	"fmt"
	"maps"
	"slices"

	"pinyon/consistency/internal/levels"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

// noteSwappedWrites adds a notice to a pass that needs two writes to take effect in reverse order.
func (c *checker) noteSwappedWrites(v *spec.Verdict) {
	if v.Kind != spec.Consistent || c.opts.Mute || c.subject.View.Read == nil { // such a model does not name its writes
		return
	}
	// Depending on the level, the pass has an order of the writes (Arbitration) or of all operations (Witness).
	var found []int32
	for _, p := range v.Parts {
		found = append(append(found, p.Arbitration...), p.Witness...)
	}
	if text := c.ownWritesNotice(v, found); text != "" {
		remark.StrongerLevelFails.Note(v, text)
	} else {
		remark.WritesAgainstTime.Note(v, c.realTimeNotice(v, found))
	}
}

// ownWritesNotice returns the notice about two writes of one client, or "". found is the order of the pass v.
func (c *checker) ownWritesNotice(v *spec.Verdict, found []int32) string {
	name := c.level.WithMonotonicWrites()
	if name == "" {
		return ""
	}
	if _, _, ok := c.findSwappedWrites(found); !ok {
		return ""
	}
	stricter, _ := levels.LookupLevel(name)
	proving, fails := c.failsStricter(v, found, stricter)
	if !fails {
		return ""
	}
	example := ""
	if first, second, ok := c.findSwappedWrites(proving); ok {
		s := c.subject
		process := s.View.ProcessName[s.View.Process[first]]
		example = fmt.Sprintf(", such as %s and %s of process %s", s.Where(first), s.Where(second), process)
	}
	return fmt.Sprintf("the history passes only if a client's own writes are swapped%s; "+
		"--level %s keeps them in order, and finds a violation", example, name)
}

// realTimeNotice is ownWritesNotice for two writes that did not overlap.
func (c *checker) realTimeNotice(v *spec.Verdict, found []int32) string {
	s, level := c.subject, c.level
	// Only then is it certain that ordered-sequential fails, which is sequential with the writes in real time.
	if !levels.Implies("sequential", level.Name) || s.View.NoRealTime() || s.Transactional {
		return ""
	}
	if !level.TakesOracles() && levels.Implies(level.Name, "session") { // as causal-convergence does
		level, _ = levels.LookupLevel("session")
	}
	first, second, ok := c.findWritesAgainstTime(found)
	if !ok {
		return ""
	}
	proving, fails := c.failsStricter(v, found, level, inRealTime())
	if !fails {
		return ""
	}
	if a, b, isProving := c.findWritesAgainstTime(proving); isProving {
		first, second = a, b
	} else { // a search names no writes, and this pair may have been swapped for no reason
		_, ok = c.failsStricter(v, found, level, inRealTime(s.View.Ops[first], s.View.Ops[second]))
	}
	example := ""
	if ok {
		named := func(x int32) string { return fmt.Sprintf("%q at %s", phrase.Clip(s.ShownText(x), 40), s.Where(x)) }
		example = fmt.Sprintf(", as if %s came after %s, although the second began %s after the first had returned",
			named(first), named(second), phrase.Duration(max(0, s.View.Clock().Gap(int(first), int(second)))))
	}
	return "the history passes only if writes take effect against real time" + example + ". This level allows that. " +
		"If one leader orders the writes, check --level ordered-sequential, which finds a violation"
}

// failsStricter reports whether a brief check at another level, or with more oracles, finds a violation where v is a
// pass. It returns the operations of found that prove this.
func (c *checker) failsStricter(
	v *spec.Verdict, found []int32, level levels.Level, more ...order.Oracle,
) (proving []int32, fails bool) {
	// The check shares the deadline of this one, and gets a few times the work that this one took.
	o := c.opts
	o.Timeout = -1 // no limit of its own
	o.Progress = nil
	o.Mute = true
	o.Oracles = slices.Concat(o.Oracles, more)
	o.MaxStates = 200
	for _, p := range v.Parts {
		o.MaxStates += 4*p.States + 20*int64(len(p.Witness))
	}
	stricter, err := CheckSubject(c.budget.Context(), c.subject, level, o)
	if err != nil || stricter.Kind != spec.Violation {
		return nil, false
	}
	isProving := map[int32]bool{}
	for _, p := range stricter.Parts {
		if p.Proof != nil {
			maps.Copy(isProving, algo.Set(p.Proof.Ops))
		}
	}
	return algo.Filter(found, func(x int32) bool { return isProving[x] }), true
}

// inRealTime returns an oracle that orders the writes of each key by real time. If indexes into the history are given,
// it orders only those writes.
func inRealTime(only ...int32) order.Oracle {
	return order.Oracle{Name: "real time", Order: func(v *history.View, r *order.Rules) error {
		isOrdered := func(x int32) bool { return !v.Read[x] && (only == nil || slices.Contains(only, v.Ops[x])) }
		r.Hard = append(r.Hard, order.RealTime(v, order.Span{From: isOrdered, To: isOrdered, PerKey: true})...)
		return nil
	}}
}

// findWritesAgainstTime is findSwappedWrites for two writes of one key, of which first returned before second was
// called. It returns the pair that is farthest apart, which is the least likely to be swapped for no reason.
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

// findSwappedWrites returns two writes of one process that were called as first, second, but stand in the reverse
// order in linearization. ok is false if there are none.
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
