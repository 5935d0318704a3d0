package leveldef

// This file defines the limit on pending operations, View.PendingExpires. A pending write either never takes effect, or
// has the real-time order that the level would give it if it had returned that long after its call. It is still not
// acknowledged: it precedes nothing in its session, no read counts as missing it, and at the level safe it overlaps
// every later read.

import (
	"maps"
	"slices"
	"sort"

	"pinyon/engine/history"
)

// ForHistory returns d for use on the whole history v and on its slices. In a history that is ordered by its lines, a
// pending write expires right after the last call that is no later than its deadline, and a slice may lack that call.
// If d is already for a history, it stays so.
func ForHistory(d Definition, v *history.View) Definition {
	if d.lastCallUntil != nil || v.PendingExpires <= 0 || v.Order != history.ByLine {
		return d
	}
	d.lastCallUntil = lastCallsOf(v)
	d.Parts = slices.Clone(d.Parts)
	for i := range d.Parts {
		d.Parts[i].lastCallUntil = d.lastCallUntil
	}
	if d.withoutHints != nil {
		d.withoutHints = new(ForHistory(*d.withoutHints, v))
	}
	return d
}

// lastCallsOf returns a function that gives the position of the last line of v with a call at or before a time. The
// time must be no earlier than the first call.
func lastCallsOf(v *history.View) func(time int64) int64 {
	last := map[int64]int64{} // by time
	for x, time := range v.Invoke {
		last[time] = max(last[time], v.Call[x])
	}
	times := slices.Sorted(maps.Keys(last))
	for i := 1; i < len(times); i++ {
		last[times[i]] = max(last[times[i]], last[times[i-1]])
	}
	return func(time int64) int64 {
		firstLater := sort.Search(len(times), func(i int) bool { return times[i] > time })
		return last[times[max(firstLater-1, 0)]]
	}
}

// Ends reports whether x returned or has a deadline. Otherwise real time puts nothing after x.
func Ends(v *history.View, x int32) bool { return !v.Info[x] || v.PendingExpires > 0 && v.Expires(x) }

// endTime returns the time at which x returned, or its deadline. Ends must be true of x.
func endTime(v *history.View, x int32) int64 {
	if v.Info[x] {
		return Plus(v.Invoke[x], v.PendingExpires)
	}
	return v.Return[x]
}

// before reports whether a returned or expired before b was invoked.
func (d *Definition) before(v *history.View, a, b int32) bool {
	if v.Order == history.ByLine && v.Info[a] {
		return Ends(v, a) && ForHistory(*d, v).lastCallUntil(endTime(v, a)) < v.Call[b]
	}
	return returned(v, a, b, 0)
}
