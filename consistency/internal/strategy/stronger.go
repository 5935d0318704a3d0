package strategy

// This file has the strategy "linearizable", a shortcut for the levels without a single order, such as causal. A
// linearization satisfies all of these levels. Most stores keep more than they are checked for, and real time
// leaves a search far fewer choices than session order does. So the strategy first checks the history for
// linearizability. A pass is converted into the evidence of the weaker level, and a violation means nothing.

import (
	"pinyon/consistency/internal/levels"
	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
	"pinyon/internal/threshold"
)

// mayBeLinearizable reports whether the shortcut is worth trying. Level.Evidence is a set of bits that says what a
// pass at the level comes with, and is 0 if a linearization is not to be converted for it. If the check is part of
// a Climb, linearizability may already have failed. A short
// history is worth it only if a linearization would account for what the level leaves unchecked.
func (c *checker) mayBeLinearizable() bool {
	return c.level.Evidence != 0 && c.question.Ordered == nil && !c.view.NoRealTime() && !c.opts.isNotLinearizable &&
		(c.view.N > threshold.Linearize || c.question.HasConditions() || c.question.UncheckedResults(c.budget) != nil)
}

// linearizationShare returns the states that each key gets in the first attempt: enough for most linearizable
// histories.
func (c *checker) linearizationShare() int64 {
	largestKey := 0
	for _, t := range c.tasks() {
		largestKey = max(largestKey, len(t.keep))
	}
	return 2000 + 10*int64(largestKey)
}

// asLinearizable looks for one linearization of all keys, and converts it into the evidence of the level, such as
// which write each read saw.
func (c *checker) asLinearizable() (o plan.Outcome, err error) {
	defer c.question.Blame(c.all(), &err)
	// p is the history as package views takes it. convert turns a linearization into a pass at this level.
	p := c.viewsProblem()
	convert, convertErr := p.Converter(c.level.Evidence)
	// The inner check looks for one order (serial) of all keys together (NoSplit), and stops at the first key that
	// fails.
	level, _ := levels.LookupLevel("linearizable")
	rules := order.NewRules(c.view)
	if convertErr != nil || level.Order(c.view, rules) != nil {
		// The strategy "views" will report what is wrong.
		return plan.CannotTell(""), nil
	}
	// The hints of the oracles must hold too.
	rules.Hard = append(rules.Hard, c.rules.Hard...)
	rules.Numberings = c.rules.Numberings
	rules.Logs = c.rules.Logs
	strict := c.asking(c.question.Variant(level, rules))
	strict.serial = true
	strict.opts.NoSplit = true
	strict.opts.Mute = true
	strict.opts.FailFast = true
	// An error, such as a cycle with the added real time, is no fault of the history.
	o, _ = strict.run()
	c.stalled = o.Budget == budget.States
	if o.Kind != spec.Consistent {
		return o, nil
	}
	// The level needs no linearization, so one that cannot be made to meet the conditions still counts.
	if better := o; strict.meetConditions(&better) == nil && better.Kind == spec.Consistent {
		o = better
	}
	part := convert(o.Witness)
	part.States = o.States
	part.Plan = o.Plan
	return plan.Outcome{Part: part, Serial: o.Witness}, nil
}

// viewsShare returns the first share of the strategy "views". If the search for a linearization has paused, the
// two take turns. The share is small because each state of that strategy takes a pass over the whole history.
// Otherwise it is 0, the whole budget.
func (c *checker) viewsShare() int64 {
	if c.stalled {
		return 16
	}
	return 0
}
