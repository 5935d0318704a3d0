package spec

// A model of something that expires, such as a cache entry or a lease, needs to know when each operation ran. It
// asks for that by embedding history.Times in its input type. This file fills in that field while the types are
// erased, which every check of a Go model does.

import (
	"slices"
	"time"

	"pinyon/engine/history"
	"pinyon/internal/govalue"
)

// pendingReturn is the time of return that a pending operation gets. It is later than any real time, but leaves
// room for a model to add a time to live without overflow.
const pendingReturn = time.Duration(1 << 62)

// withTimes returns a copy of h in which the history.Times that the inputs embed are set, or h itself if no input
// embeds one. v is the View of h.
func withTimes[In, Out any](h *history.Of[In, Out], v *history.View) (*history.Of[In, Out], error) {
	if !govalue.MayHaveTimes[In]() {
		return h, nil
	}
	clock := v.Clock()
	// The View may count time from the first call, but the model expects the times of h.
	origin := v.TimeOrigin - h.Header.TimeOrigin
	timed := h
	var in In // declared here so that it is allocated only once
	for x, i := range v.Ops {
		call, ret := clock.Interval(x)
		times := history.Times{Call: time.Duration(origin + call), Return: time.Duration(origin + ret)}
		if v.Info[x] {
			times.Return = pendingReturn
		}
		in = h.Ops[i].In
		if !govalue.SetTimes(&in, times) {
			continue
		}
		// The history's times are only the positions of its events, which would mean nothing to the model.
		if h.Untimed {
			return nil, h.Errorf(int(i), "the model's input embeds Times, but some events have no time")
		}
		if timed == h {
			timed = &history.Of[In, Out]{About: h.About, Ops: slices.Clone(h.Ops)}
		}
		timed.Ops[i].In = in
	}
	return timed, nil
}
