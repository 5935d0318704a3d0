package oracles

// This file has the order of a store whose serial order is not its commit order (serial-order=differs).
//
// With serializable snapshot isolation, T1 may read x, T2 may then overwrite x and commit, and T1 may commit last. T1
// still comes first in the serial order. But the commits do order the versions of each cell, and a read-only
// transaction sees exactly the versions up to its snapshot. Only the reads of a transaction that writes have no known
// place, since its hint is not that of its snapshot.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
)

// addVersionOrder adds the pairs of the clock c that hold in such a store to r, under the given name.
func (n *numberedView) addVersionOrder(name string, c *order.Clock, r *order.Rules) {
	ops := slices.DeleteFunc(slices.Clone(n.Positions()), func(op int32) bool {
		return n.Info[op] || c.In[op] == order.InNever
	})
	order.SortBy(ops, c.In)
	chains := map[keyAndValue]*versionChain{} // by object and cell
	var pairs [][2]int32
	for _, op := range ops {
		for _, cell := range n.orderedCells(op) {
			at := keyAndValue{n.Key[op], cell}
			if chains[at] == nil {
				chains[at] = &versionChain{}
			}
			for _, earlier := range chains[at].add(op, n.Read[op], c) {
				// An idle write may follow the reads of its number.
				mayTie := n.mayBeIdle != nil && n.mayBeIdle[earlier] && c.In[earlier]/2 == c.In[op]/2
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
	if n.design.positions == positionsOwn && n.hasPendingWrite() {
		r.Omit("with %s=%s, the gaps in the log are not used", serialOrder, serialDiffers)
	}
	edges, _ := order.NewEdges(n.N, pairs, c.Reason) // no pair of a clock has the same operation twice
	r.AddHard(name, edges)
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

// versionChain is the end of the sequence of the operations on one cell.
type versionChain struct {
	writers []int32 // the latest, which all have one place
	before  []int32 // the operations that directly precede them
	readers []int32 // those that came after them
}

// add appends op, and returns its direct predecessors. Operations must be added in the order of c.
func (v *versionChain) add(op int32, isRead bool, c *order.Clock) []int32 {
	if isRead {
		v.readers = append(v.readers, op)
		return v.writers
	}
	if v.writers == nil || c.Precedes(v.writers[0], op) {
		*v = versionChain{before: append(v.writers, v.readers...)}
	}
	v.writers = append(v.writers, op)
	return v.before
}
