package consistency

// This file applies a rule that a model imposes at every level, and that no single step of the model can test. For
// example, two SQL inserts cannot both create the same row, unless a delete can have come between them.

import (
	"pinyon/engine/history"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
)

// brokenModelRule returns the proof that v breaks a rule which its model imposes at every level, or nil.
// Subject.Refute applies that rule, and is nil for a model without one.
func brokenModelRule(s *spec.Subject, v *history.View) *spec.Proof {
	if s.Refute == nil {
		return nil
	}
	return s.Refute(v)
}

// applyRuleAndRun applies the model's own rule, and then runs the strategies. The rule is not one of them, because
// they run the table again for other levels and for parts of the history, and the rule depends on neither.
func (c *checker) applyRuleAndRun() (plan.Outcome, error) {
	proof := brokenModelRule(c.subject, c.view)
	if proof == nil {
		return c.run()
	}
	return plan.Outcome{Part: spec.Part{Kind: spec.Violation, Engine: "model", Proof: proof}}, nil
}
