package anomaly

// This file keeps the trimming of a core honest. Trimming (replay.go, model_named.go) removes more operations than
// a closure does, and can go too far. Leave out a client's acquire, and its write under the lock is "a violation"
// in any history. So after each trimming, this file looks for an omitted operation that matters, and trims again
// with that operation kept.

import (
	"slices"

	"pinyon/internal/algo"
)

// trimFaithfully calls trim, which makes e.core smaller but keeps the given operations, until the result leaves
// out no operation that matters. Operations for which mayOmit is true may always be left out.
//
// There may be no such result. In a busy lock, putting back a release calls for its acquire, which overlaps an
// earlier release, and so on. The core then stays as it was, unless it is too large to read or verify. In that
// case the result of the first trimming is used, which is still a violation by itself.
func (e *explainer) trimFaithfully(mayOmit func(x int32) bool, trim func(keep []int32)) {
	base := e.core
	fallback := base
	work := e.work
	var keep []int32
	for round := range MaxOps {
		trim(keep)
		if len(e.core.ops) > ownCore {
			break
		}
		if round == 0 && len(base.ops) > ownCore {
			fallback = e.core
		}
		// Allow some work for the checks below and for another round. The allowance halves in each round, so the
		// total stays bounded.
		e.work = max(e.work, work/2)
		x := e.wronglyOmitted(base, mayOmit)
		if x < 0 && e.spent() { // not all omitted operations were tried
			e.core = fallback
		}
		if x < 0 {
			return
		}
		keep = union(keep, []int32{x})
		e.core = base
		work /= 2
	}
	if len(keep) > 0 {
		e.core = fallback
	}
}

// wronglyOmitted returns the latest operation of the untrimmed core base that e.core lacks although it matters, or
// -1. An operation matters if e.core passes with it, or if base passes without it. Only the last maxGraph omitted
// operations are tried.
func (e *explainer) wronglyOmitted(base core, mayOmit func(x int32) bool) int32 {
	passes := func(ops []int32) bool {
		inFlight := filter(base.inFlight, func(x int32) bool { return has(ops, x) })
		return allowed(e.check(core{ops: ops, inFlight: inFlight}))
	}
	omitted := slices.DeleteFunc(without(base.ops, e.core.ops), mayOmit)
	algo.Sort32Func(omitted, e.byCall)
	for _, x := range slices.Backward(last(omitted, maxGraph)) {
		if passes(union(e.core.ops, []int32{x})) {
			return x
		}
		if len(base.ops) <= ownCore && passes(without(base.ops, []int32{x})) {
			return x
		}
	}
	return -1
}
