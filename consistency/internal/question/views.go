package question

// This file tests the evidence of the levels without a single order, such as causal.

import (
	"fmt"
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/views"
	"pinyon/engine/spec"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
	"pinyon/internal/witness"
)

// ViewsProblem returns the history as package views takes it.
func (q *Question) ViewsProblem(b budget.Budget) views.Problem {
	machine := func(v *history.View) (spec.Machine, error) { return q.Machine(b.Context(), v) }
	return views.Problem{View: q.View, Machine: machine, Hints: q.Rules.Hard, MayBeIdle: q.Rules.MayBeIdle, Budget: b}
}

// testSources tests that each read returned the value of the write that it is said to have seen. The levels pram and
// eventual name no such writes.
func (q *Question) testSources(b budget.Budget, e *evidence) error {
	if e.isSequential {
		return q.Subhistory(q.All()).testLinearization(b, e.order)
	}
	if e.serial != nil && q.UncheckedResults(b) != nil { // only the linearization accounts for those results
		if err := q.Subhistory(q.All()).testLinearization(b, e.serial); err != nil {
			return err
		}
	}
	if len(e.saw) == 0 {
		return errNeedsDecider
	}
	return q.ViewsProblem(b).Confirm(e.saw)
}

// UncheckedResults lists the operations whose results the level cannot check, unless a stronger level holds.
func (q *Question) UncheckedResults(b budget.Budget) []int32 {
	// pram replays each operation on the model.
	if q.Level.Views == nil || q.Level.Evidence == views.Views {
		return nil
	}
	return views.UncheckedResults(q.ViewsProblem(b))
}

// accountsForAllResults reports whether a legal order, which may be nil, shows that the UncheckedResults meet the level.
// One that only obeys exact positions does not, since it may put a refusal before a write in that refusal's causal past.
func (q *Question) accountsForAllResults(b budget.Budget, serial []int32) bool {
	if serial == nil || q.Ordered == nil {
		return serial != nil
	}
	return witness.Obeys(b, q.View, []order.Source{order.Session(q.View, nil, false)}, serial) == nil
}

// UncheckedBrief is the Brief of the warning about UncheckedResults.
const UncheckedBrief = "refusals and other results that name no value were not checked"

// LeavesResultsUnchecked implements consistency.LeavesResultsUnchecked.
func LeavesResultsUnchecked(v *spec.Verdict) bool {
	return slices.ContainsFunc(v.Warnings(), remark.RefusalsUnchecked.Is)
}

// aboutUncheckedResults returns the reservation for some UncheckedResults.
func (q *Question) aboutUncheckedResults(ops []int32) Reservation {
	return Reservation{
		Warning: remark.RefusalsUnchecked,
		Kind:    spec.ClauseSteps,
		What:    UncheckedBrief,
		Why: fmt.Sprintf("level %s needs to know which value each operation saw, and a refusal or \"found\" does not "+
			"say that. So %s could not be checked, such as that of the %s in %s", q.Level.Name,
			phrase.Count(len(ops), "result"), phrase.Printable(q.View.FName[q.View.F[ops[0]]]),
			q.Subject.Where(q.Whole[ops[0]])),
		Advice: "The levels pram and sequential check such results",
	}
}
