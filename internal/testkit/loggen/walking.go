package loggen

// This file decides a long case in the plainest way that is fast enough. It visits each position of the log, and keeps
// every state that the object can have there, with the pending writes that were used to get to it.

import (
	"math"
	"slices"
)

// usedWrites is a set of pending writes, by their numbers in the order of their calls.
type usedWrites uint64

// reached has, for each state, the sets of pending writes that lead to it. No set contains another.
type reached map[state][]usedWrites

func (r reached) add(s state, used usedWrites) {
	if slices.ContainsFunc(r[s], func(other usedWrites) bool { return other&^used == 0 }) {
		return
	}
	r[s] = append(slices.DeleteFunc(r[s], func(other usedWrites) bool { return used&^other == 0 }), used)
}

// maxReached is the most sets that AllowsByWalking keeps at one position.
const maxReached = 2000

// AllowsByWalking reports whether the case is linearizable. known is false if it has too many pending writes to tell.
// The shape must have one key, OwnPositions and StartsWithRead. Its only oddities may be Timeouts, EmptyEntries,
// HiddenWrites and WrongResults, so that the hints of the completed operations agree with real time.
func (c *Case) AllowsByWalking() (allowed, known bool) {
	var pending []*operation
	byPosition := map[int64][]*operation{}
	last := int64(0)
	for _, op := range c.ops {
		if op.pending {
			pending = append(pending, op)
		} else {
			byPosition[op.position] = append(byPosition[op.position], op)
			last = max(last, op.position)
		}
	}
	if len(pending) > 64 {
		return false, false
	}
	// What is called after firstReturn[p] cannot come before position p.
	firstReturn := slices.Repeat([]int64{math.MaxInt64}, int(last)+2)
	for position := last; position >= 0; position-- {
		firstReturn[position] = firstReturn[position+1]
		for _, op := range byPosition[position] {
			firstReturn[position] = min(firstReturn[position], op.returns)
		}
	}
	now := reached{c.Object.initial: {0}}
	for position := range last + 1 {
		ops := byPosition[position]
		if write := slices.IndexFunc(ops, (*operation).isNumberedWrite); write >= 0 {
			now = c.afterCompleted(now, ops[write])
		} else {
			now = c.afterFreePosition(now, pending, firstReturn[position])
		}
		for _, op := range ops {
			if op.isRead() {
				now = c.afterCompleted(now, op)
			}
		}
		sets := 0
		for _, ways := range now {
			sets += len(ways)
		}
		if sets > maxReached {
			return false, false
		}
	}
	return len(now) > 0, true
}

func (c *Case) afterCompleted(before reached, op *operation) reached {
	after := reached{}
	for s, ways := range before {
		for _, o := range c.Object.apply(s, op.call) {
			for i := 0; o.result == op.result && i < len(ways); i++ {
				after.add(o.next, ways[i])
			}
		}
	}
	return after
}

// afterFreePosition leaves a position empty, or gives it to a pending write that was called by the deadline.
func (c *Case) afterFreePosition(before reached, pending []*operation, deadline int64) reached {
	after := reached{}
	for s, ways := range before {
		for _, used := range ways {
			after.add(s, used)
			tried := map[call]bool{} // of equal calls, any will do
			for i, op := range pending {
				if op.invoke > deadline || used&(1<<i) != 0 || tried[op.call] {
					continue
				}
				tried[op.call] = true
				for _, o := range c.Object.apply(s, op.call) {
					after.add(o.next, used|1<<i)
				}
			}
		}
	}
	return after
}
