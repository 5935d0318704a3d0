package paths_test

import (
	"testing"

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
