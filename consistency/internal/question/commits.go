package question

// This file tests the evidence of an isolation level: a commit order, in which a transaction need not see the latest
// state.

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/solver/paths"
	"pinyon/engine/solver/txn"
	"pinyon/engine/solver/txn/exhaustive"
	"pinyon/engine/spec"
	"pinyon/internal/witness"
)

// ExhaustiveDecider is the strategy that tries every commit order of a few transactions against the level's definition.
// It takes any model, and so also those whose reads cannot be tested here.
const ExhaustiveDecider = "commit-orders"

// isWeakIsolation reports whether the level is an isolation level below serializability.
func (q *Question) isWeakIsolation() bool {
	iso := q.Level.Isolation
	return iso != nil && iso.Strength < txn.Serializable && q.Level.Views == nil && q.Level.Validity.Over == nil
}

// IsolationProblem returns the input of the isolation checker, or an error that says why the checker does not
// apply. serial is nil, or has a serial order for the operations of models without transactions, which then lets
// the checker include them (see spec.Subject.Transactions).
func (q *Question) IsolationProblem(b budget.Budget, serial []int32) (p txn.Problem, err error) {
	p = txn.Problem{Strength: q.Level.Isolation.Strength, Rules: q.Rules, Budget: b}
	if serial != nil { // at a weaker level, the reads would not force the models to keep their serial orders
		p.Strength = max(p.Strength, txn.ReadCommitted)
	}
	p.Uses = q.InterruptibleSubject(b.Context()).Transactions(b.Context(), q.View, serial)
	if p.Uses == nil {
		return p, fmt.Errorf("model %s does not show which version each read saw", q.Subject.Model)
	}
	// The checker takes only clocks and explicit edges. Any other relation, such as a function of pairs, is
	// converted to edges.
	if q.sparseRules == nil && slices.ContainsFunc(q.Rules.Hard, paths.General) {
		sparse := *q.Rules
		ok := false
		if g := order.NewGraph(q.View.N, q.Rules.Hard, q.View.Info, q.View.Call, b.Stopped); g != nil {
			sparse.Hard, ok = g.Sparse()
		}
		if !ok {
			return p, errors.New("a pairwise oracle orders a pending transaction")
		}
		q.sparseRules = &sparse
	}
	p.Rules = cmp.Or(q.sparseRules, q.Rules)
	return p, nil
}

// RowClaims returns what the statements say about the existence of rows, as far as the level must explain it. guesses
// is as in spec.RowReading.
func (q *Question) RowClaims(guesses bool) []spec.RowClaims {
	iso := q.Level.Isolation
	if q.Subject.RowClaims == nil || iso == nil || iso.Strength == txn.ReadUncommitted || q.Level.Validity.Over != nil {
		return nil
	}
	return q.Subject.RowClaims(q.View, spec.RowReading{
		IsSerial: iso.Strength >= txn.Repeatable, BindsRealTime: iso.Binding == txn.RealTime, Guesses: guesses,
	})
}

// testCommits tests that each read fits the commit order.
func (q *Question) testCommits(b budget.Budget, e *evidence) error {
	switch {
	case e.decider == ExhaustiveDecider && q.View.N <= exhaustive.MaxTransactions:
		return errNeedsDecider
	case q.Subject.Groups != nil:
		return q.testGroups(b, e)
	}
	return q.confirmReads(b, e.order, nil)
}

func (q *Question) confirmReads(b budget.Budget, commits, serial []int32) error {
	p, err := q.IsolationProblem(b, serial)
	switch {
	case err != nil:
		return err
	case p.Strength == txn.ReadUncommitted: // a read may see any write, wherever that stands in the order
		return errNeedsDecider
	}
	return p.Confirm(commits)
}

// testGroups is testCommits for several models. e.serial has an order for each model, which must hold by itself. If
// hard order ties the models together, the commit order must then fit all of those.
func (q *Question) testGroups(b budget.Budget, e *evidence) (weakest error) {
	groups := q.Subject.Groups(q.View)
	for _, g := range groups {
		own := evidence{commits: true, decider: e.decider}
		for _, op := range e.serial {
			if position, found := slices.BinarySearch(g.Ops, op); found {
				own.order = append(own.order, int32(position))
			}
		}
		group := q.OfGroup(g)
		if err := witness.Complete(group.View, own.order); err != nil {
			return err
		}
		switch err := group.testCommits(b, &own); {
		case err == errNeedsDecider:
			weakest = err
		case err != nil && testSteps(b, group.Subhistory(group.All()), own.order) != nil: // a serial order will do too
			return err
		}
	}
	areIndependent := len(groups) == 1 || len(q.Rules.Hard) == 0
	if areIndependent && slices.Equal(e.order, e.serial) {
		return weakest
	}
	return cmp.Or(q.confirmReads(b, e.order, e.serial), weakest)
}
