package cores

// This file keeps the trimming of a core honest. Trimming (in package replayed) removes more operations than
// a closure does, and can go too far. Leave out a client's acquire, and its write under the lock is "a violation"
// in any history. So after each trimming, this file looks for an omitted operation that matters, and trims again
// with that operation kept.

import (
	"slices"

	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// TrimFaithfully calls trim, which makes e.Core smaller but keeps the given operations, until the result leaves
// out no operation that matters. Operations for which mayOmit is true may always be left out.
//
// There may be no such result. In a busy lock, putting back a release calls for its acquire, which overlaps an
// earlier release, and so on. The core then stays as it was, unless it is too large to read or verify. In that
// case the result of the first trimming is used, which is still a violation by itself.
func (e *Explorer) TrimFaithfully(mayOmit func(x int32) bool, trim func(keep []int32)) {
	base := e.Core
	fallback := base
	work := e.work
	var keep []int32
	for round := range MaxOps {
		trim(keep)
		if len(e.Core.Ops) > LargeCore {
			break
		}
		if round == 0 && len(base.Ops) > LargeCore {
			fallback = e.Core
		}
		// Allow some work for the checks below and for another round. The allowance halves in each round, so the
		// total stays bounded.
		e.work = max(e.work, work/2)
		x, isCertain := e.wronglyOmitted(base, mayOmit)
		if x < 0 && !isCertain {
			e.Core = fallback
		}
		if x < 0 {
			return
		}
		keep = opset.Union(keep, []int32{x})
		e.Core = base
		work /= 2
	}
	if len(keep) > 0 {
		e.Core = fallback
	}
}

// wronglyOmitted returns the latest operation of the untrimmed core base that e.Core lacks although it matters, or
// -1. An operation matters if e.Core passes with it, or if base passes without it. Only the last MaxExamined omitted
// operations are tried. Base is not tested if it is large or hard to decide, or once most of the work is used.
// isCertain is false if the result is -1, but the work ran out, or a test with e.Core was undecided.
func (e *Explorer) wronglyOmitted(base Core, mayOmit func(x int32) bool) (_ int32, isCertain bool) {
	passes := func(ops []int32) bool {
		inFlight := algo.Filter(base.InFlight, func(x int32) bool { return opset.Has(ops, x) })
		return Allowed(e.Check(Core{Ops: ops, InFlight: inFlight}))
	}
	omitted := slices.DeleteFunc(opset.Without(base.Ops, e.Core.Ops), mayOmit)
	order.SortBy(omitted, e.View.Call) // much faster than comparisons, which then only settle the ties
	algo.Sort32Func(omitted, e.ByCall)
	isCertain = true
	reservedWork := e.work / 3
	isBaseCheap := len(base.Ops) <= LargeCore
	for _, x := range slices.Backward(opset.Last(omitted, MaxExamined)) {
		undecidedBefore := e.Undecided
		if passes(opset.Union(e.Core.Ops, []int32{x})) {
			return x, true
		}
		isCertain = isCertain && e.Undecided == undecidedBefore
		undecidedBefore = e.Undecided
		if isBaseCheap && passes(opset.Without(base.Ops, []int32{x})) {
			return x, true
		}
		// A base that is hard to decide is as costly as a large one, and must leave work for the other tests.
		isBaseCheap = isBaseCheap && e.Undecided == undecidedBefore && e.work > reservedWork
	}
	return -1, isCertain && !e.Spent()
}
