package oracles

// This file has the setting reads, which says what the position of a read means.

import (
	"sync"

	"pinyon/engine/history"
	"pinyon/engine/order"
)

// The setting, followed by its values.
const (
	readsSetting = "reads"
	readsExact   = "exact"    // a read returned the state after exactly the writes up to its position
	readsOrdered = "ordered"  // it stands after those writes, and before the operations with higher positions
	readsAtLeast = "at-least" // it stands after those writes, and may have seen later ones
)

// positionsReads reports whether order_by puts a read after the writes up to its position.
func (d *document) positionsReads() bool {
	return d.hasHardOrderBy() && d.orderBy.read != nil && d.orderBy.ties == WriteBeforeRead
}

// exactPositions describes the clock c, which is the order of p.
func (n *numberedView) exactPositions(p *places, c *order.Clock) *order.Positions {
	unnumbered := sync.OnceValue(func() *unnumberedWrites { return n.findUnnumberedWrites(p, c) })
	isExact := func(op int32) bool {
		if !n.Read[op] || n.Info[op] {
			return false
		}
		u := unnumbered()
		log := n.logOf(op)
		if u.anywhere[log] || u.at[logAndPosition{log, c.In[op] / 2}] {
			return false
		}
		effect := n.Effect(op)
		mayBeAbsent := effect.Finds == history.Absent || effect.Finds == history.Null
		// An attempt to write may report where it ended, and not what it saw.
		return !effect.Refused && !rewrites(effect) && !(u.deletes[log] && mayBeAbsent)
	}
	return &order.Positions{IsExact: isExact, Describe: p.describe}
}

// logOf returns the same number for the operations whose positions can be compared.
func (n *numberedView) logOf(op int32) int32 {
	if n.allKeys {
		return 0
	}
	return n.Key[op]
}

type logAndPosition struct {
	log      int32
	position int64
}

// unnumberedWrites says where the state may have changed without a new position.
type unnumberedWrites struct {
	anywhere map[int32]bool // by log
	deletes  map[int32]bool // by log: anywhere, but only by removing the key
	at       map[logAndPosition]bool
}

func (n *numberedView) findUnnumberedWrites(p *places, c *order.Clock) *unnumberedWrites {
	u := &unnumberedWrites{map[int32]bool{}, map[int32]bool{}, map[logAndPosition]bool{}}
	isNeverNumbered := n.neverNumbered(c.In)
	for op := range int32(n.N) {
		log := n.logOf(op)
		switch {
		case n.Read[op]:
		case !n.Info[op] && c.Out[op] != order.OutNever:
			if n.mayBeIdle != nil && n.mayBeIdle[op] && n.countsAsIdle(op) {
				u.at[logAndPosition{log, c.In[op] / 2}] = true
			}
		case !n.allKeys && isDelete(n.View, op, n.Effect(op).Removal):
			u.deletes[log] = true
		case !p.about(op) || isNeverNumbered[n.F[op]] || n.countsAsIdle(op) || n.needsNoPosition(op):
			u.anywhere[log] = true
		}
	}
	return u
}
