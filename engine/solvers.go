package engine

import (
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/paths"
	"pinyon/engine/spec"
)

// A solver decides one object from what its model says about the operations,
// such as which write a result names. Unlike a fast path, it may search.
//
// g is the hard order, which has no cycle; g returns nil once the budget is stopped.
// The result names the solver in Engine, or leaves it empty if the model has no
// such description. It sets Kind and States, and with them Witness, Proof, or for
// Unknown the Reason. The witness is checked here.
type solver func(t Task, g func() *order.Graph) spec.Part

// solvers are tried in order, after the fast paths and before the search.
var solvers = []solver{byRevisions, byCells}

// bySolver reports whether a solver decided the part; otherwise part.Tried says
// what was tried.
func (t Task) bySolver(part *spec.Part, p *paths.Problem) bool {
	if keys := t.Rules.View.Key; t.NoPaths || slices.Min(keys) != slices.Max(keys) {
		return false
	}
	for _, solve := range solvers {
		found := solve(t, p.Graph)
		if found.Engine == "" {
			continue
		}
		if found.Kind == spec.Consistent && p.Check(found.Witness, p.Steps) != nil && !t.Budget.Stopped() {
			found.Kind, found.Reason = spec.Unknown, "the order that it found does not hold"
		}
		if t.Budget.Stopped() {
			return false
		}
		if found.Kind == spec.Unknown {
			if part.Tried != "" {
				part.Tried += "; "
			}
			part.Tried += found.Engine + ": " + found.Reason
			continue
		}
		part.Engine, part.Kind, part.States = found.Engine, found.Kind, found.States
		part.Witness, part.Proof = found.Witness, found.Proof
		if found.Kind == spec.Violation && found.Proof.Words == "" && narrow(p.Graph()) {
			t.explain(part, -1, func() *spec.Explanation { return t.retell() })
		}
		return true
	}
	return false
}

// narrow reports whether so few operations can be open at once that a short search
// has a chance to retell a violation.
func narrow(g *order.Graph) bool {
	const most = 12
	if g == nil {
		return false
	}
	open := len(g.Chains)
	for _, pending := range g.Optional {
		if pending {
			open++
		}
	}
	return open <= most
}
