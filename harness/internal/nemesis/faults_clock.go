package nemesis

// This file makes the clocks of nodes wrong, and verifies each such fault from the node's own reading. A store with
// Clocks is asked to step them. Any other clock, and any that is to drift, is changed by wallclock.go.

import (
	"context"
	"fmt"
	"time"

	"pinyon/faultnet"
	"pinyon/harness/internal/cluster"
	"pinyon/harness/internal/wallclock"
)

// glanceAtClock is how long a node's readings are watched where none need be wrong.
const glanceAtClock = 20 * time.Millisecond

// clockFault implements faultnet.Clock.
var clockFault = nodeFault{begin: beginClockFault, end: endClockFault, probe: probeClock}

// ownClock returns the store's clocks, and the address of the node, if the store applies this fault by itself.
func ownClock(h *hit) (clocked Clocks, address string, ok bool) {
	clocked = h.cluster.store.Clocks
	return clocked, h.cluster.Address(faultnet.Link{From: cluster.Admin, To: h.node}), clocked != nil && h.step.Drift == 0
}

func beginClockFault(ctx context.Context, h *hit) error {
	if clocked, address, ok := ownClock(h); ok {
		return clocked.Shift(ctx, address, h.step.Offset)
	}
	return h.cluster.skewWallClock(h.node, wallclock.Skew{Offset: h.step.Offset, Drift: h.step.Drift, Since: time.Now()})
}

func endClockFault(ctx context.Context, h *hit) error {
	if clocked, address, ok := ownClock(h); ok {
		return clocked.Shift(ctx, address, 0)
	}
	noteWrongReading(ctx, h, glanceAtClock) // a drifting clock is now at its worst
	return h.cluster.setWallClock(h.node, wallclock.Skew{})
}

// probeClock reports whether the node's clock is wrong while the fault is in place, and right otherwise.
func probeClock(ctx context.Context, h *hit, inPlace bool) bool {
	clocked, address, ok := ownClock(h)
	switch {
	case ok:
		var want time.Duration
		if inPlace {
			want = h.step.Offset
		}
		got, err := clocked.Offset(ctx, address)
		return err == nil && got == want
	case inPlace:
		return noteWrongReading(ctx, h, h.step.For)
	}
	return h.cluster.Process(h.node).Alive() && h.cluster.observeWallClock(ctx, h.node, glanceAtClock) == 0
}

// noteWrongReading waits until the node reads a wrong time, and makes that the effect of the fault. It returns false if
// the node has not done so within the limit.
func noteWrongReading(ctx context.Context, h *hit, limit time.Duration) bool {
	ahead := h.cluster.observeWallClock(ctx, h.node, limit)
	if ahead == 0 {
		return false
	}
	direction := "ahead"
	if ahead < 0 {
		direction = "behind"
	}
	h.effect = fmt.Sprintf("the node read a time that was %v %s", ahead.Abs().Round(time.Millisecond), direction)
	return true
}
