package taxonomy

// This file defines a row of Table, and the functions by which explanations find the row for a
// violation.

import (
	"slices"

	"pinyon/engine/solver/txn"
)

// Kind is a kind of anomaly: one row of Table.
type Kind struct {
	Name string
	// Code is the name that Adya or Elle use, such as "G2-item". It may be empty.
	Code string
	// Breaks is a level (for transactions, the weakest) that forbids the usual form of the anomaly, or AnyLevel. If a
	// cycle rests on hard order, only the variant of the level that requires this order forbids it.
	Breaks string
	// Meaning is one sentence, for the glossary.
	Meaning string

	// Is recognizes an anomaly of transactions; the first row that matches counts. It is nil for an
	// anomaly of single operations.
	Is func(s txn.Shape) bool
	// Finding is the word that an analysis reports for this anomaly, if that differs from Name. An
	// analysis is a model that needs no level, such as set-full.
	Finding string
}

// AnyLevel is the Breaks of an anomaly that every level forbids, since no order of the operations
// explains it.
const AnyLevel = "any"

// Of returns the kind of an anomaly that was found in a check of transactions at the strength
// checked. The last row matches every shape. If a cycle rests on hard order, a suffix of the Code
// says so: "G-single-realtime".
func Of(s txn.Shape, checked txn.Strength) Kind {
	s.Checked = checked
	k := Table[slices.IndexFunc(Table, func(k Kind) bool { return k.Is != nil && k.Is(s) })]
	k.Code += [...]string{txn.ByProcess: "-process", txn.ByRealTime: "-realtime", txn.ByHints: "-hints"}[s.Needs]
	return k
}

// Forbids returns a function that gives the weakest strength which forbids an anomaly of some
// shape, in a check at the strength checked. Package txn cannot import this one, so it is handed
// the function as txn.Problem.Forbids.
func Forbids(checked txn.Strength) func(txn.Shape) txn.Strength {
	return func(s txn.Shape) txn.Strength { return txn.LevelNamed(Of(s, checked).Breaks).Strength }
}

// OfFinding returns the name of the anomaly that an analysis reports with the word name. Most such
// words are names already, and are returned as they are.
func OfFinding(name string) string {
	if i := slices.IndexFunc(Table, func(k Kind) bool { return k.Finding == name }); i >= 0 && name != "" {
		return Table[i].Name
	}
	return name
}
