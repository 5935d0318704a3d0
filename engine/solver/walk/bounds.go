package walk

// This file says where in a log each operation can stand, in terms of the cursor: the number of free positions that lie
// before it.

import (
	"slices"

	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// Bounds has, for each operation, the least and the greatest cursor at which it can be placed.
type Bounds struct{ low, high []int64 }

// The cursors before and after all positions. The room that they leave is more than any history can fill.
const (
	beforeLog int64 = -1 << 61
	afterLog  int64 = 1 << 61
)

// ownBounds returns the bounds that the n operations get from their own positions.
func ownBounds(log *order.Log, n int) *Bounds {
	b := &Bounds{low: slices.Repeat([]int64{beforeLog}, n), high: slices.Repeat([]int64{afterLog}, n)}
	for op := range int32(n) {
		if free := log.FreeUpTo(op); free != order.InNever {
			b.low[op] = free
			b.high[op] = free
		}
	}
	return b
}

// BoundsOf returns the bounds of the operations of r, whose keys must share the log. An operation without a position
// stands between its predecessors and its successors that have one, whatever their keys.
func BoundsOf(r *order.Rules, log *order.Log) *Bounds {
	b := ownBounds(log, r.View.N)
	var numbered, unnumbered []int32
	for op := range int32(r.View.N) {
		if log.FreeUpTo(op) == order.InNever {
			unnumbered = append(unnumbered, op)
		} else {
			numbered = append(numbered, op)
		}
	}
	negated := algo.Map(b.high, func(cursor int64) int64 { return -cursor })
	for _, source := range r.Hard {
		clock, isClock := source.Relation.(*order.Clock)
		if !isClock {
			continue
		}
		before := newPredecessorMaxima(clock, numbered, b.low)
		var after *predecessorMaxima // most operations without a position are pending, and have no successors
		for _, op := range unnumbered {
			b.low[op] = max(b.low[op], before.of(op))
			if clock.Out[op] == order.OutNever {
				continue
			}
			if after == nil {
				after = newPredecessorMaxima(reversed(clock), numbered, negated)
			}
			b.high[op] = min(b.high[op], -max(after.of(op), -afterLog))
		}
	}
	return b
}

// reversed returns the clock in which a precedes b if b precedes a in c.
func reversed(c *order.Clock) *order.Clock {
	// The complement reverses the order of numbers, and swaps InNever and OutNever.
	complement := func(n int64) int64 { return ^n }
	return &order.Clock{In: algo.Map(c.Out, complement), Out: algo.Map(c.In, complement), Within: c.Within}
}

// Of returns the bounds of op.
func (b *Bounds) Of(op int32) (least, most int64) { return b.low[op], b.high[op] }

// Slice returns the bounds of the operations keep.
func (b *Bounds) Slice(keep []int32) *Bounds {
	return &Bounds{
		low:  algo.Map(keep, func(op int32) int64 { return b.low[op] }),
		high: algo.Map(keep, func(op int32) int64 { return b.high[op] }),
	}
}
