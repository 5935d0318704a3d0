package budget

// This file has the type Budget: how a check starts one, how it is divided, and how work asks whether it must
// stop.

import (
	"context"
	"errors"
	"sync/atomic"
	"time"
	"unsafe"

	"pinyon/engine/spec"
)

// The limits that can run out. These names appear in verdicts, as spec.Part.Budget.
const (
	Time      = "time"
	States    = "states"
	Memory    = "memory"
	Cancelled = "cancelled"
)

// Budget is what one piece of work may spend. The zero value has no limit. It is passed by value: all copies share
// the deadline and the watcher of the heap, but each has its own States and Memory.
type Budget struct {
	// States limits the work, in nodes of a search or a like amount. The work counts them itself. 0: no limit.
	States int64
	// Memory limits the bytes that the work knows it holds, apart from the limit on the whole heap. 0: no limit.
	// It may be DefaultLimit.
	Memory int64
	// Forget says that the work has all the memory there is. A search that reaches the limit should then drop old
	// entries of its memo and go on. Without Forget it should stop, and will be run again with more; see Divide.
	Forget bool

	// givenStates is the limit that the caller of Start has set. If States is less, it is only a share.
	givenStates int64
	// shared is nil if there is no deadline and the heap is not watched.
	shared *shared
	// alarmsAtStart is how often the heap had been found full before this piece of work began.
	alarmsAtStart int64
}

// shared is what all the work of one check, or of one Fork, has in common. It is also a context, which ends at the
// deadline. Start recognizes such a context, so the limits carry over through functions that take only a context.
type shared struct {
	context.Context
	*totals
	heap    *heapWatcher
	meter   Meter
	running *Search // the innermost one that is running, or nil
}

// totals is what a check has in common with all its forks.
type totals struct {
	// The sums of what was given to Report.
	states, bytes atomic.Int64
	// These say that some work has needed more than the caller of Start allows; see Reached.
	lackedStates, lackedMemory atomic.Bool
}

// heapKey is the context key under which a shared provides its *heapWatcher.
type heapKey struct{}

// Value implements context.Context.
func (m *shared) Value(key any) any {
	switch key {
	case heapKey{}:
		return m.heap
	case meterKey{}:
		return &m.meter
	}
	return m.Context.Value(key)
}

// Stopped reports whether time is up or the heap is full now. A model that was wrapped by spec.Interruptible looks
// for this method on its context, and asks it before each step. Unlike Budget.Stopped it can become false again,
// because one model may serve several pieces of work.
func (m *shared) Stopped() bool {
	m.charge(1)
	return m.Err() != nil || m.heap.full.Load()
}

// Start starts the clock, and watches the heap until end is called. memory is in bytes. A limit that is not
// positive does not apply. If ctx comes from the Context of another Budget, the limits of that Budget on time, work
// and memory hold too, and end charges the work to it.
func Start(ctx context.Context, timeout time.Duration, states, memory int64) (b Budget, end func()) {
	s := &shared{Context: ctx, totals: &totals{}}
	outerMeter, _ := ctx.Value(meterKey{}).(*Meter)
	s.meter.startWithin(outerMeter)
	cancel := func() {}
	if timeout > 0 {
		s.Context, cancel = context.WithTimeout(ctx, timeout)
	}
	finish := func() {
		s.meter.chargeOuter()
		cancel()
	}
	b = Budget{States: states, Memory: memory, Forget: true, givenStates: states, shared: s}
	if outer, ok := ctx.Value(heapKey{}).(*heapWatcher); ok && outer.budget > 0 {
		s.heap = outer
		if memory <= 0 || memory == DefaultLimit || memory > InBytes(outer.budget) {
			b.Memory = outer.budget
		}
		return b.Renew(), finish
	}
	s.heap = watchHeap(memory)
	return b, func() { s.heap.stop(); finish() }
}

// Context is done when time is up or the check is cancelled.
func (b Budget) Context() context.Context {
	if b.shared == nil {
		return context.Background()
	}
	return b.shared
}

// Share returns b limited to at most so many states, which must be positive.
func (b Budget) Share(states int64) Budget {
	if b.States <= 0 || states < b.States {
		b.States = states
	}
	return b
}

// Divide returns the budget for one of several workers that run at once. Each gets an equal part of the memory.
// Work that exceeds its part stops, and the caller can run it again alone.
func (b Budget) Divide(workers int) Budget {
	if workers > 1 && b.Memory > 0 {
		b.Memory = max(1, InBytes(b.Memory)/int64(workers))
		b.Forget = false
	}
	return b
}

// Renew returns b for a new piece of work, which is not stopped just because the heap was full earlier. The new
// work must not rely on anything that was cut short then.
func (b Budget) Renew() Budget {
	if b.shared != nil {
		b.alarmsAtStart = b.shared.heap.clearAlarm() - b.shared.missedAlarms()
	}
	return b
}

// Stopped reports whether time is up, the check is cancelled, or the heap has been full
// since Start or Renew, other than during a Pause. Once true, it stays true. It takes a few nanoseconds.
func (b Budget) Stopped() bool { return b.shared.stoppedSince(b.alarmsAtStart) }

// stoppedSince is Budget.Stopped without a copy of the Budget, which would take longer than the rest. m may be nil.
func (m *shared) stoppedSince(alarms int64) bool {
	if m == nil {
		return false
	}
	m.charge(1)
	return m.Err() != nil || m.heap.alarms.Load()-m.missedAlarms() != alarms
}

// Spent reports whether work that has taken so many states and holds so many bytes must end.
func (b Budget) Spent(states, bytes int64) bool {
	switch {
	case b.States > 0 && states > b.States:
		b.Note(States)
	case b.Memory > 0 && !b.FitsAnyMachine(bytes) && bytes > InBytes(b.Memory):
		b.Note(Memory)
	default:
		return b.Stopped()
	}
	return true
}

// Note records, for Reached, that the named limit of b has ended some work. Work that asks Spent or Fits need not call
// it.
func (b Budget) Note(ranOut string) {
	switch {
	case b.shared == nil:
	case ranOut == States && b.States > 0 && b.States == b.givenStates:
		b.shared.lackedStates.Store(true)
	case ranOut == Memory && b.Forget:
		b.shared.lackedMemory.Store(true)
	}
}

// Reached names a limit given to Start that has cut some work short, or returns "". A Share that runs out does
// not count, since it would do so under any larger limits too. Nor does a heap that was full before b was renewed.
func (b Budget) Reached() string {
	switch {
	case b.shared == nil:
		return ""
	case b.Stopped() || b.shared.lackedMemory.Load():
		return b.Why(0)
	case b.shared.lackedStates.Load():
		return States
	}
	return ""
}

// Why names the limit that ended a piece of work after so many states. Call it only if the work had to end: it
// answers Memory whenever no other limit explains that. Given 0 states, it leaves the limit of states aside.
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

// Reason turns the name of a limit that ran out into a phrase for the user.
func Reason(ranOut string) string {
	if ranOut == Cancelled {
		return ranOut
	}
	return "the " + ranOut + " budget ran out"
}

// Run calls f, and returns "" if f finishes. Check, Reserve and the step of a spec.Interruptible model can end f
// early, by a panic with spec.ErrInterrupted. Run recovers from that panic, and returns the name of the limit that
// ran out.
func (b Budget) Run(f func()) (ranOut string) {
	if spec.Interrupted(f) {
		return b.Why(0)
	}
	return ""
}

// Catch is a deferred alternative to Run. If the budget interrupts the function that deferred it, that function
// returns normally, with its named results as they are at that moment.
func Catch() {
	if r := recover(); r != nil && r != any(spec.ErrInterrupted) {
		panic(r)
	}
}

// Check ends the enclosing Run if b is stopped.
func (b Budget) Check() {
	if b.shared.stoppedSince(b.alarmsAtStart) {
		panic(spec.ErrInterrupted)
	}
}

// Fits reports whether so many more bytes can be allocated. Ask before an allocation that can be much larger than
// the history, because the watcher of the heap would notice it too late.
func (b Budget) Fits(bytes int64) bool {
	if b.Spent(0, bytes) {
		return false
	}
	fits := b.shared == nil || b.shared.heap.fits(bytes)
	if !fits {
		b.Note(Memory)
	}
	return fits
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
		// append grows a large slice by about a quarter.
		b.Reserve(int64(n+n/4) * int64(unsafe.Sizeof(x)))
	}
	return append(list, x)
}

// Crowded reports whether the heap is nearly full. Work that can free memory should do so at once, and then call
// Relieved.
func (b Budget) Crowded() bool { return b.shared != nil && b.shared.heap.crowded.Load() }

// Relieved collects garbage, and reports whether the heap has shrunk to less than halfway between its size at the
// start of the check and the size at which it is crowded.
func (b Budget) Relieved() bool { return b.shared == nil || b.shared.heap.relieved() }

// Report adds to the states visited and the bytes held, for a display of progress. bytes may be negative.
func (b Budget) Report(states, bytes int64) {
	if b.shared != nil {
		b.shared.states.Add(states)
		b.shared.bytes.Add(bytes)
	}
}

// Progress returns the sums of what was reported since Start.
func (b Budget) Progress() (states, bytes int64) {
	if b.shared == nil {
		return 0, 0
	}
	return b.shared.states.Load(), b.shared.bytes.Load()
}
