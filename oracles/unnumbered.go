package oracles

// This file is about the operations that have no position of their own, whatever the store's design says of idle
// writes. The model knows most of them, such as the renewal of a lease, or a write that may have been refused.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
)

// withIncidentalWaits returns the View in which an operation that may wait needs no number. The exception is one that
// reports the number of a write on its key which had returned before its call: it was not waiting when that write let
// another go on. numbers gives the writes their numbers.
func withIncidentalWaits(v *history.View, numbers *orderBy) *history.View {
	if v.Effects == nil || v.HasPlainWrites {
		return v
	}
	cameTooLate := lateWaiters(v, numbers)
	seen := *v
	seen.Effects = func(index int32, pending bool) history.Effect {
		effect := v.Effects(index, pending)
		effect.Incidental = effect.Incidental || effect.MayWait && (pending || !cameTooLate[index])
		return effect
	}
	return &seen
}

// lateWaiters returns the exceptions of withIncidentalWaits, by their indexes in the history.
func lateWaiters(v *history.View, numbers *orderBy) map[int32]bool {
	if v.Read == nil {
		return nil
	}
	place := newPlaces(numbers, v).clock(order.NewRules(v)).In
	var waiters []int32
	others := map[logAndPosition][]int32{} // by key and number
	for op := range int32(v.N) {
		if v.Read[op] || v.Info[op] || place[op] == order.InNever {
			continue
		}
		if effect := v.Effect(op); effect.MayWait {
			waiters = append(waiters, op)
		} else if !effect.Incidental {
			at := logAndPosition{v.Key[op], place[op]}
			others[at] = append(others[at], op)
		}
	}
	realTime := realTimeOf(v)
	cameTooLate := map[int32]bool{}
	for _, waiter := range waiters {
		isBefore := func(write int32) bool { return realTime.Precedes(write, waiter) }
		if slices.ContainsFunc(others[logAndPosition{v.Key[waiter], place[waiter]}], isBefore) {
			cameTooLate[v.Ops[waiter]] = true
		}
	}
	return cameTooLate
}

// markUnnumberedWrites adds the writes to n.mayBeIdle of which the model says that they may need no number. It also
// sets n.dependsOnChanges. c is the clock of order_by, or nil.
func (n *numberedView) markUnnumberedWrites(c *order.Clock, r *order.Rules) {
	if n.Read == nil || n.HasPlainWrites {
		n.dependsOnChanges = n.mayBeIdle != nil
		return
	}
	var incidental, refusable []int32
	for op := range int32(n.N) {
		var effect history.Effect
		switch {
		case n.Read[op]:
			continue
		case n.design.hasIdleWrites(): // findIdleWrites has asked the model, and has allowed for refusals
			effect.Incidental = n.effects().incidental[op]
		default:
			effect = n.Effect(op)
		}
		switch {
		case effect.Incidental:
			incidental = append(incidental, op)
		case effect.MayBeRefused && !n.Info[op]: // a pending write that was refused can be left out
			refusable = append(refusable, op)
		case n.mayBeIdle != nil && n.mayBeIdle[op]:
			n.dependsOnChanges = true
		}
	}
	if refusable != nil && (c == nil || n.mayRepeatNumbers(refusable, c.In)) {
		n.dependsOnChanges = true
		incidental = append(incidental, refusable...)
	} else if refusable != nil && n.design.idleWrites != "" && n.hasPendingWrite() { // an open design is tried anyway
		r.Notice("refused writes were taken to have numbers of their own, since none is seen to repeat one; "+
			"if they may, state %s=%s, under which no write that changes nothing needs one", idleWrites, idleSame)
	}
	if incidental != nil && n.mayBeIdle == nil {
		n.mayBeIdle = make([]bool, n.N)
	}
	for _, op := range incidental {
		n.mayBeIdle[op] = true
	}
}

// fewPendingWrites is the number up to which a search can afford not to know which positions are free.
const fewPendingWrites = 12

// mayRepeatNumbers reports whether some of the writes, which may have been refused, may have repeated a number. To
// allow for that slows a check down, and is needless if a store numbers its refusals, or had none. Any other store
// shows it as soon as a refusal follows a completed write or read. If it follows a pending write, nothing shows, so
// that is allowed for wherever it is affordable.
func (n *numberedView) mayRepeatNumbers(writes []int32, place []int64) bool {
	writeAt := make(map[logAndPosition]int32, len(writes))
	for _, op := range writes {
		if place[op] != order.InNever {
			writeAt[logAndPosition{n.logOf(op), place[op] / 2}] = op
		}
	}
	pending := 0
	for op := range int32(n.N) {
		if n.Info[op] && !n.Read[op] {
			pending++
		}
		write, isShared := writeAt[logAndPosition{n.logOf(op), place[op] / 2}]
		if isShared && write != op && (!n.Read[op] || n.Ret[op] <= n.Call[write] || n.NoRealTime()) {
			return true
		}
	}
	return pending > 0 && pending <= fewPendingWrites
}

// bound has the numbers on a clock of an operation whose hints do not give its exact place.
type bound struct {
	op      int32
	in, out int64
}

// isReadInLog reports whether op changed nothing, but may have been an entry of the log, like a refused write.
func (p *places) isReadInLog(op int32) bool {
	return p.v.Read[op] && (triedToWrite(p.v, op) || p.usesWriteHints(op))
}

// mayStandInBatch reports whether op is a read that may have run before some of the writes that have its number.
func (n *numberedView) mayStandInBatch(p *places, op int32) bool {
	return n.design.hasBatches && p.o.ties == WriteBeforeRead && p.isReadInLog(op)
}

// takeOutBounds removes such operations from c, the clock of p, so that no other rule takes their places for exact.
func (n *numberedView) takeOutBounds(c *order.Clock, p *places) (bounds []bound) {
	readsAreBounds := n.design.reads == readsAtLeast || n.design.reads == readsAtMost
	if n.Read == nil || !n.design.hasBatches && !n.design.renewalsLag && !readsAreBounds {
		return nil
	}
	for op := range int32(n.N) {
		switch place := c.In[op]; {
		case place == order.InNever:
		case n.design.reads == readsAtMost && n.Read[op]:
			bounds = append(bounds, bound{op: op, in: order.InNever, out: place})
		case n.mayStandInBatch(p, op):
			bounds = append(bounds, bound{op: op, in: place - 1, out: place})
			if n.design.reads == readsAtLeast {
				bounds[len(bounds)-1].out = order.OutNever
			}
		case n.design.reads == readsAtLeast && n.Read[op],
			n.design.renewalsLag && n.CanonicalName(op) == "renew" && n.Effect(op).Incidental,
			n.design.renewalsLag && n.CanonicalName(op) == "defragment" && n.Read[op]:
			bounds = append(bounds, bound{op: op, in: place, out: order.OutNever})
		}
	}
	if bounds != nil {
		c.Out = slices.Clone(c.Out) // it may be the same column as In
	}
	for _, b := range bounds {
		c.In[b.op] = order.InNever
		c.Out[b.op] = order.OutNever
	}
	return bounds
}

// restoreBounds puts the operations back on the clock, once that has been weakened for the design.
func (n *numberedView) restoreBounds(c *order.Clock, bounds []bound) {
	if bounds != nil { // other rules may share the columns
		c.In = slices.Clone(c.In)
		c.Out = slices.Clone(c.Out)
	}
	for _, b := range bounds {
		// After a restart, a read may report a number from an earlier epoch.
		if c.Within != nil && c.Within[b.op] != n.Key[b.op] {
			continue
		}
		c.In[b.op] = b.in
		c.Out[b.op] = b.out
	}
}
