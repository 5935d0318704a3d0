package discard

// This file cuts an object of any kind, under linearizability, by finding every state that the object can be in at
// the cut. The method is just-in-time linearization (Lowe, "Testing for linearizability", 2017).
//
// The enumeration goes through the returns in time order. An operation is "open" from its call until its return has
// been processed, and is "placed" once it has been put into the linearization. It is placed only when it returns, or
// when an operation that returns needs it first. After each return, the whole past is then summed up by a set of
// configurations, each a state with the open operations that have been placed. The invariant: every linearization
// passes through one of these configurations, and each of them is the end of a legal prefix.
//
// For example, enqueue(a) and enqueue(b) overlap, and enqueue(a) returns first. Two configurations follow: the queue
// [a] with nothing else placed, and the queue [b a] with enqueue(b) placed. If the key is cut there, enqueue(a) is
// discarded and the next check starts from both.
//
// The number of configurations can be exponential in the number of open operations, so the work is limited.
//
// Each open operation has a numbered slot, and a slotSet is a bit set of those. A configSet (configs.go) leaves out a
// configuration that differs from another only by having placed more pending operations. Its add reports whether the
// configuration was new and needed.

import (
	"cmp"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// The work that an enumeration may take, in steps of the model: a fixed allowance, and more for each return.
const (
	initialSteps   = 100_000
	stepsPerReturn = 400
)

// enumeration follows all configurations of an object from return to return.
type enumeration struct {
	object
	byCall    []int32  // the operations, sorted by the time of their call
	opened    int      // how many of byCall have been opened
	slots     []slot   // the open operations
	pending   slotSet  // the slots that hold pending operations
	configs   []config // the configurations after the latest return
	closed    []int32  // the operations that are no longer open, and so can be discarded
	stepsLeft int
}

// slot holds an open operation.
type slot struct {
	op           int32   // freeSlot if there is none
	predecessors slotSet // the open operations that must be placed before op
	// minOpened is the value of enumeration.opened from which on op may be placed. Until then, predecessors lacks an
	// operation that was called after op, but that the hints put before op.
	minOpened int
}

const freeSlot = -1

// enumerate cuts the object after the last return that overlaps only final operations.
func (o object) enumerate() Cut {
	e := &enumeration{object: o, byCall: slices.Clone(o.Ops), stepsLeft: initialSteps}
	order.SortBy(e.byCall, o.view.Invoke)
	limit, anchors := o.enumerationLimit()
	returns := slices.DeleteFunc(slices.Clone(o.Ops), func(x int32) bool { return o.end(x) >= limit })
	if len(returns) == 0 {
		return Cut{}
	}
	order.SortBy(returns, o.view.Return)
	if !e.begin() {
		return Cut{TooManyStates: true}
	}
	for _, x := range returns {
		e.stepsLeft += stepsPerReturn
		if !e.openUntil(o.end(x)) || !e.processReturn(x) {
			return Cut{TooManyStates: true}
		}
		e.closeExpired(o.view.Return[x])
	}
	if len(e.configs) > o.MaxStarts {
		return Cut{TooManyStates: true}
	}
	return e.cut(anchors)
}

// enumerationLimit returns the time before which an operation must have ended for its return to be processed. That
// is at most the first call of an operation that is not final. It also returns the anchors, which must stay in the
// window: for each hint clock, the settled operation with the greatest hint.
func (o object) enumerationLimit() (limit int64, anchors []int32) {
	limit = o.Horizon
	for _, x := range o.Ops {
		if !o.final(x) {
			limit = min(limit, o.view.Invoke[x])
		}
	}
	// One operation of a register must stay, or a later operation that lists all keys would not know of this one.
	if o.IsRegister() {
		last := slices.MaxFunc(o.Ops, func(a, b int32) int { return cmp.Compare(o.view.Invoke[a], o.view.Invoke[b]) })
		limit = min(limit, o.view.Invoke[last])
	}
	for _, c := range o.clocksOfKey() {
		hinted := slices.DeleteFunc(slices.Clone(o.Ops), func(x int32) bool { return !o.settled(x) || !hasHint(c, x) })
		if len(hinted) == 0 {
			continue
		}
		anchor := slices.MaxFunc(hinted, func(a, b int32) int {
			return cmp.Or(cmp.Compare(c.In[a], c.In[b]), cmp.Compare(o.end(a), o.end(b)))
		})
		limit = min(limit, o.end(anchor))
		anchors = append(anchors, anchor)
	}
	return limit, anchors
}

// begin makes the first configurations from the starts of the key. It returns false if openUntil does.
func (e *enumeration) begin() bool {
	if e.Starts == nil {
		e.configs = []config{{state: e.initialState()}}
	}
	for _, start := range e.Starts {
		c := config{state: spec.StateNumber(e.machine, start.State)}
		for _, indexInHistory := range start.Placed {
			x, _ := slices.BinarySearch(e.view.Ops, indexInHistory)
			if !e.openUntil(e.view.Invoke[x]) {
				return false
			}
			c.placed.add(e.slotOf(int32(x)))
		}
		e.configs = append(e.configs, c)
	}
	return true
}

// slotOf returns the first slot that holds x, or -1.
func (e *enumeration) slotOf(x int32) int {
	return slices.IndexFunc(e.slots, func(s slot) bool { return s.op == x })
}

// openUntil gives a slot to each operation that was called by time t. It returns false if there are too few slots,
// or if the hints put a pending operation before another. That order holds only if the pending operation is placed,
// which slots cannot express.
func (e *enumeration) openUntil(t int64) bool {
	for ; e.opened < len(e.byCall) && e.view.Invoke[e.byCall[e.opened]] <= t; e.opened++ {
		x := e.byCall[e.opened]
		follows := func(y int32) bool { return precedes(e.hintOrder, x, y) }
		if e.view.Info[x] && len(e.hintOrder) > 0 && slices.ContainsFunc(e.byCall[:e.opened], follows) {
			return false
		}
		at := e.slotOf(freeSlot)
		if at < 0 {
			at = len(e.slots)
			e.slots = append(e.slots, slot{op: freeSlot})
		}
		if at >= maxSlots {
			return false
		}
		own := slot{op: x}
		for i := range e.slots {
			other := &e.slots[i]
			if other.op == freeSlot {
				continue
			}
			otherFirst := precedes(e.hardOrder(), other.op, x)
			ownFirst := precedes(e.hardOrder(), x, other.op)
			switch {
			case otherFirst && e.view.Info[other.op], ownFirst && e.view.Info[x]:
				return false
			case otherFirst:
				own.predecessors.add(i)
			case ownFirst:
				other.predecessors.add(at)
			}
		}
		// The hints may put an operation before x that has not been opened yet. Then x must wait for it.
		if len(e.hintOrder) > 0 {
			for i := e.opened + 1; i < len(e.byCall) && e.view.Invoke[e.byCall[i]] <= e.end(x); i++ {
				if precedes(e.hintOrder, e.byCall[i], x) {
					own.minOpened = i + 1
				}
			}
		}
		e.slots[at] = own
		if e.view.Info[x] {
			e.pending.add(at)
		}
	}
	return true
}

// precedes reports whether any of the sources puts a before b.
func precedes(sources []order.Source, a, b int32) bool {
	return slices.ContainsFunc(sources, func(s order.Source) bool { return s.Precedes(a, b) })
}

// processReturn extends every configuration, breadth first, in all ways that end with placing x, and then closes x.
// It returns false if the steps run out or no configuration is left.
func (e *enumeration) processReturn(x int32) bool {
	at := e.slotOf(x)
	seen := newConfigSet(e.pending)
	found := newConfigSet(e.pending) // those that have placed x
	queue := slices.DeleteFunc(e.configs, func(c config) bool { return !seen.add(c) })
	var next []config
	for i := 0; i < len(queue); i++ {
		if queue[i].placed.has(at) {
			found.add(queue[i])
			continue
		}
		next = e.extend(next[:0], queue[i])
		if e.stepsLeft < 0 {
			return false
		}
		for _, c := range next {
			if seen.add(c) {
				queue = append(queue, c)
			}
		}
	}
	e.configs = found.list()
	e.close(at)
	return len(e.configs) > 0
}

// extend returns the configurations that follow from c by placing one more operation. next is an empty buffer.
func (e *enumeration) extend(next []config, c config) []config {
	var states, triedPending []int32
	for at, s := range e.slots {
		if s.op == freeSlot || c.placed.has(at) || s.minOpened > e.opened || !s.predecessors.subsetOf(c.placed) {
			continue
		}
		if e.view.Info[s.op] { // of pending operations that step alike, one is enough
			if slices.ContainsFunc(triedPending, func(y int32) bool { return e.canReplace(y, s.op) }) {
				continue
			}
			triedPending = append(triedPending, s.op)
		}
		placed := c.placed
		placed.add(at)
		e.stepsLeft--
		states = appendSuccessors(states[:0], e.machine, e.capabilities.Nondeterministic, c.state, s.op)
		// A legal read changes nothing, so placing it now loses no linearization. No other choice need be tried.
		if e.view.Read != nil && e.view.Read[s.op] && len(states) == 1 && states[0] == c.state {
			return append(next[:0], config{state: c.state, placed: placed})
		}
		for _, state := range states {
			next = append(next, config{state: state, placed: placed})
		}
	}
	return next
}

// canReplace reports whether placing the pending operation y is as good as placing the pending operation x: they
// have the same effect (their class), and x stays available at least as long.
func (e *enumeration) canReplace(y, x int32) bool {
	return spec.ClassOf(e.machine, y) == spec.ClassOf(e.machine, x) && e.Expires(y) <= e.Expires(x)
}

// close frees a slot, and marks its operation for discarding.
func (e *enumeration) close(at int) {
	e.closed = append(e.closed, e.slots[at].op)
	e.slots[at].op = freeSlot
	e.pending.remove(at)
	for i := range e.slots {
		e.slots[i].predecessors.remove(at)
	}
	for i := range e.configs {
		e.configs[i].placed.remove(at)
	}
}

// closeExpired closes the pending operations that can no longer take effect at the time now.
func (e *enumeration) closeExpired(now int64) {
	for at, s := range e.slots {
		if s.op != freeSlot && e.view.Info[s.op] && e.Expires(s.op) < now {
			e.close(at)
		}
	}
}

// cut turns the last configurations into a Cut. An open operation that all of them have placed is discarded too,
// unless it is an anchor.
func (e *enumeration) cut(anchors []int32) Cut {
	for at, s := range e.slots {
		if s.op == freeSlot || slices.Contains(anchors, s.op) {
			continue
		}
		if !slices.ContainsFunc(e.configs, func(c config) bool { return !c.placed.has(at) }) {
			e.close(at)
		}
	}
	cut := Cut{NewStart: true, Drop: e.closed, LastReturn: -history.Never, FirstCall: -history.Never}
	for _, x := range e.closed {
		if !e.view.Info[x] {
			cut.LastReturn = max(cut.LastReturn, e.view.Return[x])
		}
	}
	if c := e.configs[0]; len(e.configs) == 1 && c.placed == (slotSet{}) {
		cut.Starts = e.singleStart(c.state)
		return cut
	}
	cut.Starts = algo.Map(e.configs, func(c config) Start {
		start := Start{State: spec.StateValue(e.machine, c.state)}
		for at, s := range e.slots {
			if c.placed.has(at) {
				start.Placed = append(start.Placed, e.view.Ops[s.op])
			}
		}
		return start
	})
	return cut
}
