package strategy

// This file checks a history of transactions a second time after it has passed, with what its statements say about the
// existence of rows (spec.RowClaims). That description rests on assumptions, so the result is at most a warning.

import (
	"fmt"
	"strings"

	"pinyon/consistency/internal/question"
	"pinyon/engine/plan"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/remark"
)

// The second check may take as many states as the first, plus rowCheckStates, plus rowCheckStatesEach for each
// transaction.
const rowCheckStates, rowCheckStatesEach = 20_000, 100

// maxRowSuspects is how many transactions the warning names.
const maxRowSuspects = 4

// warnOfRowCounts adds a warning to a pass o, unless the level also allows what the statements say they found.
func (c *checker) warnOfRowCounts(o *plan.Outcome) {
	iso := c.level.Isolation
	if o.Kind != spec.Consistent || c.subject.RowClaims == nil || iso == nil ||
		iso.Strength == txn.ReadUncommitted || c.level.Validity.Over != nil {
		return
	}
	rows := c.subject.RowClaims(c.view)
	if len(rows) == 0 {
		return
	}
	const partly = "the row counts of its statements were only partly checked"
	if c.opts.Mute {
		r := question.Reservation{
			Warning: remark.RowCountsUnchecked,
			Kind:    spec.ClauseRules, What: partly, Why: "this check was asked only for its verdict",
		}
		c.reservations = append(c.reservations, r)
		return
	}
	states := o.States + rowCheckStates + rowCheckStatesEach*int64(c.view.N)
	for _, part := range o.Keys {
		states += part.States
	}
	part := spec.Part{Kind: spec.Unknown}
	c.budget.Run(func() { part = c.decideWithRowClaims(rows, states) })
	switch part.Kind {
	case spec.Violation:
		suspects := algo.Map(part.Proof.Ops[:min(len(part.Proof.Ops), maxRowSuspects)],
			func(x int32) string { return c.subject.Where(c.whole[x]) })
		c.warnings = append(c.warnings, remark.RowCountsContradict.Warning(
			"the rows that its statements say they found contradict that",
			fmt.Sprintf("at level %s, no order explains which rows the inserts, updates and deletes found; "+
				"see %s. That is a violation, unless a read of null found a row that holds NULL, or a row existed "+
				"at the start and is not listed in --init", c.level.Name, strings.Join(suspects, ", "))))
	case spec.Unknown:
		c.reservations = append(c.reservations, question.Reservation{
			Warning: remark.RowCountsUnchecked,
			Kind:    spec.ClauseRules,
			What:    partly,
			Why: "Pinyon gave up the search for an order that also explains which rows the inserts, updates and " +
				"deletes found, and has only counted these statements",
			Advice: "A shorter history, or fewer deletes of each key, makes that search easier",
		})
	}
}

// decideWithRowClaims decides the history together with the claims about its rows, within a number of states.
func (c *checker) decideWithRowClaims(rows []spec.RowClaims, states int64) spec.Part {
	p, err := c.question.IsolationProblem(c.budget, nil)
	if err != nil {
		return spec.Part{Kind: spec.Unknown}
	}
	p.Uses = p.Uses.WithRowClaims(rows)
	p.Budget = c.untilGivingUp(c.budget, states)
	// A statement finds the latest state of its row. Only at a level without lost updates is that also the state
	// that its transaction reads.
	if !p.Strength.KeepsUpdates() {
		p.Strength = txn.ReadCommitted
	}
	return p.Decide(true) // true: a violation lists its transactions
}
