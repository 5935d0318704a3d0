package oracles

// This file turns the numbers of order_by into an order.Log, which tells where the pending writes can have taken
// effect.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
)

// addLog adds the log to r if some write is pending. clock is the order of p. The position of an operation is the last
// of its hints, such as the index that follows a term. unique says that no two writes that need a place have the same.
func (n *numberedView) addLog(p *places, clock *order.Clock, unique bool, r *order.Rules) {
	if n.Read == nil || !n.hasPendingWrite() {
		return
	}
	// Under these designs, the numbers of the operations of a key need not grow along their order.
	if n.design.idleWrites == idleUnseen || n.design.deletes == deletesRestart && !n.allKeys {
		return
	}
	own := n.design.positions == positionsOwn
	position := p.lastNumbers(clock)
	if position == nil || len(p.o.write) > 1 && !n.growsAlong(clock, position) {
		if own {
			r.Notice("%s does not count the entries of one log, so its gaps are not used",
				p.o.write[len(p.o.write)-1].name)
		}
		return
	}
	r.Logs = append(r.Logs, order.Log{
		Position:     position,
		OwnPositions: own,
		MayBeIdle:    n.mayBeIdle,
		NoBatches:    unique,
		Exempt:       func(op int32) bool { return !p.about(op) || n.needsNoPosition(op) },
		Describe:     p.describe,
	})
}

func (n *numberedView) hasPendingWrite() bool {
	for op, pending := range n.Info {
		if pending && !n.Read[op] {
			return true
		}
	}
	return false
}

// needsNoPosition reports whether the store may perform a write without giving it a number of its own.
func (n *numberedView) needsNoPosition(op int32) bool {
	if n.isExcepted(op) {
		return true
	}
	var effect history.Effect
	switch {
	case n.Info[op]:
		effect = n.Effect(op)
	case n.mayBeIdle != nil && n.mayBeIdle[op]: // the effects of all writes are known then
		effect = history.Effect{Incidental: n.effects().incidental[op], Removal: n.effects().removal[op]}
	}
	// A store that numbers the values of each key may have no number for a delete.
	return effect.Incidental || !n.allKeys && effect.Removal == history.Removes
}

// lastNumbers returns the last hint of each operation that has a place on the clock, and order.InNever for the others.
// The result is nil if one of these hints is an array.
func (p *places) lastNumbers(clock *order.Clock) []int64 {
	numbers := slices.Repeat([]int64{order.InNever}, p.v.N)
	for op := range int32(p.v.N) {
		if clock.In[op] == order.InNever {
			continue
		}
		_, columns := p.at(op)
		number, isInt := columns[len(columns)-1].Int(op)
		if !isInt {
			return nil
		}
		numbers[op] = number
	}
	return numbers
}

// growsAlong reports whether no completed operation has a lower position than one that the clock puts before it. That
// is false of a counter that starts again in each term.
func (n *numberedView) growsAlong(clock *order.Clock, position []int64) bool {
	ops := slices.DeleteFunc(slices.Clone(n.Positions()), func(op int32) bool {
		return n.Info[op] || position[op] == order.InNever
	})
	order.SortBy(ops, clock.In)
	highest := slices.Repeat([]int64{order.InNever}, max(1, len(n.KeyName))) // by key, or for all in the first entry
	for _, op := range ops {
		log := n.Key[op]
		if n.allKeys {
			log = 0
		}
		if position[op] < highest[log] {
			return false
		}
		highest[log] = position[op]
	}
	return true
}
