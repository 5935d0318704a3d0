// Package budget limits the time, states and memory of a check. Every decider,
// explainer and analysis takes a Budget, and asks it in each loop that can run long.
//
// There are two ways to ask. Code that has something to say when it is cut short, such
// as how far it came, tests Stopped or Spent and returns. Other code calls Check or
// Reserve, which unwind to the nearest Run, so that no partial result is ever used.
package budget

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"pinyon/engine/spec"
)

// What can run out, as spec.Part.Budget names it.
const (
	Time      = "time"
	States    = "states"
	Memory    = "memory"
	Cancelled = "cancelled"
)

// Budget is what one piece of work may spend. The zero value has no limit. Copies share
// the deadline and the heap; each has its own States and Memory.
type Budget struct {
	States int64 // 0: no limit
	Memory int64 // bytes, as the work counts them itself; 0: no limit
	Forget bool  // there is no more memory to be had: a search forgets states rather than stop

	meter  *meter // nil: no deadline, and the heap is not watched
	alarms int64  // of the heap, before this piece of work began
}

// meter is what all the work of one check shares.
type meter struct {
	ctx           context.Context
	heap          heap
	states, bytes atomic.Int64 // see Report
}

// Start starts the clock, and watches the heap until end is called. memory is in bytes.
// A limit that is not positive does not apply.
func Start(ctx context.Context, timeout time.Duration, states, memory int64) (b Budget, end func()) {
	m, cancel := &meter{ctx: ctx}, func() {}
	if timeout > 0 {
		m.ctx, cancel = context.WithTimeout(ctx, timeout)
	}
	m.heap.watch(memory)
	return Budget{States: states, Memory: memory, Forget: true, meter: m}, func() { m.heap.unwatch(); cancel() }
}

// Context is done when time is up or the check is cancelled.
func (b Budget) Context() context.Context {
	if b.meter == nil {
		return context.Background()
	}
	return b.meter.ctx
}

// Share returns b with at most so many states, which must be positive.
func (b Budget) Share(states int64) Budget {
	if b.States <= 0 || states < b.States {
		b.States = states
	}
	return b
}

// Divide returns the budget of one of several workers. Work that exceeds its part of
// the memory stops, and can be tried again alone.
func (b Budget) Divide(workers int) Budget {
	if workers > 1 && b.Memory > 0 {
		b.Memory, b.Forget = max(1, b.Memory/int64(workers)), false
	}
	return b
}

// Renew returns b for a new piece of work, which a heap that was full earlier does not
// stop. That work must not rely on anything that was cut short.
func (b Budget) Renew() Budget {
	if b.meter != nil {
		b.alarms = b.meter.heap.settle()
	}
	return b
}

// Stopped reports whether time is up, the check is cancelled, or the heap has been full
// since Start or Renew. Once true, it stays true. It takes a few nanoseconds.
func (b Budget) Stopped() bool {
	return b.meter != nil && (b.meter.ctx.Err() != nil || b.meter.heap.alarms.Load() != b.alarms)
}

// Spent reports whether work that has taken so many states and holds so many bytes must end.
func (b Budget) Spent(states, bytes int64) bool {
	return b.States > 0 && states > b.States || b.Memory > 0 && bytes > b.Memory || b.Stopped()
}

// Why names what ran out for work that had to end after so many states.
func (b Budget) Why(states int64) string {
	switch err := b.Context().Err(); {
	case errors.Is(err, context.DeadlineExceeded):
		return Time
	case err != nil:
		return Cancelled
	case b.States > 0 && states > b.States:
		return States
	}
	return Memory
}

// Run runs f. It returns "", or what ran out if Check, Reserve or the step of a
// spec.Interruptible machine ended f.
func (b Budget) Run(f func()) (ranOut string) {
	if spec.Interrupted(f) {
		return b.Why(0)
	}
	return ""
}

// Check ends the enclosing Run if b is stopped.
func (b Budget) Check() {
	if b.Stopped() {
		panic(spec.ErrInterrupted)
	}
}

// Reserve ends the enclosing Run unless so many more bytes fit. Call it before an
// allocation that can be much larger than the history: the watcher would be too late.
func (b Budget) Reserve(bytes int64) {
	if b.Spent(0, bytes) || b.meter != nil && !b.meter.heap.fits(bytes) {
		panic(spec.ErrInterrupted)
	}
}

// Crowded reports whether the heap is nearly full. Work that can free memory should do
// so at once, and then ask Relieved.
func (b Budget) Crowded() bool { return b.meter != nil && b.meter.heap.crowded.Load() }

// Relieved collects garbage, and reports whether half of the room is free again.
func (b Budget) Relieved() bool { return b.meter == nil || b.meter.heap.relieved() }

// Report adds to the states visited and the bytes held, for a display of progress.
func (b Budget) Report(states, bytes int64) {
	if b.meter != nil {
		b.meter.states.Add(states)
		b.meter.bytes.Add(bytes)
	}
}

// Progress returns the sums of what was reported since Start.
func (b Budget) Progress() (states, bytes int64) {
	if b.meter == nil {
		return 0, 0
	}
	return b.meter.states.Load(), b.meter.bytes.Load()
}
