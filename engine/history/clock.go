package history

// This file is the one place that gives the recorded times their meaning: it applies the clock error, the rule for
// ties, and the order of lines. Only the verifier and the reference implementation have a version of their own
// (internal/leveldef), since they must be able to find a mistake in this one.

import (
	"cmp"
	"iter"
	"maps"
	"math"
	"slices"
)

// Clock tells which operations certainly came one after the other, and when each may have run. An operation is given
// by its index in the View or the Raw that made the Clock.
//
// In a history that is ordered by its lines, the positions of the events take the place of their times, except in
// Interval. Positions have no error, so only Interval and OfTimes then allow for one.
//
// If the error is given by node, ReturnedBefore is not an interval order: the operation that returned last need not be
// the last to precede another. That does hold among the operations of one Group, so code that sorts operations by
// time, or keeps only the latest, must do so for each group.
type Clock struct {
	invoke, returned []int64  // in nanoseconds
	call, ret        []int64  // the times or positions that decide the order, unless lines is set
	lines            []Origin // the positions of the events, for a Raw that is ordered by them
	ties             Ties

	skew         int64 // see MaxSkew
	outsideSkew  int64
	outsideError int64
	node         []int32 // the node of each operation; nil if all are in group 0
	nodeError    []int64 // by group; nil unless the error is given by node

	ofTimes *Clock // see OfTimes; nil unless the history has times, but is ordered by its lines
}

// Clock returns the clock of the operations of v.
func (v *View) Clock() *Clock {
	c := &Clock{invoke: v.Invoke, returned: v.Return, call: v.Call, ret: v.Ret, ties: v.Ties}
	c.setError(v.ClockError, v.Order, v.Untimed, v.Node, v.NodeName)
	return c
}

// Clock returns the clock of the operations that h has now.
func (h *Raw) Clock() *Clock {
	c := &Clock{invoke: h.invoke, returned: h.ret, call: h.invoke, ret: h.ret, ties: h.Header.Ties}
	if h.Order == ByLine {
		c.lines = h.Origins
	}
	names := h.node.names
	if len(names) == 0 {
		names = []string{""}
	}
	c.setError(h.Header.ClockError, h.Order, h.Untimed, h.node.code, names)
	return c
}

// setError gives c the error e. node has the node of each operation, as an index into names.
func (c *Clock) setError(e ClockError, order OrderBy, untimed bool, node []int32, names []string) {
	if order == ByLine {
		if !untimed {
			c.ofTimes = &Clock{invoke: c.invoke, returned: c.returned, call: c.invoke, ret: c.returned, ties: c.ties}
			c.ofTimes.setError(e, ByTime, untimed, node, names)
		}
		return
	}
	if e.ByNode == nil {
		c.skew = e.All
		c.outsideSkew = e.All
		c.outsideError = e.All - e.All/2
		return
	}
	c.node = node
	c.nodeError = make([]int64, len(names))
	for n, name := range names {
		c.nodeError[n] = e.ByNode[name]
	}
	if len(names) > 1 {
		c.skew = sumOfWorstTwo(slices.Values(c.nodeError))
	}
	c.outsideSkew = sumOfWorstTwo(maps.Values(e.ByNode))
	for _, ns := range e.ByNode {
		c.outsideError = max(c.outsideError, ns)
	}
}

// sumOfWorstTwo returns how far clocks with these errors may differ, since two may be wrong in opposite directions.
func sumOfWorstTwo(errors iter.Seq[int64]) (sum int64) {
	var worst int64
	for ns := range errors {
		sum = max(sum, worst+ns)
		worst = max(worst, ns)
	}
	return sum
}

// Exact returns c without its error, which is right for two operations of one node if ByNode is true.
func (c *Clock) Exact() *Clock {
	return &Clock{invoke: c.invoke, returned: c.returned, call: c.call, ret: c.ret, lines: c.lines, ties: c.ties}
}

// OfTimes returns the clock that goes by the recorded times and their error, even if lines decide the order.
func (c *Clock) OfTimes() *Clock { return cmp.Or(c.ofTimes, c) }

// ByNode reports whether each node has an error of its own.
func (c *Clock) ByNode() bool { return c.nodeError != nil }

// Group returns a small number for the node of operation i if the error is given by node, and otherwise 0.
func (c *Clock) Group(i int) int {
	if c.node == nil {
		return 0
	}
	return int(c.node[i])
}

// MaxSkew returns a bound on Skew for any two operations.
func (c *Clock) MaxSkew() int64 { return c.skew }

// OutsideSkew is MaxSkew for a time that may come from any clock that the history names, such as that of a note, of
// a hint, or of an operation that has not been read yet.
func (c *Clock) OutsideSkew() int64 { return c.outsideSkew }

// OutsideError returns how far such a time may be off, if it is compared with an Interval.
func (c *Clock) OutsideError() int64 { return c.outsideError }

// Skew returns how far the clocks that timed the operations a and b may differ.
func (c *Clock) Skew(a, b int) int64 {
	switch {
	case !c.ByNode():
		return c.skew
	case c.Group(a) == c.Group(b):
		return 0
	}
	return c.nodeError[c.Group(a)] + c.nodeError[c.Group(b)]
}

// CallTime returns the recorded time, or the position, of the call of operation i.
func (c *Clock) CallTime(i int) int64 {
	if c.lines != nil {
		return int64(c.lines[i].Seq)
	}
	return c.call[i]
}

// ReturnTime returns the recorded time, or the position, of the return of operation i. It is Never if i is pending.
func (c *Clock) ReturnTime(i int) int64 {
	if c.lines != nil && c.ret[i] != Never {
		return int64(c.lines[i].DoneSeq)
	}
	return c.ret[i]
}

// ReturnedBefore reports whether operation a certainly returned before operation b was called.
func (c *Clock) ReturnedBefore(a, b int) bool {
	ret := c.ReturnTime(a)
	call := c.CallTime(b) - c.Skew(a, b)
	if ret != call {
		return ret < call
	}
	return c.ties == TiesPrecede && !(c.isInstant(a) && c.isInstant(b))
}

// Before reports whether a ReturnTime certainly precedes a CallTime, whichever operations they belong to. It is for
// a time that stands for several operations, such as the earliest of their calls.
func (c *Clock) Before(ret, call int64) bool {
	return ret < call-c.skew || c.ties == TiesPrecede && ret == call-c.skew
}

// isInstant reports whether operation i took no time. Two such operations do not precede each other at a tie.
func (c *Clock) isInstant(i int) bool { return c.CallTime(i) == c.ReturnTime(i) }

// Gap returns the least time, in nanoseconds, from the return of the completed operation a to the call of b. It is
// negative if they may have overlapped.
func (c *Clock) Gap(a, b int) int64 { return c.invoke[b] - c.returned[a] - c.Skew(a, b) }

// Interval returns the earliest time at which operation i may have been called, and the latest at which it may have
// returned, in nanoseconds. The latter is Never if i is pending. The distance between two intervals allows for the
// clock error, even if both are of one node. So where both operations are at hand, ReturnedBefore and Gap know more.
func (c *Clock) Interval(i int) (earliestCall, latestReturn int64) {
	return c.OfTimes().widen(i, c.invoke[i], c.returned[i])
}

// widen moves the call and the return of operation i apart, by its share of the clock error.
func (c *Clock) widen(i int, call, ret int64) (int64, int64) {
	// One error for all is the difference between two clocks, so a return and a later call each take half of it.
	before := c.skew / 2
	after := c.skew - before
	if c.ByNode() {
		before = c.nodeError[c.Group(i)]
		after = before
	}
	return call - before, min(ret, Never-after) + after
}

// Ranks returns the Interval of operation i, on the scale of CallTime, as numbers that include the rule for ties: a
// returned before b was called if the ret of a is less than the call of b. The call is first moved back by early.
//
// Each instant has several ranks. Under TiesPrecede, the returns of operations that took some time come first (0), then
// the operations that took none (1), and then the other calls (2).
func (c *Clock) Ranks(i int, early int64) (call, ret int64) {
	call, ret = c.widen(i, c.CallTime(i), c.ReturnTime(i))
	call = firstRank(max(call, math.MinInt64+max(early, 0)) - early)
	ret = firstRank(ret)
	switch {
	case c.ties == TiesConcurrent:
		return call, ret
	case !c.isInstant(i):
		return call + 2, ret
	case early != 0: // with its call moved back, the operation takes some time
		return call + 2, ret + 1
	}
	return call + 1, ret + 1
}

// firstRank returns the first of the four ranks of the instant t. Instants so far off that this would overflow share
// their ranks.
func firstRank(t int64) int64 {
	const far = 1<<61 - 8
	return 4 * min(max(t, -far), far)
}
