package paths_test

import (
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/models"
)

// Pending dequeues have taken every second element, which is too many for one pass over the history each. With one such
// dequeue fewer, an element is lost.
func TestManyElementsThatPendingRemovalsTook(t *testing.T) {
	effort.Slow(t)
	for missing, want := range []spec.Kind{spec.Consistent, spec.Violation} {
		var ops []queueOp
		for i := range 3000 {
			now := 10 * int64(i)
			ops = append(ops, enqueue(0, 2*i+1, now, now+1), enqueue(0, 2*i+2, now+2, now+3))
			if i >= missing {
				ops = append(ops, lost(dequeue(i+1, 0, now+4, now+5)))
			}
			ops = append(ops, dequeue(0, 2*i+2, now+6, now+7))
		}
		s := queueOf(t, models.Queue(), ops...)
		if got, tried := try(s, rules(s)); got.Kind != want {
			t.Errorf("%d dequeues missing: %v, want %v; %s", missing, got.Kind, want, tried)
		}
	}
}

// On a stack, each element that a pending pop took is in conflict with the one below it, which may be much older.
func TestManyElementsThatPendingPopsTook(t *testing.T) {
	const depth = 3000
	for missing, want := range []spec.Kind{spec.Consistent, spec.Violation} {
		var ops []event
		add := func(op event) {
			op.call = 10 * int64(len(ops))
			op.ret = op.call + 5
			ops = append(ops, op)
		}
		for i := range depth {
			add(event{f: "push", value: 1 + i})
		}
		for i := range depth {
			add(event{f: "push", value: depth + 1 + i})
			if i >= missing {
				add(event{process: 1 + i, f: "pop", lost: true})
			}
			add(event{f: "pop", out: []int{depth - i}})
		}
		s := subject("stack", ops, history.TiesConcurrent)
		if got, tried := try(s, rules(s)); got.Kind != want {
			t.Errorf("%d pops missing: %v, want %v; %s", missing, got.Kind, want, tried)
		}
	}
}
