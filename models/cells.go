package models

// This file describes some built-in models as spec.Cells, which lets the engine check them with its solvers for
// transactions and sums instead of a search.
//
// In that description, an object consists of named cells, each holding a value, a list or a number. Initial gives the
// first content of a cell. Steps appends what one operation does, as an atomic sequence of reads, writes, appends and
// additions. For example, a transfer of 5 from a to b is "add -5 to a, add 5 to b". Without an output there are no
// reads. Steps returns false if it cannot describe the operation, and the search then decides.

import (
	"cmp"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/models/internal/decode"
)

// bankCells describes the model bank, with a cell for each account. first has the initial balances.
func bankCells(first Map) *spec.Cells[BankIn, BankOut] {
	return &spec.Cells[BankIn, BankOut]{
		Initial: func(_ string, account history.Value) history.Value {
			return cmp.Or(first.Get(account), history.Int(0))
		},
		Steps: func(steps []spec.CellStep, in BankIn, out *BankOut) ([]spec.CellStep, bool) {
			switch {
			// Moved is false for a transfer that was refused, which has no steps.
			case in.F == "transfer" && (out == nil || out.Moved != history.False):
				debit, ok := decode.Negated(in.Amount)
				return append(steps, spec.CellStep{Kind: spec.CellAdd, Key: in.From, Value: debit},
					spec.CellStep{Kind: spec.CellAdd, Key: in.To, Value: in.Amount}), ok
			case in.F == "read" && out != nil:
				for account, balance := range out.Balances.All() {
					steps = append(steps, spec.CellStep{Kind: spec.CellRead, Key: account, Value: balance})
				}
				// An account that the read leaves out has the balance 0. CellRestZero says so for the accounts that
				// some step names. One that has an initial balance may be named by none, so read it here.
				for account := range first.All() {
					if !out.Balances.has(account) {
						steps = append(steps, spec.CellStep{Kind: spec.CellRead, Key: account, Value: history.Int(0)})
					}
				}
				steps = append(steps, spec.CellStep{Kind: spec.CellRestZero})
			}
			return steps, in.F == "read" || in.F == "transfer"
		},
	}
}

// counterCells describes the model counter, as a single cell. Every operation but a read adds in.N, and every one but
// add returns the count that results.
func counterCells(initial history.Value) *spec.Cells[CounterIn, history.Value] {
	return &spec.Cells[CounterIn, history.Value]{
		Initial: func(string, history.Value) history.Value { return initial },
		Steps: func(steps []spec.CellStep, in CounterIn, out *history.Value) ([]spec.CellStep, bool) {
			if in.F != "read" {
				steps = append(steps, spec.CellStep{Kind: spec.CellAdd, Value: in.N})
			}
			if in.F != "add" && out != nil {
				steps = append(steps, spec.CellStep{Kind: spec.CellRead, Value: *out})
			}
			return steps, true
		},
	}
}

// kvCells describes one key of the model kv that is used as a number, as a single cell. initial has the initial values
// by key, and gone is what an absent key reads as: null, or the model's default value. The description does not tell an
// absent key from 0, and so allows a little more than the model does.
func kvCells(initial []history.Member, gone history.Value) *spec.Cells[KVIn, history.Value] {
	// number turns null into gone, and into 0 if that is null too.
	number := func(v history.Value) history.Value { return replaceNull(replaceNull(v, gone), history.Int(0)) }
	return &spec.Cells[KVIn, history.Value]{
		Initial: func(key string, _ history.Value) history.Value {
			// initialUnderLabel looks up the key's initial value, which is null if it has none.
			return number(initialUnderLabel(initial, key))
		},
		Steps: func(steps []spec.CellStep, in KVIn, out *history.Value) ([]spec.CellStep, bool) {
			switch in.F {
			case "put":
				return append(steps, spec.CellStep{Kind: spec.CellWrite, Value: number(in.Value)}), true
			case "delete":
				return append(steps, spec.CellStep{Kind: spec.CellWrite, Value: number(gone)}), true
			case "add":
				steps = append(steps, spec.CellStep{Kind: spec.CellAdd, Value: in.Value})
			case "get":
			default:
				return nil, false
			}
			if out != nil {
				steps = append(steps, spec.CellStep{Kind: spec.CellRead, Value: number(*out)})
			}
			return steps, true
		},
	}
}
