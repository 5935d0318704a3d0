package converge

// This file asserts what a violation rests on. See package invariant.

import (
	"slices"

	"pinyon/engine/spec"
	"pinyon/internal/invariant"
)

// assertHasNoSource goes through all writes, for a result that the search in the sorted ones has found no source for.
func (k *key) assertHasNoSource(writes []write, seen result) {
	if !invariant.Enabled {
		return
	}
	for _, w := range writes {
		isTooLate := k.returnedBefore(seen.op, w.from) || k.precedes(seen.op, w.op)
		invariant.Assert(w.op == seen.op || !seen.fits(w.value) || isTooLate,
			"every write that fits a result without a source came too late")
	}
}

// assertHasNoEnding checks rule 5 for a register whose settled reads, bound, are taken for a violation.
func (k *key) assertHasNoEnding(r *register, bound []result) {
	if !invariant.Enabled || k.view.N > invariant.FewOps {
		return
	}
	var open []write
	mayEndAtStart := true
	fitsAll := func(value int32) bool {
		return !slices.ContainsFunc(bound, func(seen result) bool { return !seen.fits(value) })
	}
	for _, w := range r.writes {
		isClosed := w.news >= 0 && !slices.ContainsFunc(k.view.Positions(), func(x int32) bool {
			return k.isSettled[x] && !k.precedes(w.news, x)
		})
		if !isClosed {
			open = append(open, w)
			continue
		}
		invariant.Assert(!fitsAll(w.value), "no closed write fits all settled reads of a violation")
		mayEndAtStart = mayEndAtStart && !w.isPromised
	}
	invariant.Assert(!mayEndAtStart || !fitsAll(r.start), "the initial value is ruled out only by an acknowledged write")
	for _, seen := range bound {
		k.assertHasNoSource(open, seen)
	}
}

// assertNoSubsetGives tries every choice among a few adds, for a count that the ranges of sums lack.
func (k *key) assertNoSubsetGives(t *spec.Tallies, base int64, adds []int32, read int32) {
	const maxAdds = 10
	if !invariant.Enabled || len(adds) > maxAdds {
		return
	}
	for subset := range 1 << len(adds) {
		count := base
		for i, add := range adds {
			if subset&(1<<i) != 0 && !k.precedesFrom(read, add) {
				count += t.Uses[add].By
			}
		}
		invariant.Assert(count != t.Uses[read].Sum, "no choice among the adds gives an impossible count")
	}
}
