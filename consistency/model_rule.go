package consistency

// This file applies a rule that a model imposes, and that no single step of the model can test. For example,
// two SQL inserts cannot both create the same row, unless a delete can have come between them.

import (
	"pinyon/engine/plan"
	"pinyon/engine/spec"
)

// brokenModelRule returns the proof that the history breaks a rule which its model imposes at the level, or nil.
func (c *checker) brokenModelRule() *spec.Proof {
	if c.level.text != "" { // a level from a file may have any name
		return c.subject.BrokenRule(c.view, "")
	}
	return c.subject.BrokenRule(c.view, c.level.Name)
}

// applyRuleAndRun applies the model's own rule, and then runs the strategies. The rule is not one of them, because
// they run the table again for other levels and for parts of the history, where the rule need not be applied.
func (c *checker) applyRuleAndRun() (plan.Outcome, error) {
	proof := c.brokenModelRule()
	if proof == nil {
		return c.run()
	}
	return plan.Outcome{Part: spec.Part{Kind: spec.Violation, Engine: "model", Proof: proof}}, nil
}
