package proof

// This file hands the hard order of the oracles, or of a level in Go, to the verifier, which cannot import engine/order.

import (
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/verify"
	"pinyon/internal/algo"
)

// precedesIn returns a function that tells whether the rules require operation a to precede b.
func precedesIn(rules *order.Rules) func(a, b int32) bool {
	return func(a, b int32) bool {
		return slices.ContainsFunc(rules.Hard, func(s order.Source) bool { return s.Precedes(a, b) })
	}
}

// relationsIn returns the same order as precedesIn, with the forms that spare the verifier a test of all pairs.
func relationsIn(rules *order.Rules) []verify.Relation {
	return algo.Map(rules.Hard, func(s order.Source) verify.Relation {
		described := verify.Relation{Precedes: s.Precedes}
		relation := s.Relation
		if limited, ok := relation.(interface {
			WithinKeys() (order.Relation, []int32)
		}); ok {
			relation, described.Group = limited.WithinKeys()
		} else if clock, ok := relation.(*order.Clock); ok { // a clock is limited to keys by its own groups
			described.Group = clock.Within
			described.Out = clock.Out
			described.In = clock.In
		}
		if edges, ok := relation.(*order.Edges); ok {
			described.Successors = edges.To
		}
		return described
	})
}
