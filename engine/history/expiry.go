package history

// This file gives pending operations their deadlines, for Header.PendingExpires.

import (
	"slices"

	"pinyon/internal/algo"
)

// Expires reports whether a limit on pending operations applies to x. That is so for a pending operation that may
// write, but not for one whose recorded result this View merely hides, since that may have taken longer than the limit.
func (v *View) Expires(x int32) bool {
	return v.Info[x] && (v.Idle == nil || !v.Idle[x]) && (v.outcomes == nil || v.outcomes[v.Ops[x]] == Info)
}

// ErrorDelay returns how many nanoseconds after its call the pending operation x got its error or its timeout, or 0 if
// the history does not say. The operation may still take effect later, so this can only guide a search.
func (v *View) ErrorDelay(x int32) int64 { return v.errorDelays[v.Ops[x]] }

// noteErrorTime keeps the ErrorDelay of the pending operation i, unless ended is no time after its call.
func (c *calls) noteErrorTime(i int, invoke, ended int64) {
	if ended == Never || ended <= invoke {
		return
	}
	if c.errorDelays == nil {
		c.errorDelays = map[int32]int64{}
	}
	c.errorDelays[int32(i)] = max(0, ended-invoke) // the difference of unchecked times may overflow
}

// WithDeadlines returns a copy of v in which each operation that Expires has returned, limit nanoseconds after its
// call. If v is ordered by its lines, it returns right after the last line with a call no later than that.
func (v *View) WithDeadlines(limit int64) *View {
	return v.WithOwnDeadlines(func(int32) int64 { return limit })
}

// WithOwnDeadlines is WithDeadlines with a limit for each operation.
func (v *View) WithOwnDeadlines(limitOf func(x int32) int64) *View {
	w := *v
	w.Info = slices.Clone(v.Info)
	w.Return = slices.Clone(v.Return)
	w.Ret = w.Return
	var lastCallUntil func(int64) int64
	if v.Order == ByLine {
		w.Ret = slices.Clone(v.Ret)
		lastCallUntil = algo.GreatestUpTo(v.Invoke, v.Call)
	}
	for x := range int32(v.N) {
		if !v.Expires(x) {
			continue
		}
		w.Info[x] = false
		w.Return[x] = v.Invoke[x] + min(limitOf(x), MaxTime)
		if v.Order != ByLine {
			continue
		}
		w.Ret[x] = lastCallUntil(w.Return[x])
		if v.Ties == TiesPrecede { // a return at the position of that call would precede it
			w.Ret[x]++
		}
	}
	return &w
}
