package walk

// This file lets the exact search learn from Problem.Example, a legal order that ignores the gaps.
//
// In a queue, the wrong pending enqueue is legal in any gap, and is refuted only when it reaches the head. By then the
// search has made too many other choices to find the wrong one. But an order that fits the gaps mostly has the same
// pending writes as the example, near the same places and with the same effect. So a choice that departs from the
// example is suspect at once. Like guide.go, this changes only what is tried first.

import (
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

const (
	// costOfDeparture is added for a choice that departs from the example. It is high, since a few wrong choices in a
	// long history are enough to get lost.
	costOfDeparture = 40
	// costOfSurplus is added for a pending write for which the example has no use.
	costOfSurplus = 2 * costOfDeparture
	// nearbyWrites is how far back and ahead a move is compared with the example, in writes of its key.
	nearbyWrites = 32
)

// example compares moves with Problem.Example.
type example struct {
	*mover
	index []int32 // by operation: its index in Example
	// These have the writes of Example in their order: all by key, and the entries of layout.pending by class.
	writes, pendingWrites algo.Lists
	overtaken             []int32 // storage for the result of overtakenBy
}

// newExample returns nil if m has no example, no log, or steps that depend on more than the state.
func newExample(m *mover) *example {
	if m.Example == nil || m.log == nil || m.watcher != nil {
		return nil
	}
	v := m.view
	e := &example{mover: m, index: order.Places(m.Example, v.N)}
	writes := slices.DeleteFunc(slices.Clone(m.Example), func(op int32) bool { return isRead(v, op) })
	e.writes = algo.Group(max(1, len(v.KeyName)), writes, func(op int32) int32 { return v.Key[op] })
	e.pendingWrites = algo.Group(int(m.members.Len()), writes, func(op int32) int32 { return m.classOf[op] })
	return e
}

// isDeparture reports whether placing op next in c overtakes writes of the example with which it does not commute.
// after is the state of its key after op.
func (e *example) isDeparture(c *configuration, op, after int32) bool {
	e.selectUsed(c)
	counterpart := op
	if class := e.classOf[op]; class >= 0 {
		counterpart = e.nextOfClass(class)
	}
	if counterpart < 0 { // costOfPending has charged for that
		return false
	}
	overtaken := e.overtakenBy(c, counterpart)
	if len(overtaken) == 0 {
		return false
	}
	before := e.states.Of(c.state, e.view.Key[op])
	// The replays leave out the reads, so they may lead to states that the model does not expect.
	commutes := false
	spec.Speculate(func() { commutes = e.replay(after, overtaken) == e.replay(before, append(overtaken, op)) })
	return !commutes
}

// nextOfClass returns the example's next pending write of a class, or -1 if it has no more. Call selectUsed first.
func (e *example) nextOfClass(class int32) int32 {
	writes := e.pendingWrites.Of(class)
	if used := int(e.usedOfClass[class]); used < len(writes) {
		return writes[used]
	}
	return -1
}

// earliestUnused returns the index in layout.pending of the write that the example has first, among those that can come
// next in c. If there is none, it returns the number of released writes. Call selectUsed first.
func (e *example) earliestUnused(c *configuration) int32 {
	released := e.released[c.stage]
	result := released
	earliest := int32(len(e.Example))
	classes := e.releasedClasses(c.stage)
	for class := range classes {
		counterpart := e.nextOfClass(class)
		if counterpart < 0 || e.index[counterpart] > earliest {
			continue
		}
		if op := e.bestOfClass(c, class, released); op >= 0 {
			result = e.indexOf[op]
			earliest = e.index[counterpart]
		}
	}
	e.countScan(int(classes))
	return result
}

// overtakenBy returns the nearby writes of the key of op that the example has before op, but that c has not placed.
// Call selectUsed first.
func (e *example) overtakenBy(c *configuration, op int32) []int32 {
	writes := e.writes.Of(e.view.Key[op])
	writesBefore := func(x int32) int {
		n, _ := slices.BinarySearchFunc(writes, x, func(a, b int32) int { return int(e.index[a] - e.index[b]) })
		return n
	}
	here := len(writes)
	if target := e.target(c); target >= 0 {
		here = writesBefore(target)
	}
	end := min(writesBefore(op), here+nearbyWrites)
	e.overtaken = e.overtaken[:0]
	for i := max(0, here-nearbyWrites); i < end; i++ {
		if !e.isPlaced(c, writes[i]) {
			e.overtaken = append(e.overtaken, writes[i])
		}
	}
	return e.overtaken
}

// isPlaced reports whether c has placed a write of the example, or another in its stead. Call selectUsed first.
func (e *example) isPlaced(c *configuration, op int32) bool {
	if class := e.classOf[op]; class >= 0 {
		next := e.nextOfClass(class)
		return next < 0 || e.index[op] < e.index[next]
	}
	return e.release[op] <= c.stage && !slices.Contains(c.waiting, op)
}

// replay returns the state after some operations of one key, or -1 if one is illegal.
func (e *example) replay(state int32, ops []int32) int32 {
	for _, op := range ops {
		e.work++
		next, legal := e.step(state, op)
		if !legal {
			return -1
		}
		state = next
	}
	return state
}
