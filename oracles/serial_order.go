package oracles

// This file has the order of a store whose serial order is not its commit order (serial-order=differs).
//
// With serializable snapshot isolation, T1 may read x, T2 may then overwrite x and commit, and T1 may commit last. T1
// still comes first in the serial order. But the commits do order the versions of each cell, and a read-only
// transaction sees exactly the versions up to its snapshot. The hint of a transaction that writes is not that of its
// snapshot, so all that is known of its reads is that they saw no later commit.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// addVersionOrder adds the pairs of the clock c that hold in such a store to r, under the given name.
func (n *numberedView) addVersionOrder(name string, c *order.Clock, r *order.Rules) {
	place := algo.Map(n.Positions(), func(op int32) int64 {
		if c.In[op] == order.InNever { // it may have an upper bound
			return c.Out[op]
		}
		return c.In[op]
	})
	ops := algo.Filter(n.Positions(), func(op int32) bool { return !n.Info[op] && place[op] != order.OutNever })
	order.SortBy(ops, place)
	chains := map[keyAndValue]*versionChain{} // by object and cell
	chainOf := func(op int32, cell history.Value) *versionChain {
		at := keyAndValue{n.Key[op], cell}
		if chains[at] == nil {
			chains[at] = &versionChain{}
		}
		return chains[at]
	}
	var pairs [][2]int32
	for _, op := range ops {
		for _, cell := range n.cellsReadByWriter(op) {
			chain := chainOf(op, cell)
			chain.readers = append(chain.readers, op)
		}
		for _, cell := range n.orderedCells(op) {
			for _, earlier := range chainOf(op, cell).add(op, n.Read[op], c, place) {
				// An idle write may follow the reads of its number.
				mayTie := n.mayBeIdle != nil && n.mayBeIdle[earlier] && place[earlier]/2 == place[op]/2
				if c.Precedes(earlier, op) && !mayTie {
					pairs = append(pairs, [2]int32{earlier, op})
				}
			}
		}
	}
	if len(pairs) == 0 && len(ops) > 1 {
		r.Omit("with %s=%s it orders only the versions of registers and lists, and found none to order",
			serialOrder, serialDiffers)
	}
	n.omitBeyondVersions(ops, place, r)
	edges, _ := order.NewEdges(n.N, pairs, c.Reason) // no pair of a clock has the same operation twice
	r.Hard = append(r.Hard, n.sourceOf(name, edges))
}

// omitBeyondVersions says what the other settings require of ops, beyond the order of versions. ops are the completed
// operations that have a place, in ascending order.
func (n *numberedView) omitBeyondVersions(ops []int32, place []int64, r *order.Rules) {
	omit := func(setting, what string) { r.OmitFrom(setting, "with %s=%s, %s", serialOrder, serialDiffers, what) }
	if n.design.positions == positionsOwn && n.hasPendingWrite() {
		omit(positions, "the gaps in the log are not used")
	}
	if n.dependsOnChanges {
		omit(idleWrites, "any write that may have changed nothing can repeat a number")
	}
	var hasRead, hasSnapshot, hasUnorderedStep bool
	for _, op := range ops {
		hasRead = hasRead || n.Read[op]
		hasSnapshot = hasSnapshot || n.Read[op] && n.design.reads != readsAtMost
		if cells := n.Effect(op).OnCells; cells == nil {
			hasUnorderedStep = hasUnorderedStep || n.orderedCells(op) == nil
		} else {
			hasUnorderedStep = hasUnorderedStep || len(cells.Other) > 0 || cells.HasScan
			hasRead = hasRead || len(cells.Read) > 0 || cells.HasScan
		}
	}
	if hasRead && hasUnorderedStep {
		omit(readsSetting, "the position of a read is not compared with deletes and additions, nor used for a scan")
	}
	if hasSnapshot && n.hasPendingWrite() {
		omit(readsSetting, "the positions of reads do not limit which of them saw a pending write")
	}
	hasUnusedHint := func(op int32) bool { return n.Info[op] && !n.Read[op] && place[op] != order.OutNever }
	if slices.ContainsFunc(n.Positions(), hasUnusedHint) {
		r.Omit("with %s=%s, the hints of pending writes are not used", serialOrder, serialDiffers)
	}
}

// orderedCells returns the cells among whose versions op has a known place. Absent stands for its whole object.
func (n *numberedView) orderedCells(op int32) []history.Value {
	switch effect := n.Effect(op); {
	case effect.OnCells != nil && n.Read[op]:
		return effect.OnCells.Read
	case effect.OnCells != nil:
		return effect.OnCells.Written
	case n.Read[op] && effect.SeesWhole,
		!n.Read[op] && effect.Change >= history.Writes && effect.Stores != history.Absent:
		return []history.Value{history.Absent}
	}
	return nil
}

// cellsReadByWriter returns the cells that op read, if it is a transaction that writes. They may include cells that it
// also wrote, since a clock never puts an operation before itself.
func (n *numberedView) cellsReadByWriter(op int32) []history.Value {
	if cells := n.Effect(op).OnCells; cells != nil && !n.Read[op] {
		return cells.Read
	}
	return nil
}

// versionChain is the end of the sequence of the operations on one cell.
type versionChain struct {
	writers  []int32 // the latest, which all have one place
	replaced []int32 // the writers at the place before that
	before   []int32 // the operations that directly precede the latest writers
	readers  []int32 // those that came after them, or tie with them
}

// add appends op, and returns its direct predecessors. Operations must be added in the order of their places in c.
func (v *versionChain) add(op int32, isRead bool, c *order.Clock, place []int64) []int32 {
	followsWriters := v.writers == nil || c.Precedes(v.writers[0], op)
	if isRead {
		v.readers = append(v.readers, op)
		if followsWriters {
			return v.writers
		}
		return v.replaced
	}
	if followsWriters {
		// A reader that ties with op is not ordered before it, so it must still be ordered before the next writer.
		firstTied := len(v.readers)
		for firstTied > 0 && place[v.readers[firstTied-1]] == place[op] {
			firstTied--
		}
		*v = versionChain{replaced: v.writers, before: slices.Concat(v.writers, v.readers), readers: v.readers[firstTied:]}
	}
	v.writers = append(v.writers, op)
	return v.before
}
