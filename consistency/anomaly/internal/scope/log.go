package scope

// This file sorts the operations of all keys by their hints, and finds the reads that stand too early there.

import (
	"slices"
	"sort"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// Log is a history whose hints give each completed write a position. Its operations are those of Case.Whole.
type Log struct {
	Hints *order.Source
	Clock *order.Clock // the relation of Hints
	// Lines has, for each key, its completed operations that have a position, in the order of those.
	Lines [][]int32

	whole *Scope
}

// Damage is what a replay of a Log has found. If writes were lost, it has nothing else.
type Damage struct {
	Losses []Loss
	Wrong  []WrongResult // by key, and then in the order of the Log
	// IsComplete says that all results were replayed.
	IsComplete bool
}

// Loss is a tail of a log that was rolled back.
type Loss struct {
	Writes []int32 // acknowledged and then lost, in the order of their calls
	// Successor is an operation of the log that went on without them. Its position is not above that of Replaced, which
	// is one of Writes, unless that is -1.
	Successor, Replaced int32
	// Witness is a result that fits only without Writes, or -1.
	Witness int32
}

// WrongResult is an operation whose result does not fit its position. Its other operations are -1 if there are none.
type WrongResult struct {
	Op  int32
	Why string // the model's reason, for the first wrong result of each key
	// The result would be right just after the write Later, or just before the write Earlier. Each is looked for only as
	// long as most wrong results have one.
	Later, Earlier int32
	// Rival is a right read at another node, at the same state if IsSameState, and otherwise further on.
	Rival       int32
	IsSameState bool
	// IsConfirmed says that a later read is right, so that the state of the replay is still the store's.
	IsConfirmed bool
}

// Log returns nil unless hints place all completed writes, and each operation must see the state at its place.
func (c *Case) Log() *Log {
	if sc := c.Whole; c.log == nil && sc != nil && !sc.IsUnexamined {
		c.log = &Log{whole: sc}
		if c.Finds == nil && !c.Subject.Transactional && !c.Subject.OnDemand && c.log.chooseClock() && c.PlacesReads(sc) {
			c.log.sortLines()
		}
	}
	if c.log == nil || c.log.Lines == nil {
		return nil
	}
	return c.log
}

// chooseClock takes the clock of hints that places the most operations, of those that place all completed writes. It
// reports whether there is one.
func (l *Log) chooseClock() bool {
	sc := l.whole
	completed := algo.Filter(sc.View.Positions(), sc.Completed)
	writes := algo.Filter(completed, sc.IsUpdate)
	most := 0
	for i := range sc.Hints.Hard {
		candidate := Log{Hints: &sc.Hints.Hard[i], whole: sc}
		candidate.Clock, _ = candidate.Hints.Relation.(*order.Clock)
		if candidate.Clock == nil || candidate.Hints.RepeatsRealTime() || len(writes) == 0 || !algo.All(writes, candidate.Places) {
			continue
		}
		if placed := algo.Count(completed, candidate.Places); placed > most {
			*l, most = candidate, placed
		}
	}
	return most > 0
}

// Places reports whether the hints give x a position, and not only a bound or a range. Each position has two places on
// the clock, one for its write and one for its reads.
func (l *Log) Places(x int32) bool {
	in, out := l.Clock.In[x], l.Clock.Out[x]
	return in != order.InNever && out != order.OutNever && in <= out && out <= in+1 && l.Clock.GroupOf(x) >= 0
}

func (l *Log) isCompletedRead(x int32) bool {
	return l.whole.Completed(x) && !l.whole.IsOrderedAsWrite(x)
}

// sortLines sets Lines. If a key has positions that cannot be compared, those that were used first come first.
func (l *Log) sortLines() {
	sc := l.whole
	for _, ops := range sc.View.Keys() {
		line := algo.Filter(ops, func(x int32) bool { return sc.Completed(x) && l.Places(x) })
		order.SortBy(line, sc.View.Call)
		groups := algo.GroupBy(line, l.Clock.GroupOf)
		for i, group := range groups {
			groups[i] = slices.Concat(algo.Filter(group, sc.IsOrderedAsWrite), algo.Filter(group, l.isCompletedRead))
			order.SortBy(groups[i], l.Clock.In)
		}
		l.Lines = append(l.Lines, slices.Concat(groups...))
	}
}

// lateReads returns the reads that the hints put before writes of their key which the level requires them to see. That
// needs no model. isComplete says that no other read can be known to be late.
func (c *Case) lateReads() (late []int32, isComplete bool) {
	l, sc := c.Log(), c.Whole
	isComplete = algo.All(sc.View.Positions(), func(x int32) bool { return !l.isCompletedRead(x) || l.Places(x) })
	var clocks []*order.Clock
	for _, source := range sc.Hard {
		if clock, isClock := source.Relation.(*order.Clock); !source.Hint {
			isComplete = isComplete && isClock
			clocks = append(clocks, clock)
		}
	}
	realTime := RealTimeClock(sc.View)
	for _, line := range l.Lines {
		writes := algo.Filter(line, sc.IsUpdate)
		reads := algo.Filter(line, l.isCompletedRead)
		for _, clock := range algo.Filter(clocks, func(clock *order.Clock) bool { return clock != nil }) {
			misses := l.missesBy(clock, writes)
			late = append(late, algo.Filter(reads, func(x int32) bool { return misses(x, 1) })...)
		}
		misses := l.missesBy(realTime, writes)
		late = append(late, algo.Filter(reads, func(x int32) bool {
			most := c.mostMissed(x)
			return most >= 0 && misses(x, most+1)
		})...)
	}
	return algo.SortedSet(late), isComplete
}

// mostMissed returns how many acknowledged writes the level lets a read miss, or -1 if it has no such bound.
func (c *Case) mostMissed(read int32) int64 {
	if promise, isPromised := c.Level.PromiseOf(c.Whole.View, read); isPromised {
		return promise.Bound.Versions
	}
	if bound, _ := c.Level.StalenessBound(); bound != nil {
		return bound.Versions
	}
	return -1
}

// missesBy returns a function that reports whether at least so many of the writes are before a read on the clock, but
// after it in the Log. writes must be in the order of a line.
func (l *Log) missesBy(clock *order.Clock, writes []int32) func(read int32, count int64) bool {
	type run struct {
		writes   []int32
		firstOut []int64 // the least Out of the writes from each index on
	}
	groupsOf := func(x int32) [2]int32 { return [2]int32{l.Clock.GroupOf(x), clock.GroupOf(x)} }
	runs := map[[2]int32]run{}
	for _, group := range algo.GroupBy(writes, groupsOf) {
		firstOut := algo.Map(group, func(x int32) int64 { return clock.Out[x] })
		for i := len(group) - 2; i >= 0; i-- {
			firstOut[i] = min(firstOut[i], firstOut[i+1])
		}
		runs[groupsOf(group[0])] = run{group, firstOut}
	}
	return func(read int32, count int64) bool {
		r := runs[groupsOf(read)]
		i := sort.Search(len(r.writes), func(i int) bool { return l.Clock.Precedes(read, r.writes[i]) })
		if count == 1 {
			return i < len(r.writes) && clock.GroupOf(read) >= 0 && r.firstOut[i] < clock.In[read]
		}
		for ; i < len(r.writes) && r.firstOut[i] < clock.In[read] && count > 0; i++ {
			count -= int64(algo.OneIf(clock.Precedes(r.writes[i], read)))
		}
		return count == 0
	}
}

// RealTimeClock returns the clock on which an operation precedes those that were certainly called after it had returned,
// whichever nodes timed them. In a history without real time, it orders nothing.
func RealTimeClock(v *history.View) *order.Clock {
	if v.NoRealTime() {
		return &order.Clock{In: slices.Repeat([]int64{order.InNever}, v.N), Out: slices.Repeat([]int64{order.OutNever}, v.N)}
	}
	return order.RealTime(v, order.Span{})[0].Relation.(*order.Clock)
}
