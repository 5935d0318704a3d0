package porcupine

// Porcupine has no pending operations. Its users let one return after all others, with an
// output that the model accepts in every state. To treat it as pending only allows more
// orders, so a violation stands. A pass stands once the model accepts, at the end of the
// order, those that the order has left out. Any that it refuses were not pending after all.

import (
	"context"
	"math"
	"slices"

	"pinyon/engine/history"
)

// markPending marks the operations of h that precede nothing, outlast two successive
// others, and are legal in the initial state. With Like it also marks those that outlast
// fewer, since a timeout that it missed would count as a result.
func markPending(ctx context.Context, m *Model, h *calls) {
	lastCall, lastInner := int64(0), int64(math.MinInt64) // the last call, and the last of those that precede it
	for _, op := range h.Ops {
		lastCall = max(lastCall, op.Invoke)
	}
	for _, op := range h.Ops {
		if op.Return < lastCall {
			lastInner = max(lastInner, op.Invoke)
		}
	}
	for i := range h.Ops {
		op := &h.Ops[i]
		legal := func() bool { ok, _ := m.step(ctx, m.Init(), op.In.in, op.In.out); return ok }
		if op.Return > lastCall && (op.Invoke < lastInner || m.Like != "") && calmly(legal) {
			op.Outcome = history.Info
		}
	}
}

// complete appends to a witness the operations that it lacks. If the model refuses some,
// it takes back their marks and reports false.
func complete(ctx context.Context, m *Model, h *calls, witness []int32) (line []int32, ok bool) {
	if len(witness) == len(h.Ops) {
		return witness, true
	}
	placed, line := make([]bool, len(h.Ops)), slices.Clone(witness)
	var s any
	step := func(x int32) bool {
		legal, next := m.step(ctx, s, h.Ops[x].In.in, h.Ops[x].In.out)
		if legal {
			s, placed[x] = next, true
		}
		return legal
	}
	replayed := calmly(func() bool {
		s = m.Init()
		return !slices.ContainsFunc(witness, func(x int32) bool { return !step(x) })
	})
	for x := range int32(len(h.Ops)) {
		switch {
		case replayed && placed[x]:
		case replayed && calmly(func() bool { return step(x) }):
			line = append(line, x)
		default:
			h.Ops[x].Outcome = history.OK
		}
	}
	return line, len(line) == len(h.Ops)
}
