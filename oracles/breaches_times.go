package oracles

// This file answers the two questions that the tests of assumptions ask about time. Evidence needs operations that
// certainly ran one after the other. An explanation needs an operation that may have run between two others. Both
// answers allow for the history's clock error.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
)

// timeline is the real-time order of a history. Its first clock compares all operations. Under a clock error, further
// clocks compare those of one node or one process exactly.
type timeline []*order.Clock

func newTimeline(v *history.View) (t timeline) {
	sources := order.RealTime(v, order.Span{})
	if v.ClockError.All > 0 || v.ClockError.ByNode != nil {
		exact := *v
		exact.ClockError = history.ClockError{}
		sources = append(sources, order.RealTime(&exact, order.Span{Within: v.Process})...)
	}
	for _, source := range sources {
		t = append(t, source.Relation.(*order.Clock))
	}
	return t
}

// before reports whether a certainly returned before b was called.
func (t timeline) before(a, b int32) bool {
	return slices.ContainsFunc(t, func(clock *order.Clock) bool { return clock.Precedes(a, b) })
}

// between returns a function that reports whether one of ops may have taken effect after a and before b. If a is
// -1, it stands for the start of the history.
func (t timeline) between(ops []int32) func(a, b int32) bool {
	clock := t[0]
	lastToReturn := highestBelow(ops, clock.In, clock.Out)
	return func(a, b int32) bool {
		// Of the operations that were called in time for b, the last to return has the best chance to follow a.
		op := lastToReturn(min(clock.Out[b], order.OutNever-1) + 1)
		return op >= 0 && (a < 0 || !clock.Precedes(op, a))
	}
}

// lastBefore returns a function that finds, among the ops that certainly precede b, the one that was called last. The
// function returns -1 if there is none.
func (t timeline) lastBefore(ops []int32) func(b int32) int32 {
	clock := t[0]
	lastCalled := highestBelow(ops, clock.Out, clock.In)
	return func(b int32) int32 { return lastCalled(clock.In[b]) }
}

// highestBelow returns a function that finds, among the ops whose time is below a limit, the one with the highest
// score, or -1. times and scores are indexed by operation.
func highestBelow(ops []int32, times, scores []int64) func(limit int64) int32 {
	ops = slices.Clone(ops)
	order.SortBy(ops, times)
	sorted := make([]int64, len(ops))
	best := make([]int32, 1, len(ops)+1) // best[n] is the answer among the first n
	best[0] = -1
	for n, op := range ops {
		sorted[n] = times[op]
		if n > 0 && scores[op] <= scores[best[n]] {
			op = best[n]
		}
		best = append(best, op)
	}
	return func(limit int64) int32 {
		n, _ := slices.BinarySearch(sorted, limit)
		return best[n]
	}
}
