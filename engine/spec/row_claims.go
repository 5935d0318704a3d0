package spec

// This file lets a model of transactions pass on what its steps say about the existence of rows. For example, an SQL
// update that counted one row found that row, but it does not say which value the row had. That cannot be a read of the
// row's own cell. It is a read of a second cell, which holds true while the row exists.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// RowReading says what the claims about rows may take for granted. With the zero value, they hold in any correct store.
type RowReading struct {
	// IsSerial says that each transaction finds the latest state of its rows.
	IsSerial bool
	// BindsRealTime says that a transaction comes after all that returned before its call.
	BindsRealTime bool
	// Guesses asks for the likeliest answer wherever the history leaves one open: that no row holds NULL, that an
	// unlisted row exists at first only if it was found before any insert, and that a delete's true means found.
	Guesses bool
}

// RowClaims is the existence of one row, as a register of its own.
type RowClaims struct {
	Key history.Value
	// ExistsAtFirst is the initial value of the register.
	ExistsAtFirst bool
	// Steps are in the order of the transactions in the View, and then in the order within each.
	Steps []RowClaim
}

// RowClaim is a step that found or left a row existing, or missing.
type RowClaim struct {
	Op     int32    // the position of the transaction
	Kind   CellKind // CellRead if the step found the row so, and CellWrite if it left it so
	Exists bool
}

// WithRowClaims returns a copy of c that has one more cell for each of rows, and the steps on these cells.
func (c *CellUses) WithRowClaims(rows []RowClaims) *CellUses {
	all := c.WithRegisters(algo.Map(rows, func(row RowClaims) history.Value { return row.Key }))
	for i, row := range rows {
		cell := int32(len(c.Key) + i)
		all.Initial[cell] = history.Bool(row.ExistsAtFirst)
		for _, s := range row.Steps {
			all.Steps[s.Op] = append(all.Steps[s.Op], CellUse{Kind: s.Kind, Cell: cell, Value: history.Bool(s.Exists)})
		}
	}
	return all
}

// WithRegisters returns a copy of c with one more register for each of the names. They hold null, and no scan covers
// them. The caller may change their initial values, and append to the steps of any operation.
func (c *CellUses) WithRegisters(names []history.Value) *CellUses {
	all := *c
	all.Key = slices.Concat(c.Key, names)
	all.Initial = slices.Concat(c.Initial, slices.Repeat([]history.Value{history.Null}, len(names)))
	if c.Place != nil {
		all.Place = slices.Concat(c.Place, slices.Repeat([]int32{-1}, len(names)))
	}
	all.Steps = make([][]CellUse, len(c.Steps))
	for x, steps := range c.Steps {
		all.Steps[x] = slices.Clip(steps)
	}
	// What failed transactions did to the new cells is left out, since it could only change the name of an anomaly.
	all.setFailures(func(cell int32) map[history.Value]int {
		if int(cell) >= len(c.Key) {
			return nil
		}
		return c.failuresOf(cell)
	})
	return &all
}
