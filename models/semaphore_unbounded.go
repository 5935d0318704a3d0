package models

// This file is the variant of the model semaphore for the logs of fptlin, another linearizability checker. Its
// semaphore starts without permits, and anyone may add one at any time, without limit. The importer of those logs
// writes the operation INCR as an enqueue of the element "permit", and DECR as a dequeue that returns "permit", or null
// if there was none.

import (
	"fmt"
	"math"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/models/internal/decode"
)

// unboundedOps decodes an enqueue as the release of one permit, and a dequeue as an attempt to acquire one.
func unboundedOps() []decode.Operation[SemaphoreIn, history.Value] {
	permit := decode.Word("permit")
	return []decode.Operation[SemaphoreIn, history.Value]{{
		OpDoc: OpDoc{F: "enqueue"},
		Takes: permit, Input: decode.Always(SemaphoreIn{F: "release", N: 1}), Returns: decode.Done,
	}, {
		OpDoc: OpDoc{F: "dequeue"},
		Takes: decode.Nothing, Input: decode.Always(SemaphoreIn{F: "try-acquire", N: 1}),
		Returns: decode.OneOf(permit.Means(history.True), decode.Null.Means(history.False)),
	}}
}

// unboundedSemaphore returns the model, whose state is the number of free permits. It is the ordinary semaphore with
// the largest possible capacity, so a release is always legal.
func unboundedSemaphore(initial history.Value) (spec.Model[int64, SemaphoreIn, history.Value], error) {
	n, err := initialPermits(initial, 0) // 0 is the default
	m := Semaphore(math.MaxInt64)
	m.Init = func() int64 { return n }
	m.Describe = func(s int64) string { return fmt.Sprintf("%d free", s) }
	m.Why = func(s int64, _ SemaphoreIn, _ *history.Value) string {
		return fmt.Sprintf("the number of free permits is %d", s)
	}
	m.Refusable = func(in SemaphoreIn, out *history.Value) bool { return in.F != "release" && out != nil }
	return m, err
}
