package jit

// This file lays out hard order as a sequence of events, for a Product.
//
// Factors are independent only under an interval order, in which each operation may take effect at any moment between
// two events of its own. Real time is one. Any other hard order is divided into an interval order that follows from it,
// and edges between operations that are open together. An edge makes two operations depend on each other, as a shared
// key does.

import (
	"math"
	"slices"

	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// A moment is a place in the timeline.
type moment = int32

const never moment = math.MaxInt32

// event is the beginning or the end of an operation.
type event struct {
	at    moment
	op    int32
	isEnd bool
}

// timeline is hard order in that form. Its slices are indexed by operation.
type timeline struct {
	events []event
	// An operation takes effect between begins and ends. Until due, a write may take effect that the read must not miss
	// by its bound.
	begins, ends, due []moment
	// Until safeAfter, a write may spoil the read for any reason. The event of a read's end waits for that.
	safeAfter []moment

	edges
	// A pending operation can be placed only while none of those in excludes is.
	excludes       [][]int32
	followsPending []bool // some operation has this one in excludes

	sessions
}

// edges is order from operations that must take effect. Its slices are indexed by operation.
type edges struct {
	needs    [][]int32 // those that must be placed first
	neededBy [][]int32 // the inverse of needs
}

func (e edges) addEdge(from, to int32) {
	e.needs[to] = append(e.needs[to], from)
	e.neededBy[from] = append(e.neededBy[from], to)
}

// clone returns a copy to which edges can be added.
func (e edges) clone() edges {
	return edges{needs: algo.Map(e.needs, slices.Clip), neededBy: algo.Map(e.neededBy, slices.Clip)}
}

// newTimeline returns the timeline of p, or nil if mustStop returns true first. mustStop gets the number of pairs that
// have been compared since its last call.
func newTimeline(p *Problem, mustStop func(pairs int) bool) *timeline {
	n := len(p.In)
	t := &timeline{
		begins: make([]moment, n), ends: slices.Repeat([]moment{never}, n),
		due: make([]moment, n), safeAfter: make([]moment, n),
		edges:    edges{needs: make([][]int32, n), neededBy: make([][]int32, n)},
		excludes: make([][]int32, n), followsPending: make([]bool, n),
	}
	byEnd, endsBefore := p.intervalOrder(mustStop)
	if endsBefore == nil {
		return nil
	}
	isDelayed := p.delayReads(byEnd, endsBefore)
	t.listEvents(p, byEnd, endsBefore)
	t.addDeadlines(p, isDelayed)
	if p.Keys.Precedes != nil && !t.addEdges(p, mustStop) {
		return nil
	}
	t.assertNoOrderIsAdded(p, isDelayed)
	if len(p.Keys.Overdue) > 0 || p.Keys.Sessions != nil {
		t.waitForOverdueWrites(p)
		t.waitForOwnWrites(p)
		t.waitForEarlierReads(p)
		t.postponeEnds(p)
	}
	return t
}

// intervalOrder returns the completed operations in the order in which they end, and for each operation how many of them
// certainly precede it. The latter is nil if mustStop returns true first.
func (p *Problem) intervalOrder(mustStop func(pairs int) bool) (byEnd, endsBefore []int32) {
	endsBefore = make([]int32, len(p.In))
	if p.Keys.Precedes == nil {
		clock := p.Clocks[0]
		byEnd = slices.DeleteFunc(slices.Clone(p.Ops), func(x int32) bool { return p.Pending[x] })
		order.SortBy(byEnd, clock.Out)
		ends := algo.Map(byEnd, func(x int32) int64 { return clock.Out[x] })
		count := 0
		for _, x := range p.Ops {
			count = algo.CountLess(ends, count, clock.In[x])
			endsBefore[x] = int32(count)
		}
		return byEnd, endsBefore
	}
	byEnd = p.Keys.Linear
	for i, x := range byEnd {
		if mustStop(p.countPredecessors(x, byEnd[:i], endsBefore)) {
			return nil, nil
		}
	}
	returns := algo.Map(byEnd, func(x int32) int64 { return p.Out[x] })
	lengths := algo.Map(algo.Identity(len(byEnd)), func(i int32) int64 { return int64(i) + 1 })
	lengthUpTo := algo.GreatestUpTo(returns, lengths)
	for _, x := range p.Ops {
		if p.Pending[x] && mustStop(p.countPredecessors(x, byEnd[:max(0, lengthUpTo(p.In[x]))], endsBefore)) {
			return nil, nil
		}
	}
	return byEnd, endsBefore
}

// countPredecessors sets endsBefore[x] to the length of a prefix of earlier that precedes x, directly or by way of
// another of these operations. It returns how many pairs it has compared.
func (p *Problem) countPredecessors(x int32, earlier, endsBefore []int32) (pairs int) {
	const maxPairs = 1024 // a shorter prefix is right too, and only leaves more to the edges
	length := 0
	for _, y := range slices.Backward(earlier[max(0, len(earlier)-maxPairs):]) {
		pairs++
		if p.Keys.Precedes(y, x) {
			length = int(endsBefore[y])
			break
		}
	}
	for ; length < len(earlier) && p.Keys.Precedes(earlier[length], x); length++ {
		pairs++
	}
	endsBefore[x] = int32(length)
	return pairs
}

// delayReads raises endsBefore for the reads that only a bound on staleness ties to the present, and marks them. Such a
// read can be moved forward until just before the next write of its keys, which cannot be overdue. So it need not begin
// before the first write that is not overdue.
func (p *Problem) delayReads(byEnd, endsBefore []int32) (isDelayed []bool) {
	isDelayed = make([]bool, len(p.In))
	clocks := p.Keys.overdueInRealTime()
	if len(clocks) == 0 {
		return isDelayed
	}
	writes := slices.DeleteFunc(slices.Clone(p.Ops), p.isCompletedRead)
	algo.Sort32StableFunc(writes, func(a, b int32) int { return int(endsBefore[a] - endsBefore[b]) })
	reads := slices.DeleteFunc(slices.Clone(p.Ops), func(x int32) bool {
		return !p.isCompletedRead(x) || p.Keys.MayLieFarBack(x)
	})
	for _, c := range slices.Backward(clocks) {
		order.SortBy(reads, c.In)
	}
	placeOf := order.Places(byEnd, len(p.In))
	for _, read := range reads {
		for len(writes) > 0 && anyPrecedes(clocks, writes[0], read) {
			writes = writes[1:]
		}
		latest := placeOf[read]
		if len(writes) > 0 {
			latest = min(latest, endsBefore[writes[0]])
		}
		// A read that its own predecessors hold back even longer may have to precede writes that begin before it.
		if endsBefore[read] <= latest {
			endsBefore[read] = latest
			isDelayed[read] = true
		}
	}
	return isDelayed
}

func anyPrecedes(clocks []*order.Clock, a, b int32) bool {
	return slices.ContainsFunc(clocks, func(c *order.Clock) bool { return c.Precedes(a, b) })
}

// listEvents adds all beginnings, and the ends of the completed operations. It gives them the even moments from 2 on.
func (t *timeline) listEvents(p *Problem, byEnd, endsBefore []int32) {
	byBeginning := slices.Clone(p.Ops)
	order.SortBy(byBeginning, p.In)
	if p.Keys.Deadlines != nil { // so that a deadline can fall between two beginnings
		order.SortBy(byBeginning, p.Keys.Deadlines.In)
	}
	groups := algo.Group(len(byEnd)+1, byBeginning, func(x int32) int32 { return endsBefore[x] })
	t.events = make([]event, 0, 2*len(p.Ops))
	add := func(x int32, isEnd bool) moment {
		t.events = append(t.events, event{at: 2 * moment(len(t.events)+1), op: x, isEnd: isEnd})
		return t.events[len(t.events)-1].at
	}
	for i := range groups.Len() {
		for _, x := range groups.Of(i) {
			t.begins[x] = add(x, false)
		}
		if int(i) < len(byEnd) {
			t.ends[byEnd[i]] = add(byEnd[i], true)
		}
	}
}

// addDeadlines ends each pending write that expires, once only its successors and delayed reads are left to begin.
func (t *timeline) addDeadlines(p *Problem, isDelayed []bool) {
	deadlines := p.Keys.Deadlines
	if deadlines == nil {
		return
	}
	var calls, beginnings []int64
	for _, x := range p.Ops {
		if !isDelayed[x] {
			calls = append(calls, deadlines.In[x])
			beginnings = append(beginnings, int64(t.begins[x]))
		}
	}
	lastBeginningUpTo := algo.GreatestUpTo(calls, beginnings)
	for _, x := range p.Ops {
		if p.Pending[x] && deadlines.Out[x] != order.OutNever {
			last := max(int64(t.begins[x]), lastBeginningUpTo(deadlines.Out[x]))
			t.ends[x] = moment(last) + 1
			t.events = append(t.events, event{at: t.ends[x], op: x, isEnd: true})
		}
	}
	t.sortEvents()
}

func (t *timeline) sortEvents() {
	indexes := algo.Identity(len(t.events))
	order.SortBy(indexes, algo.Map(t.events, func(e event) int64 { return int64(e.at) }))
	t.events = algo.Map(indexes, func(i int32) event { return t.events[i] })
}

// addEdges adds the hard order between operations that are open together, and reports false if mustStop returns true
// first. A pending operation ends just before the first of its completed successors does.
func (t *timeline) addEdges(p *Problem, mustStop func(pairs int) bool) bool {
	var open []int32
	events := t.events
	t.events = make([]event, 0, len(events))
	for _, e := range events {
		if mustStop(len(open)) {
			return false
		}
		if !e.isEnd {
			for _, other := range open {
				t.addEdgeIfOrdered(p, other, e.op)
				t.addEdgeIfOrdered(p, e.op, other)
			}
			open = append(open, e.op)
			t.events = append(t.events, e)
			continue
		}
		if !slices.Contains(open, e.op) { // it is pending, and has ended before its deadline
			continue
		}
		open = slices.DeleteFunc(open, func(x int32) bool {
			isOvertaken := !p.Pending[e.op] && slices.Contains(t.excludes[x], e.op)
			if isOvertaken {
				t.ends[x] = e.at - 1
				t.events = append(t.events, event{at: t.ends[x], op: x, isEnd: true})
			}
			return isOvertaken || x == e.op
		})
		t.events = append(t.events, e)
	}
	return true
}

func (t *timeline) addEdgeIfOrdered(p *Problem, from, to int32) {
	switch {
	case !p.Keys.Precedes(from, to):
	case p.Pending[from]:
		t.excludes[from] = append(t.excludes[from], to)
		t.followsPending[to] = true
	default:
		t.addEdge(from, to)
	}
}

// waitForOverdueWrites sets due and safeAfter for the clocks in real time.
func (t *timeline) waitForOverdueWrites(p *Problem) {
	last := t.events[len(t.events)-1].at
	ends := algo.Map(t.ends, func(at moment) int64 { return int64(min(at, last)) })
	for _, c := range p.Keys.overdueInRealTime() {
		lastEndUpTo := algo.GreatestUpTo(c.Out, ends)
		for _, x := range p.Ops {
			if p.isCompletedRead(x) && c.In[x] != order.InNever {
				t.due[x] = max(t.due[x], moment(max(0, lastEndUpTo(c.In[x]-1))))
			}
		}
	}
	copy(t.safeAfter, t.due)
}

// postponeEnds moves the end of each read to where it is safe.
func (t *timeline) postponeEnds(p *Problem) {
	for i, e := range t.events {
		if !e.isEnd || !p.isCompletedRead(e.op) {
			continue
		}
		for _, earlier := range t.needs[e.op] { // if that one is withdrawn, so is this read
			t.due[e.op] = max(t.due[e.op], t.due[earlier])
			t.safeAfter[e.op] = max(t.safeAfter[e.op], t.safeAfter[earlier])
		}
		if t.safeAfter[e.op] >= e.at {
			t.events[i].at = t.safeAfter[e.op] + 1
		}
	}
	t.sortEvents()
}
