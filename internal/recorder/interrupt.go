package recorder

// This file makes a goroutine stall in the middle of a call. Some bugs, such as ABA in a lock-free structure, need
// one goroutine to stand still between two instructions while another makes whole calls. By chance that happens
// only a few times a second. So the stress tester aims a timer interrupt at a call, which stops the thread for
// some microseconds (interruptIn; only on Linux).
//
// In such a round, starter.open chooses a time. One goroutine, the target, asks for an interrupt at that time, and
// starts one of its calls just before. The other goroutines hold back one of their calls until just after, and so
// run while the target is stalled.
//
// Each goroutine has a pace (pace.go), which times its calls. Its jitter and pausing are the usual random delays,
// which such a round turns off. lastRoundCalls is the number of calls that the goroutine made in the previous round,
// and randomBelow(n) is a random number below n, or 0.

import (
	"math/bits"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"pinyon/internal/algo"
)

// minStall is the shortest gap between two readings of the clock that counts as an interrupt.
const minStall = 500 * time.Nanosecond

// A heldCall keeps one call of a goroutine from beginning until a given time.
type heldCall struct {
	// call is the number of the call among the goroutine's calls in the round, from 1. 0 holds no call.
	call  uint64
	clock *eventClock
	// until is the time on clock, in nanoseconds.
	until int64
	// calibrates says that the goroutine's own interrupt is due at about that time, so that wait can tell whether
	// it came early.
	calibrates bool
}

// aimInterrupt prepares a goroutine for a round with an interrupt at the time at. The target begins a random one
// of its calls just before that time. Each other goroutine begins one just after it, if possible not its last.
// Earlier calls run at once.
func (p *pace) aimInterrupt(clock *eventClock, at int64, isTarget bool) {
	p.jitter = 0
	p.pausing = false
	if !isTarget {
		p.held = heldCall{
			call:  1 + p.randomBelow(max(p.lastRoundCalls, 1)-1),
			clock: clock,
			until: at + int64(minStall),
		}
		return
	}
	interruptIn(time.Duration(at - clock.now() - interrupts().delay.Load()))
	// ahead is how long before the interrupt the call begins. One call may take most of p.span, the time
	// for all the goroutine's calls, or only its share, so the scale is random too. Early calls are
	// preferred, since the first has the most cache misses.
	ahead := int64(p.randomBelow(uint64(p.span)) >> p.randomBelow(uint64(1+bits.Len64(p.lastRoundCalls))))
	p.held = heldCall{
		call:       1 + p.randomBelow(1+p.randomBelow(p.lastRoundCalls)),
		clock:      clock,
		until:      at - ahead,
		calibrates: ahead < int64(minStall/4),
	}
}

// wait spins until the call may begin. It also calibrates interruptTiming.delay, which drifts by as much as a fast
// call takes. If the interrupt was due when the wait ends, and has already come, the delay is lowered by a step,
// and otherwise raised. So it settles where half of the interrupts come early.
func (h *heldCall) wait() {
	const step = 16 // nanoseconds
	now := h.clock.now()
	stalled := false
	calibrates := h.calibrates && now < h.until
	for last := now; now < h.until; last = now {
		now = h.clock.now()
		stalled = stalled || now-last > int64(minStall)
	}
	if calibrates && stalled {
		interrupts().delay.Add(-step)
	} else if calibrates {
		interrupts().delay.Add(step)
	}
}

// interruptTiming is how interruptIn behaves on this machine.
type interruptTiming struct {
	// available says that interrupts were observed.
	available bool
	// leadTime is how long in advance an interrupt must be requested.
	leadTime time.Duration
	// delay is the nanoseconds from the requested time to the stall. It may be negative, since a hypervisor may
	// deliver interrupts early.
	delay atomic.Int64
}

// interrupts returns the interruptTiming. The first call measures it, by requesting interrupts and watching the
// clock for a gap. It uses the median of the tries.
var interrupts = sync.OnceValue(func() *interruptTiming {
	const tries = 31
	const ahead = 30 * time.Microsecond
	var costs []time.Duration // of calling interruptIn
	var delays []time.Duration
	for range tries {
		start := time.Now()
		interruptIn(ahead)
		costs = append(costs, time.Since(start))
		for last, now := time.Since(start), time.Duration(0); last < 2*ahead; last = now {
			now = time.Since(start)
			if now-last > minStall && last > ahead/2 {
				delays = append(delays, last-ahead)
				break
			}
		}
	}
	if len(delays) < tries/2 || runtime.GOOS != "linux" {
		return &interruptTiming{}
	}
	cost := algo.Sorted(costs)[tries/2]
	delay := algo.Sorted(delays)[len(delays)/2]
	t := &interruptTiming{available: true, leadTime: 2*time.Microsecond + 2*cost + max(delay, 0)}
	t.delay.Store(int64(delay))
	return t
})
