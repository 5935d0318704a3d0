// Package transactions has the patterns for transactions. Start with transactions.go.
//
// A cell is one key of the store, and a step (spec.CellUse) is what a transaction did to a cell. Package txn finds the
// impossible reads, which it calls flaws, and the cycles of dependencies. This package chooses among them, and words
// them.
package transactions
