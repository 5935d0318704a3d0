package porcupine

// Porcupine has no pending operations. Its users let one return after all others, with an
// output that the model accepts in every state. To treat it as pending only allows more
// orders, so a violation stands. A pass stands once the model accepts, at the end of the
// order, those that the order has left out.

import (
	"context"
	"math"
	"slices"

	"pinyon/engine/history"
)

// markPending marks the operations of h that precede nothing, outlast two successive
// others, and are legal in the initial state. With Like it also marks those that outlast
// fewer, since a timeout that it missed would count as a result.
func markPending(ctx context.Context, m *Model, h *calls) (some bool) {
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
		if op := &h.Ops[i]; op.Return > lastCall && (op.Invoke < lastInner || m.Like != "") && m.accepts(ctx, op.In) {
			op.Outcome, some = history.Info, true
		}
	}
	return some
}

// complete appends to a witness the operations that it lacks. It returns nil if the
// model refuses that.
func complete(ctx context.Context, m *Model, h *calls, witness []int32) []int32 {
	placed := make([]bool, len(h.Ops))
	for _, x := range witness {
		placed[x] = true
	}
	var line []*call
	witness = slices.Clone(witness)
	for x, is := range placed {
		if !is {
			witness = append(witness, int32(x))
		}
	}
	for _, x := range witness {
		line = append(line, h.Ops[x].In)
	}
	if !m.accepts(ctx, line...) {
		return nil
	}
	return witness
}

// accepts reports whether the calls are legal one after the other from the initial state.
func (m *Model) accepts(ctx context.Context, line ...*call) (ok bool) {
	return calmly(func() bool {
		s := m.Init()
		for _, c := range line {
			if ok, s = m.step(ctx, s, c.in, c.out); !ok {
				return false
			}
		}
		return true
	})
}
