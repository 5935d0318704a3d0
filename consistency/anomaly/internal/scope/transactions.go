package scope

import (
	"context"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
	"pinyon/internal/taxonomy"
	"pinyon/internal/traits"
)

// newTransactions returns the reads and writes of the scope as transactions, or nil if the model or the level does
// not allow that view. Other models with steps on cells are treated as serializable transactions. It also sets
// sc.Steps, sc.Uses, sc.HasCounters and, at an isolation level, sc.Isolation.
func (sc *Scope) newTransactions(c *Case, m spec.Machine) *txn.History {
	strength := txn.Serializable
	// Registers and single counters have patterns of their own, and a computed result does not show which write it
	// saw.
	ok := sc.SeesLatest && sc.Registers == nil && sc.Family != traits.Computed && sc.Family != traits.Counter
	transactional := sc.Subject.TransactionalFor(sc.View)
	level := txn.LevelNamed(c.Level.Name)
	// isolated says that the level is a built-in isolation level. Only a level from a file has a Text.
	isolated := level != nil && transactional && c.Level.Text() == ""
	if isolated {
		strength = level.Strength
	} else if !ok {
		return nil
	}
	sc.Pace.Check()
	uses := spec.CellsOf(m)
	if uses == nil && transactional {
		// The history mixes several models, so the subject collects their steps. nil proposes no order of
		// operations.
		uses = sc.Subject.Transactions(context.Background(), sc.View, nil)
	}
	if uses == nil {
		return nil
	}
	// Repeatable read differs from serializability only in scans.
	if strength == txn.Repeatable && uses.Scans == nil {
		strength = txn.Serializable
	}
	exact := true
	sc.Steps = uses.Steps
	sc.Uses = uses
	if uses.Numbers && transactional {
		// Package txn sees a counter as a register. Unless exact, that translation leaves out some steps.
		uses, exact = txn.AsRegisters(uses)
		sc.HasCounters = true
	}
	h := txn.New(uses, strength, sc.Pace)
	// A violation of the translated counters is a real one only at a strength that allows no lost updates. A flaw,
	// such as two differing reads, may be due to the steps left out unless the translation is exact.
	if h != nil && isolated && (!sc.HasCounters || strength.KeepsUpdates() && (exact || h.Flaws == nil)) {
		sc.Isolation = &txn.Problem{
			Uses:     uses,
			Strength: strength,
			// Soft order is what hints merely suggest. It only guides the search.
			Rules: &order.Rules{View: sc.View, Hard: sc.Hard, Soft: sc.Hints.Soft},
			// Forbids gives the weakest strength that forbids a shape of cycle, by which anomalies are ranked.
			Forbids: taxonomy.Forbids(strength),
		}
	}
	return h
}

// WithoutTransactions returns a copy of sc in which the operations are not treated as transactions.
func (sc *Scope) WithoutTransactions() *Scope {
	plain := *sc
	plain.Txns = nil
	return &plain
}

// SourcesUnknown reports whether the suppliers of a read cannot be listed, so that a result may depend on any
// transaction. That is so for counters, if sc.Txns leaves out some reads (Partial), and if reads may see
// uncommitted writes.
func (sc *Scope) SourcesUnknown() bool {
	return sc.HasCounters || sc.Txns.Partial || sc.Txns.Strength == txn.ReadUncommitted
}

// TxnOrder returns the hard order in the form that package txn uses.
func (sc *Scope) TxnOrder() txn.Order { return sc.Txns.Order(sc.View, sc.Hard) }

// IsCounter reports whether some transaction adds to the cell, even one that failed. Given the value Absent,
// Uses.Aborted reports whether a failed transaction added any amount to the cell.
func (sc *Scope) IsCounter(cell int32) bool {
	// If nobody added anything, a cell that somebody changed is no counter. This spares decoding the failed
	// transactions.
	if !sc.HasCounters && sc.Txns != nil && len(sc.Txns.Cells[cell].Writes) > 0 {
		return false
	}
	return sc.Uses.Aborted(cell, history.Absent) ||
		sc.HasCounters && slices.ContainsFunc(sc.Steps, func(steps []spec.CellUse) bool {
			return slices.ContainsFunc(steps, func(s spec.CellUse) bool { return s.Cell == cell && s.Kind == spec.CellAdd })
		})
}

// ReadsTwice reports whether x read one cell twice, and got results that contradict each other.
func (sc *Scope) ReadsTwice(x int32) bool {
	return slices.ContainsFunc(sc.Txns.Flaws, func(f txn.Flaw) bool { return f.Txn == x && f.Kind == txn.Unrepeatable })
}

// CounterRead is the result of a read of a counter, and the total that its own transaction had added before the
// read.
type CounterRead struct{ Result, Added int64 }

// CounterStepsOf returns the reads of a counter by the transaction x, and the total that x added to it.
func (sc *Scope) CounterStepsOf(x, cell int32) (reads []CounterRead, added int64) {
	for _, s := range sc.Steps[x] {
		switch n, _ := s.Value.Int64(); {
		case s.Cell != cell:
		case s.Kind == spec.CellAdd:
			added += n
		default:
			reads = append(reads, CounterRead{Result: n, Added: added})
		}
	}
	return reads, added
}
