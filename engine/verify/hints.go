package verify

// This file adds to a level's definition what the oracles say beyond pairs of operations.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/leveldef"
)

// withHints returns d as it applies to s with the file's oracles, and notes on what is left unchecked.
func (f *File) withHints(d leveldef.Definition, s *spec.Subject) (leveldef.Definition, []string) {
	if !f.ReadsByHints && f.FitsHints == nil {
		return d, nil
	}
	if !f.ExactHints && f.Verdict != spec.Violation.String() {
		return d, []string{"the proof claims only that its order obeys the hints pair by pair"}
	}
	if f.ReadsByHints {
		d = leveldef.WithHints(d)
	}
	if f.FitsHints == nil {
		return d, nil
	}
	return leveldef.WithCondition(d, func(v *history.View, order []int32) bool {
		positions := make([]int32, len(order))
		for i, x := range order {
			position, _ := slices.BinarySearch(s.View.Ops, v.Ops[x])
			positions[i] = int32(position)
		}
		return f.FitsHints(positions)
	}), nil
}

// refutesImpliedBound reports whether the counterexample core breaks the bound on staleness that the level implies if
// hints place its reads. applies is false at any other level.
func (c *checker) refutesImpliedBound(core, members []int32) (refutes, applies bool) {
	bound, applies := c.ImpliedBound()
	if !applies || len(core) == 0 {
		return false, false
	}
	v := c.subject.View
	ofKey := slices.DeleteFunc(slices.Clone(members), func(x int32) bool { return v.Key[x] != v.Key[core[0]] })
	bounded := *c
	bounded.Definition = bound
	return bounded.refutesBound(core, ofKey), true
}

// sawByHints reports whether the proof follows hints by which a read saw a write, or a later one.
func (f *File) sawByHints(write, read int32) bool {
	return f.FollowsReadHints && f.SawByHints != nil && f.SawByHints(write, read)
}

// precedesItsReads reports whether the proof follows hints that must let a write come before the reads that saw it.
func (f *File) precedesItsReads(write int32) bool {
	return f.FollowsReadHints && (f.MayBeIdle == nil || !f.MayBeIdle(write))
}
