package oracles

// This file has the setting reads, which says what the position of a read means.

import (
	"slices"
	"sync"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// The setting, followed by its values.
const (
	readsSetting = "reads"
	readsExact   = "exact"    // a read returned the state after exactly the writes up to its position
	readsOrdered = "ordered"  // it stands after those writes, and before the operations with higher positions
	readsAtLeast = "at-least" // it saw those writes, and may have seen later ones
	readsAtMost  = "at-most"  // it saw no later write, and may lack some of those
)

// positionsReads reports whether order_by puts a read after the writes up to its position.
func (d *document) positionsReads() bool {
	return d.hasHardOrderBy() && d.orderBy.read != nil && d.orderBy.ties == WriteBeforeRead
}

// hasPlacedRead reports whether some read of v has a hint of order_by.
func (d *document) hasPlacedRead(v *history.View) bool {
	hint := v.Hints[d.orderBy.read[0].name]
	return slices.ContainsFunc(v.Positions(), func(op int32) bool { return v.Read[op] && hint.Has(op) })
}

// isPlainRead reports whether op is a completed read that did not try to write. An attempt to write may report where it
// ended, and not what it saw.
func (n *numberedView) isPlainRead(op int32) bool {
	return n.Read[op] && !n.Info[op] && !triedToWrite(n.View, op)
}

// sourceOf returns an order of order_by, with what the design says of the writes that a read saw.
func (n *numberedView) sourceOf(name string, relation order.Relation) order.Source {
	source := order.Source{Name: name, Relation: relation}
	if n.design.reads == readsOrdered || n.design.reads == "" {
		return source
	}
	// Under readsAtMost, nothing is put before a read. The strategies ask many times, and the model is slow to ask.
	isPlainRead := sync.OnceValue(func() []bool { return algo.Map(n.Positions(), n.isPlainRead) })
	return source.SeenBy(func(op int32) bool { return isPlainRead()[op] })
}

// exactPositions describes the clock c, which is the order of p.
func (n *numberedView) exactPositions(p *places, c *order.Clock) *order.Positions {
	unnumbered := sync.OnceValue(func() *unnumberedWrites { return n.findUnnumberedWrites(p, c) })
	isExact := func(op int32) bool {
		if !n.Read[op] || n.Info[op] || n.mayStandInBatch(p, op) {
			return false
		}
		u := unnumbered()
		log := n.logOf(op)
		if u.mayPrecede(u.anywhere, log, op) || u.at[logAndPosition{log, c.In[op] / 2}] {
			return false
		}
		effect := n.Effect(op)
		mayBeAbsent := effect.Finds == history.Absent || effect.Finds == history.Null
		// An attempt to write may report where it ended, and not what it saw.
		return !effect.Refused && !rewrites(effect) && !(u.mayPrecede(u.deletes, log, op) && mayBeAbsent)
	}
	isNumbered := func(op int32) bool { return unnumbered().isNumbered[op] }
	return &order.Positions{IsExact: isExact, IsNumbered: isNumbered, Describe: p.describe}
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
	// anywhere has, by log, the first such write to be called. deletes is the same for those that only remove the key.
	anywhere, deletes map[int32]int32
	at                map[logAndPosition]bool
	realTime          func() *order.Clock
	// isNumbered marks the other writes that are pending or have no position.
	isNumbered map[int32]bool
}

// add makes op the write of a log in first, unless another was called before it.
func (u *unnumberedWrites) add(first map[int32]int32, log, op int32) {
	if other, known := first[log]; !known || u.realTime().In[op] < u.realTime().In[other] {
		first[log] = op
	}
}

// mayPrecede reports whether first has a write for the log that was called before the read returned. A later one cannot
// explain what the read found.
func (u *unnumberedWrites) mayPrecede(first map[int32]int32, log, read int32) bool {
	write, known := first[log]
	return known && !u.realTime().Precedes(read, write)
}

func (n *numberedView) findUnnumberedWrites(p *places, c *order.Clock) *unnumberedWrites {
	u := &unnumberedWrites{
		anywhere: map[int32]int32{}, deletes: map[int32]int32{}, at: map[logAndPosition]bool{}, realTime: n.realTime,
		isNumbered: map[int32]bool{},
	}
	isNeverNumbered := n.neverNumbered(c.In)
	for op := range int32(n.N) {
		log := n.logOf(op)
		switch {
		case n.Read[op]:
		case !n.Info[op] && c.Out[op] != order.OutNever:
			if n.mayBeIdle != nil && n.mayBeIdle[op] && (n.isExcepted(op) || n.effects().incidental[op]) {
				u.at[logAndPosition{log, c.In[op] / 2}] = true
			}
		case !n.allKeys && isDelete(n.View, op, n.Effect(op).Removal):
			u.add(u.deletes, log, op)
		case !p.about(op) || isNeverNumbered[n.F[op]] || n.countsAsIdle(op) || n.needsNoPosition(op):
			u.add(u.anywhere, log, op)
		default:
			u.isNumbered[op] = true
		}
	}
	return u
}
