package engine

import (
	"pinyon/engine/internal/revisions"
	"pinyon/engine/order"
	"pinyon/engine/spec"
)

// byRevisions is the solver for models with spec.Revisions.
func byRevisions(t Task, g func() *order.Graph) spec.Part {
	return revisions.Decide(revisions.Problem{Rules: t.Rules, Machine: t.Machine, Graph: g, Budget: t.Budget})
}
