package engine

import (
	"pinyon/engine/internal/revisions"
	"pinyon/engine/order"
	"pinyon/engine/spec"
)

// byRevisions is the solver for models with spec.Revisions.
func byRevisions(t Task, g func() *order.Graph, stop func() bool) spec.Part {
	tooLarge := func(bytes int64) bool {
		return t.Limits.Memory > 0 && bytes > t.Limits.Memory || t.Limits.Heap != nil && liveHeap() > t.Limits.Heap()
	}
	return revisions.Decide(revisions.Problem{Rules: t.Rules, Machine: t.Machine, Graph: g, Stop: stop, States: t.Limits.States, TooLarge: tooLarge})
}
