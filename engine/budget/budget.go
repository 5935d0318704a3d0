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
	"unsafe"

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

// meter is what all the work of one check shares. As a context it leads to itself, so the
// budget reaches through functions that take nothing else.
type meter struct {
	context.Context
	heap          *heap
	states, bytes atomic.Int64 // see Report
}

type heapKey struct{}

// Value implements context.Context.
func (m *meter) Value(key any) any {
	if key == (heapKey{}) {
		return m.heap
	}
	return m.Context.Value(key)
}

// Stopped is what a spec.Interruptible machine asks. It may serve several pieces of work.
func (m *meter) Stopped() bool { return m.Err() != nil || m.heap.full.Load() }

// Start starts the clock, and watches the heap until end is called. memory is in bytes.
// A limit that is not positive does not apply. If ctx comes from another Budget, the time
// and memory of that one hold too.
func Start(ctx context.Context, timeout time.Duration, states, memory int64) (b Budget, end func()) {
	m, cancel := &meter{Context: ctx}, func() {}
	if timeout > 0 {
		m.Context, cancel = context.WithTimeout(ctx, timeout)
	}
	b = Budget{States: states, Memory: memory, Forget: true, meter: m}
	if outer, ok := ctx.Value(heapKey{}).(*heap); ok && outer.budget > 0 {
		if m.heap = outer; memory <= 0 || memory > outer.budget {
			b.Memory = outer.budget
		}
		return b.Renew(), cancel
	}
	m.heap = watch(memory)
	return b, func() { m.heap.unwatch(); cancel() }
}

// Context is done when time is up or the check is cancelled.
func (b Budget) Context() context.Context {
	if b.meter == nil {
		return context.Background()
	}
	return b.meter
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
	return b.meter != nil && (b.meter.Err() != nil || b.meter.heap.alarms.Load() != b.alarms)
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

// Reason says in words that something ran out.
func Reason(ranOut string) string {
	if ranOut == Cancelled {
		return ranOut
	}
	return "the " + ranOut + " budget ran out"
}

// Run runs f. It returns "", or what ran out if Check, Reserve or the step of a
// spec.Interruptible machine ended f.
func (b Budget) Run(f func()) (ranOut string) {
	if spec.Interrupted(f) {
		return b.Why(0)
	}
	return ""
}

// Catch, when deferred, makes a function its own Run: it returns the results that it has
// set so far.
func Catch() {
	if r := recover(); r != nil && r != any(spec.ErrInterrupted) {
		panic(r)
	}
}

// Check ends the enclosing Run if b is stopped.
func (b Budget) Check() {
	if b.Stopped() {
		panic(spec.ErrInterrupted)
	}
}

// Fits reports whether so many more bytes can be allocated. Ask before an allocation that
// can be much larger than the history: the watcher of the heap would be too late.
func (b Budget) Fits(bytes int64) bool {
	return !b.Spent(0, bytes) && (b.meter == nil || b.meter.heap.fits(bytes))
}

// Reserve ends the enclosing Run unless so many more bytes fit.
func (b Budget) Reserve(bytes int64) {
	if !b.Fits(bytes) {
		panic(spec.ErrInterrupted)
	}
}

// Append is append for a list that can outgrow the budget. It reserves what it allocates.
func Append[T any](b Budget, list []T, x T) []T {
	if n := len(list); n == cap(list) {
		b.Reserve(int64(n+n/4) * int64(unsafe.Sizeof(x)))
	}
	return append(list, x)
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
