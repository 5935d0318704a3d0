package strategy

// This file adds a notice to a pass that depends on swapping a client's own writes.

import (
	"fmt"
	"slices"

	"pinyon/consistency/internal/levels"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/remark"
)

// noteSwappedWrites adds a notice to a pass that needs two writes of one process to take effect in reverse order.
// Few who ask for a session guarantee mean to allow that. If the witness has such a pair, the function briefly
// checks the level with monotonic-writes added, and adds the notice only if that finds a violation.
func (c *checker) noteSwappedWrites(v *spec.Verdict) {
	name := c.level.WithMonotonicWrites()
	if name == "" || v.Kind != spec.Consistent || c.opts.Mute {
		return
	}
	p := &v.Parts[0] // these levels are never split
	// Depending on the level, the pass has an order of the writes (Arbitration) or of all operations (Witness).
	found := slices.Concat(p.Arbitration, p.Witness)
	if _, _, ok := c.findSwappedWrites(found); !ok {
		return
	}
	// The stricter check shares the deadline of this one, and gets a few times the work that this one took.
	o := c.opts
	o.Timeout = -1 // no limit of its own
	o.Progress = nil
	o.Mute = true
	o.MaxStates = 200 + 4*p.States + 20*int64(len(p.Witness))
	level, _ := levels.LookupLevel(name)
	stricter, err := CheckSubject(c.budget.Context(), c.subject, level, o)
	if err != nil || stricter.Kind != spec.Violation {
		return
	}
	// Look for a swapped pair among the operations that prove the stricter level's violation.
	example := ""
	var involved map[int32]bool
	if proof := stricter.Parts[0].Proof; proof != nil {
		involved = algo.Set(proof.Ops)
	}
	if first, second, ok := c.findSwappedWrites(slices.DeleteFunc(found, func(x int32) bool { return !involved[x] })); ok {
		s := c.subject
		process := s.View.ProcessName[s.View.Process[first]]
		example = fmt.Sprintf(", such as %s and %s of process %s", s.Where(first), s.Where(second), process)
	}
	remark.StrongerLevelFails.Note(v, fmt.Sprintf("the history passes only if a client's own writes are swapped%s; "+
		"--level %s keeps them in order, and finds a violation", example, name))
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
