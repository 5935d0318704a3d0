package strategy

import (
	"errors"
	"slices"

	"pinyon/consistency/internal/levels"
	"pinyon/consistency/internal/question"
	"pinyon/engine/brute"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
	"pinyon/internal/leveldef"
)

// byBruteForce decides with the reference implementation, which tries every order: for
// small histories and for doubt.
func (c *checker) byBruteForce() (o plan.Outcome, err error) {
	completed := slices.Contains(c.view.Info, false)
	if len(c.rules.Findings) > 0 && completed {
		o, err = c.byOrder()
		o.Engine = "brute"
		return o, err
	}
	s := c.question.InterruptibleSubject(c.budget.Context())
	s.View = c.view
	consistent, line, err := c.bruteDecide(s)
	switch o.Engine = "brute"; {
	case errors.Is(err, brute.ErrTooLarge):
		o.Kind, o.Reason = spec.Unknown, err.Error()
	case err != nil:
		return o, c.question.Failure(c.all(), err)
	case !completed:
		o.Kind, o.Reason = spec.Vacuous, "no operation completed"
	case consistent:
		o.Kind, o.Witness = spec.Consistent, line
	default:
		o.Kind, o.Proof = spec.Violation, &spec.Proof{Kind: spec.ProofExhausted}
	}
	return o, nil
}

// bruteDecide asks the reference by the level's name, so that it builds the order
// from its own definition; a user's level has none and is taken as it is.
func (c *checker) bruteDecide(s *spec.Subject) (bool, []int32, error) {
	isDefined := !c.level.IsInOneOrder() && !c.question.HasSetbacks() // the definitions know nothing of exact positions
	if c.level.Entitled != nil && isDefined {
		definition := leveldef.PerOperation(c.level.Name, c.level.Entitled)
		return brute.DecideDefinition(s, c.withConditions(definition, s), c.hinted)
	}
	name := c.level.Name
	if name == levels.RepeatableRead && !levels.HasScans(s) { // without scans there are no phantoms
		name = "serializable"
	}
	if _, err := levels.LookupLevel(name); err == nil && isDefined {
		d, err := leveldef.Define(name)
		if err != nil {
			return false, nil, err
		}
		return brute.DecideDefinition(s, c.withConditions(d, s), c.hinted)
	}
	hard := func(a, b int32) bool { _, ok := levels.Edge(c.rules.Hard, a, b); return ok }
	return brute.DecideFunc(s, hard, c.level.Validity)
}

// withConditions adds the conditions of the check (conditions.go) to a definition.
func (c *checker) withConditions(d leveldef.Definition, s *spec.Subject) leveldef.Definition {
	if c.question.HasWindow() {
		d = leveldef.WithHints(d)
	}
	if !c.rules.HasConditions() {
		return d
	}
	fits := question.NumberingTest(c.budget.Context(), s, c.rules.Hard, c.rules)
	return leveldef.WithCondition(d, func(_ *history.View, order []int32) bool { return fits(order) })
}

// hinted is the hard order of the oracles alone.
func (c *checker) hinted(a, b int32) bool {
	return slices.ContainsFunc(c.rules.Hard, func(s order.Source) bool { return s.Hint && s.Precedes(a, b) })
}
