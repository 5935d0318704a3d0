package engine

// This file has the strategy "ignoring-hints", which keeps hints from hiding a verdict that is easy without them.
//
// Hints add to hard order, and mostly that leaves less to try. But some algorithms need hard order in a simple form,
// and a search that follows hints may get lost where it otherwise would not. So the check that the subhistory would get
// without its hints is one of the searches. What fewer edges forbid, all forbid, so a violation of that check counts.
// Its pass counts only if the order happens to obey the hints too.
//
// The command bench/hintcost measures what hints cost, for all models and oracles.

import (
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/plan"
)

// hasHints reports whether hints give any order, hard or soft.
func (j *job) hasHints() bool {
	return slices.ContainsFunc(j.Rules.Hard, isHint) || slices.ContainsFunc(j.Rules.Soft, isHint)
}

func (j *job) ignoringHints() (plan.Outcome, error) {
	return j.runWithoutHints(j.rulesWithoutHints(), plan.Auto)
}

// rulesWithoutHints returns the order that the level requires by itself.
func (j *job) rulesWithoutHints() *order.Rules {
	plain := *j.Rules
	plain.Hard = slices.DeleteFunc(slices.Clone(plain.Hard), isHint)
	plain.Soft = slices.DeleteFunc(slices.Clone(plain.Soft), isHint)
	return &plain
}

// runWithoutHints runs the strategies of an engine under plain, which comes from rulesWithoutHints. The plan will check
// the witness of a pass against the hints.
func (j *job) runWithoutHints(plain *order.Rules, engine plan.Engine) (plan.Outcome, error) {
	t := j.Task
	t.Rules = plain
	t.Engine = engine
	t.Guess = nil // the strategy initial-values has already been tried
	t.Lags = nil  // and so has lags, which may depend on the hints
	o, err := Run(t)
	o.Reason = "" // its attempts have the reasons
	return o, err
}
