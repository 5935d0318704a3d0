package engine

// This file has the strategy "ignoring-hints", which keeps hints from hiding a verdict that is easy without them.
//
// Hints add to hard order, and mostly that leaves less to try. But some algorithms need hard order in a simple form,
// and a search that follows hints may get lost where it otherwise would not. So as long as a subhistory has hints, no
// solver or search gets the whole budget. They take turns with the check that the subhistory would get without its
// hints. What fewer edges forbid, all forbid, so a violation of that check counts. Its pass counts only if the order
// happens to obey the hints too; otherwise the strategies that follow hints have the budget to themselves.
//
// The command bench/hintcost measures what hints cost, for all models and oracles.

import (
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/plan"
)

// withTurnsWithoutHints appends the strategy "ignoring-hints" to a table, and makes the others pause for it. They
// also pause for the strategies that come before them if pending writes expire or reads may be late.
func withTurnsWithoutHints(table []strategy) []strategy {
	table = append(table, strategy{
		Name: "ignoring-hints", Proves: plan.Both, Guesses: true,
		Applies: plan.If((*job).mayIgnoreHints), Run: (*job).ignoringHints,
		Doc: "hints, and still no verdict: runs this table without them, in turns with the solvers and searches",
	})
	for i := range table {
		ownShare := table[i].Share
		table[i].Share = func(j *job) (states int64) {
			if ownShare != nil {
				states = ownShare(j)
			}
			if states == 0 && (j.mayIgnoreHints() || j.Engine.Has(plan.Auto) && (j.hasExpiry() || j.leadsWithJIT())) {
				return j.firstShare()
			}
			return states
		}
	}
	return table
}

// firstShare returns the states for the first turn of a strategy. They are enough wherever hints really help.
func (j *job) firstShare() int64 {
	n := j.Rules.View.N
	// Under --max-staleness, a state of the general search costs time in proportion to the length of the history, since
	// many reads have a chain of their own.
	const longestAtFullShare = 500
	if j.Lags != nil && n > longestAtFullShare && !j.hasHints() {
		return statesBeforeStuck(n) * longestAtFullShare / int64(n)
	}
	return statesBeforeStuck(n)
}

// hasHints reports whether hints give any order, hard or soft.
func (j *job) hasHints() bool {
	return slices.ContainsFunc(j.Rules.Hard, isHint) || slices.ContainsFunc(j.Rules.Soft, isHint)
}

func (j *job) mayIgnoreHints() bool { return j.Engine.Has(plan.Auto) && j.hasHints() }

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
