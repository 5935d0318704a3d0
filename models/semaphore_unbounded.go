package models

import (
	"fmt"
	"math"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// The semaphore of fptlin starts without permits, and anyone may add one at any time.
// Its logs are read as a bag of permits, with enqueue for INCR and dequeue for DECR.

var loggedPermit = history.String("permit")

func unboundedOps() []operation[SemaphoreIn, history.Value] {
	return []operation[SemaphoreIn, history.Value]{{
		OpDoc: OpDoc{F: "enqueue", In: "a permit"},
		in: func(v history.Value) (SemaphoreIn, string) {
			return ReleasePermits(1), unless(v == loggedPermit, got(loggedPermit))
		},
		out: noOutput[history.Value],
	}, {
		OpDoc: OpDoc{F: "dequeue", Out: "a permit, or null"},
		in:    noInput(TryAcquirePermits(1)), out: func(r recorded) (history.Value, bool, string) {
			return history.Bool(r.out == loggedPermit), true, unless(r.out == loggedPermit || r.out == history.Null, got(loggedPermit)+" or null")
		},
	}}
}

func unboundedSemaphore(initial history.Value) (spec.Model[int64, SemaphoreIn, history.Value], error) {
	n, err := initialPermits(initial, 0)
	m := Semaphore(math.MaxInt64)
	m.Init = func() int64 { return n }
	m.Describe = func(s int64) string { return fmt.Sprintf("%d free", s) }
	m.Why = func(s int64, _ SemaphoreIn, _ *history.Value) string {
		return fmt.Sprintf("the number of free permits is %d", s)
	}
	m.Refusable = func(in SemaphoreIn, out *history.Value) bool { return in.F != "release" && out != nil }
	return m, err
}
