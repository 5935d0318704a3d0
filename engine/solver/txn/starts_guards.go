package txn

// This file keeps two writers of one cell from overlapping, at Snapshot with start timestamps: no other writer of the
// cell may commit between a transaction's twin and its commit.
//
// If the transaction reads the cell and values are unique, the twin's read says so already. A guard says so for every
// write. It is an extra register beside the cell, which every writer of the cell writes too. The twin puts a token
// there, and the transaction must still find that token when it replaces it.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// addGuards adds the guards to uses, in which twins[x] is the twin of the transaction x, or negative if it has none.
func (p Problem) addGuards(uses *spec.CellUses, twins []int32) *spec.CellUses {
	uses = uses.WithRegisters(uses.Key)
	firstGuard := int32(len(p.Uses.Key))
	for x, twin := range twins {
		token := history.Int(int64(twin))
		ownValue := history.Int(int64(-1 - x))
		for _, cell := range p.certainlyUpdated(int32(x)) {
			guard := firstGuard + cell
			if twin >= 0 {
				uses.Steps[twin] = append(uses.Steps[twin], spec.CellUse{Kind: spec.CellWrite, Cell: guard, Value: token})
				uses.Steps[x] = append(uses.Steps[x], spec.CellUse{Kind: spec.CellRead, Cell: guard, Value: token})
			}
			uses.Steps[x] = append(uses.Steps[x], spec.CellUse{Kind: spec.CellWrite, Cell: guard, Value: ownValue})
		}
	}
	return uses
}

// certainlyUpdated returns the cells that x updates if it commits.
func (p Problem) certainlyUpdated(x int32) (cells []int32) {
	for _, step := range p.Uses.Steps[x] {
		if step.Kind.Updates() && !p.mayOnlyRead(x, step) {
			cells = append(cells, step.Cell)
		}
	}
	return algo.SortedSet(cells)
}

// mayOnlyRead reports whether a step of x may have found no row, and so have written nothing.
func (p Problem) mayOnlyRead(x int32, step spec.CellUse) bool {
	return step.MayMiss && (p.triesMisses || p.Uses.Pending[x] && step.Form == spec.DeleteForm)
}

// CanAssumeCommit reports whether x is pending, and it is known what x did if it committed.
func (p Problem) CanAssumeCommit(x int32) bool {
	isOpen := func(step spec.CellUse) bool { return p.mayOnlyRead(x, step) }
	return p.Uses.Pending[x] && !slices.ContainsFunc(p.Uses.Steps[x], isOpen)
}

// Assuming returns the case of p in which some pending transactions have committed, and others have not. It is only for
// WithStarts, which gives a twin to no pending transaction.
func (p Problem) Assuming(committed []int32, aborted ...int32) Problem {
	uses := *p.Uses
	uses.Pending = slices.Clone(uses.Pending)
	uses.Steps = slices.Clone(uses.Steps)
	for _, x := range committed {
		uses.Pending[x] = false
	}
	for _, x := range aborted {
		uses.Steps[x] = nil
	}
	p.Uses = &uses
	return p
}
