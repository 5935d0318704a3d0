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

// WithDeadlines returns a copy of v in which each operation that Expires has returned, limit nanoseconds after its
// call. If v is ordered by its lines, it returns right after the last line with a call no later than that.
func (v *View) WithDeadlines(limit int64) *View {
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
		w.Return[x] = v.Invoke[x] + min(limit, MaxTime)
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
