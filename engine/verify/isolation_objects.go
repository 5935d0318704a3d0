package verify

// This file checks proofs at an isolation level for a model without transactions, such as a bank or a counter.
// Each operation then counts as one transaction.
//
// A serial order shows a pass at any isolation level. The engine reaches any other verdict only by trying all
// commit orders of a small history. Such a verdict can be checked if the model lists the steps of its operations,
// as a bank does. Otherwise it is not checkable.

import (
	"context"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/traits"
)

// maxSearchedCommits is the number of operations in the largest history whose commit orders the engine tries.
const maxSearchedCommits = 8

// withoutTransactions does the work of checker.transactions (isolation.go) for a model without transactions. kind
// is the verdict of part p, and order is the commit order of a pass. done is false if the caller must check order
// as an ordinary witness.
func (c *checker) withoutTransactions(p *FilePart, kind spec.Kind, l isolationLevel,
	members, order []int32) (r Result, done bool) {
	s := c.subject
	var e *execution
	if uses := stepsOfOperations(s); uses != nil && !c.file.Split {
		e = c.newExecution(uses, l.rule, kind)
	}
	switch {
	case kind == spec.Violation && e != nil:
		// This accepts the violation if the level allows no commit order.
		return e.refuteEveryOrder(p.Key, members), true
	case kind == spec.Violation:
		return cannot("%s: model %s has no transactions to check at level %s",
			historyOf(p.Key), s.Model, c.file.Level), true
	}
	if c.whyNotSerial(members, order) == nil || l.rule == latestVersion || !c.mayBeSearched(members, order) {
		// The order is a legal serial order, or it would have to be one. Either way, the caller checks it as such.
		return r, false
	}
	if e != nil {
		return e.checkCommitOrder(p.Key, order), true
	}
	return c.onlySearched(p), true
}

// whyNotSerial checks a commit order against the model, as a serial order. A failure of the model says nothing about the
// order, so it ends the whole verification, with a panic that File.Check turns into its error.
func (c *checker) whyNotSerial(members, order []int32) error {
	err := checkWitness(c.Definition, c.subject, c.extra, c.relations, members, order)
	if failed, ok := err.(*spec.StepError); ok {
		panic(failed)
	}
	return err
}

// mayBeSearched reports whether order can be a commit order that the engine found by trying them all:
// the history is small, and the order has every completed operation and respects hard order.
func (c *checker) mayBeSearched(members, order []int32) bool {
	v := c.subject.View
	if c.file.Split || len(members) > maxSearchedCommits {
		return false
	}
	for i, later := range order {
		for _, earlier := range order[:i] {
			if c.Holds(v, later, earlier) || c.extra != nil && c.extra(later, earlier) {
				return false
			}
		}
	}
	return !slices.ContainsFunc(members, func(x int32) bool { return !v.Info[x] && !slices.Contains(order, x) })
}

// onlySearched is the result for a commit order that may be right, but that the verifier cannot replay.
func (c *checker) onlySearched(p *FilePart) Result {
	return cannot(
		"%s: its commit order is not serial, and model %s does not show which version each read saw",
		proofOf(p.Key), c.subject.Model)
}

// stepsOfOperations turns each operation of a small history into a transaction whose reads all happen at once. A
// step that says "all other accounts are 0" (CellRestZero) becomes a read of 0 from each of those accounts. The
// result is nil unless the steps describe the model completely and the initial values are known.
func stepsOfOperations(s *spec.Subject) *spec.CellUses {
	// The family is the kind of built-in model. Other means a custom model, whose steps may be incomplete.
	family := s.TraitsFor(s.View).Family
	if s.View.N > maxSearchedCommits || family == traits.Other {
		return nil
	}
	listed := spec.CellsOf(s.Machine(context.Background(), s.View, false))
	// Absent marks an unknown initial value, or a cell without a name. Only a counter is expected to have such a
	// cell.
	if listed == nil || slices.Contains(listed.Initial, history.Absent) ||
		family != traits.Counter && slices.Contains(listed.Key, history.Absent) {
		return nil
	}
	uses := *listed
	uses.Steps = make([][]spec.CellUse, len(listed.Steps))
	for x, steps := range listed.Steps {
		isRead := map[int32]bool{}
		for _, step := range steps {
			switch {
			// With several objects, it is not known which cells belong to the object of this operation.
			case step.Kind == spec.CellRestZero && len(s.View.KeyName) > 1:
				return nil
			case step.Kind == spec.CellRestZero:
				for cell := range int32(len(uses.Key)) {
					if !isRead[cell] {
						zero := spec.CellUse{Kind: spec.CellRead, Form: spec.RowForm, Cell: cell, Value: history.Int(0)}
						uses.Steps[x] = append(uses.Steps[x], zero)
					}
				}
				continue
			// A second read of a cell is how a model describes a result that it never allows.
			case step.Kind == spec.CellRead && isRead[step.Cell]:
				return nil
			case step.Kind == spec.CellRead:
				isRead[step.Cell] = true
			}
			step.Form = spec.RowForm // like the rows of a scan, the reads have no order among them
			uses.Steps[x] = append(uses.Steps[x], step)
		}
	}
	return &uses
}

// isCausalByCommitOrders reports whether a proof at transactional-causal, for a model without
// transactions, is about commit orders. That is so for a small history which causal-convergence cannot
// check: its results do not each name the value that they saw, or its initial values are unknown.
func (f *File) isCausalByCommitOrders(s *spec.Subject) bool {
	v := s.View
	if v.N > maxSearchedCommits {
		return false
	}
	tokens := spec.CapabilitiesOf(s.Machine(context.Background(), v, false)).Tokens
	// Learns says that the initial values are unknown, and PartOf that some operations were split into one read
	// for each key.
	if tokens == nil || s.Learns || v.Read == nil || v.PartOf != nil {
		return true
	}
	// Look for a read that does not name its value (Observes), an update that does not name the value that it
	// writes, or a completed conditional update whose result does not say whether it found the value that it
	// wanted.
	return slices.ContainsFunc(v.Positions(), func(x int32) bool {
		if v.Read[x] {
			return tokens.Observes(x)
		}
		lacksResult := !v.Info[x] && tokens.Want(x) >= 0 && tokens.Demand(x) < 0
		return !v.Idle[x] && (tokens.Write(x) < 0 || lacksResult)
	})
}
