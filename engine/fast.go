package engine

import (
	"pinyon/engine/paths"
	"pinyon/engine/spec"
)

// Fast is Decide without a search: it asks the fast paths alone. The part is
// Unknown where none of them can tell. The caller has seen that hard order has
// no circle, and that an operation has an answer.
func Fast(t Task) (spec.Part, error) {
	part := spec.Part{Ops: t.Rules.View.N, Kind: spec.Unknown}
	t.byPath(&part, &paths.Problem{Rules: t.Rules, Machine: t.Machine, Budget: t.Budget}, paths.All)
	return part, nil
}
