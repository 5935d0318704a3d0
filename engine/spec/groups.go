package spec

// In one history, different keys may follow different models, and Subject.Groups then lists the operations by
// model. This file merges the steps of all these models into one CellUses, so that an isolation level can be
// checked on the whole history.

import (
	"context"
	"slices"

	"pinyon/engine/history"
)

// Group is the operations of one model, in a history that has several.
type Group struct {
	// Ops are the positions of the operations, in ascending order.
	Ops []int32
	// Transactional says that the model's operations are transactions. See Cells.Transactions.
	Transactional bool
}

// TransactionalFor reports whether all operations of v, a Slice of the View, are
// transactions.
func (s *Subject) TransactionalFor(v *history.View) bool {
	if s.Groups == nil {
		return s.Transactional
	}
	return !slices.ContainsFunc(s.Groups(v), func(g Group) bool { return !g.Transactional })
}

// Transactions returns the steps of the transactions of v, which is s.View or a Slice of it. It returns nil if no
// model has transactions, or if one cannot describe them.
//
// If there are several models, serial may list operations of v in a proposed order. Each of these whose model has
// no transactions then gets steps that tie it to this order: it reads its whole object from the previous operation
// on that object in serial, and overwrites it. Any other operation of such a model has no steps.
func (s *Subject) Transactions(ctx context.Context, v *history.View, serial []int32) *CellUses {
	switch {
	case s.Transactional:
		return CellsOf(s.Machine(ctx, v, false))
	case s.Groups == nil:
		return nil
	}
	type origin struct {
		uses *CellUses
		cell int32
	}
	// origins has, for each cell of the result, the CellUses of its model and its number there.
	var origins []origin
	all := &CellUses{Steps: make([][]CellUse, v.N), Pending: v.Info}
	notTransaction := make([]bool, v.N)
	// The cells beyond origins are those of addSerialChain, to which no failed operation wrote.
	all.setFailures(func(cell int32) map[history.Value]int {
		if int(cell) >= len(origins) {
			return nil
		}
		return origins[cell].uses.failuresOf(origins[cell].cell)
	})
	for _, g := range s.Groups(v) {
		if !g.Transactional {
			for _, x := range g.Ops {
				notTransaction[x] = true
			}
			continue
		}
		ofModel := CellsOf(s.Machine(ctx, v.Slice(g.Ops), false))
		if ofModel == nil {
			return nil
		}
		all.include(ofModel, g.Ops)
		for cell := range int32(len(ofModel.Key)) {
			origins = append(origins, origin{uses: ofModel, cell: cell})
		}
	}
	all.addSerialChain(v, slices.DeleteFunc(slices.Clone(serial), func(x int32) bool { return !notTransaction[x] }))
	if all.Scans != nil {
		// This rebuilds the index by which scans find their cells.
		all.findPlaces()
	}
	return all
}

// include adds the cells, scans and steps of added to c, and renumbers them. Operation i of added has the position
// at[i] in c.
func (c *CellUses) include(added *CellUses, at []int32) {
	for i, x := range at {
		c.Steps[x] = slices.Clone(added.Steps[i])
		for k := range c.Steps[x] {
			if s := &c.Steps[x][k]; s.Kind == CellScan {
				// A scan has its index in Scans as ^Cell, so subtracting from Cell adds to the index.
				s.Cell -= int32(len(c.Scans))
			} else {
				s.Cell += int32(len(c.Key))
			}
		}
	}
	// This must come before Key grows, since it renumbers the scanned cells by the length of Key.
	c.includeScans(added)
	c.Key = append(c.Key, added.Key...)
	c.Initial = append(c.Initial, added.Initial...)
	c.Numbers = c.Numbers || added.Numbers // some cell is a number that steps add to
}

// addSerialChain adds a register for each object that serial has operations on. Each operation writes its own
// position to that register, after it has read the position of the previous operation, or null if it is the first.
func (c *CellUses) addSerialChain(v *history.View, serial []int32) {
	last := map[int32]CellUse{} // by object
	for _, x := range serial {
		read, ok := last[v.Key[x]]
		if !ok {
			read = CellUse{Cell: int32(len(c.Key)), Value: history.Null}
			c.Key = append(c.Key, history.String(v.KeyName[v.Key[x]]))
			c.Initial = append(c.Initial, history.Null)
		}
		write := CellUse{Kind: CellWrite, Cell: read.Cell, Value: history.Int(int64(x))}
		read.Kind = CellRead
		c.Steps[x] = []CellUse{read, write}
		last[v.Key[x]] = write
	}
}
