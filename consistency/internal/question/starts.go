package question

// This file has the clause that a transaction which writes read the state after exactly the commits up to its start
// timestamp (order.Starts), and that the level allows it that snapshot. It extends the clause for exact positions, which
// says that of a read-only transaction.

import (
	"errors"
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
	"pinyon/internal/remark"
)

func startsClause() *clause {
	return &clause{
		kind: spec.ClausePositions, allowsPlainSearch: true,
		requiredBy: func(q *Question) []string {
			return q.oraclesOf(func(source *order.Source) bool { return source.Starts != nil })
		},
		testOrder: testStarts,
		testOther: func(b budget.Budget, q *Question, e *evidence) error {
			if !e.commits {
				return startsNotHeld("level "+q.Level.Name+" has no order of commits", chooseSnapshots)
			}
			return testStarts(b, q.Subhistory(q.All()), e.order)
		},
	}
}

const chooseSnapshots = "To check that, choose transactional-prefix or a stronger level"

// startsNotHeld returns the result of a test that cannot show that the transactions fit their start timestamps.
func startsNotHeld(why, advice string) error {
	return &leftOpen{Reservation{
		Warning: remark.PositionsUnchecked, Kind: spec.ClausePositions,
		What: "some transactions were not checked against their start timestamps", Why: why, Advice: advice,
	}}
}

func testStarts(b budget.Budget, s *Subhistory, commits []int32) error {
	q := s.question
	r := s.Rules()
	uses := q.InterruptibleSubject(b.Context()).Transactions(b.Context(), r.View, nil)
	if !namesAllReads(uses) || q.Subject.Groups != nil {
		return startsNotHeld("model "+q.Subject.Model+" does not show which version each read saw",
			"To check the commits alone, leave out the hint start_ts")
	}
	p := txn.Problem{Uses: uses, Rules: r, Budget: b}
	if q.givesSnapshots() {
		p.Strength = q.Level.Isolation.Strength
	}
	switch {
	case p.ConfirmStarts(commits, r.Starts()):
		return nil
	case !q.givesSnapshots():
		return startsNotHeld("level "+q.Level.Name+" does not give a transaction one snapshot, and some transaction may "+
			"not have seen just the commits before its start", chooseSnapshots)
	}
	return errors.New("a transaction cannot have had the snapshot at its start timestamp")
}

// namesAllReads reports whether there are steps, and each says which cells it reads.
func namesAllReads(uses *spec.CellUses) bool {
	isAboutRest := func(step spec.CellUse) bool { return step.Kind == spec.CellRestZero }
	hasRest := func(steps []spec.CellUse) bool { return slices.ContainsFunc(steps, isAboutRest) }
	return uses != nil && !slices.ContainsFunc(uses.Steps, hasRest)
}

// givesSnapshots reports whether the level lets each transaction read only one state.
func (q *Question) givesSnapshots() bool {
	iso := q.Level.Isolation
	return iso != nil && iso.Strength >= txn.Prefix && q.Level.Validity.Over == nil
}

// CanDecideStarts reports whether there are start timestamps that p, which is the IsolationProblem, can take on.
func (q *Question) CanDecideStarts(p txn.Problem) bool {
	return q.Rules.Starts() != nil && q.givesSnapshots() && namesAllReads(p.Uses)
}
