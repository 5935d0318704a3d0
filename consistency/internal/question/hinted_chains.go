package question

// This file closes a level's order under chains, for hinted_reads.go. If clock errors are given by node and a session
// moves between nodes, an operation may precede another only by way of a read. The form with hints has no edge to that
// read, and would lose the pair.

import (
	"slices"
	"sort"

	"pinyon/consistency/internal/levels"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// sessionsChangeClocks reports whether clock errors are given by node, and some process uses several nodes.
func sessionsChangeClocks(v *history.View) bool {
	if v.ClockError.ByNode == nil {
		return false
	}
	nodeOf := map[int32]int32{} // by process
	for x, process := range v.Process {
		if node, known := nodeOf[process]; known && node != v.Node[x] {
			return true
		}
		nodeOf[process] = v.Node[x]
	}
	return false
}

// closedClocks returns clocks that order two operations if a chain of completed operations leads from one to the other
// in sources, which are session order, real time and deadlines. A chain that leaves its session has a first edge in
// time. So each clock of time gets the earliest Out of the rest of a session, and the latest In of all ancestors.
func closedClocks(v *history.View, sources []order.Source) (closed []*order.Clock) {
	var links []*order.Clock
	var bySession []int32
	for _, source := range sources {
		clock := source.Relation.(*order.Clock)
		if !order.IsExpiry(source) {
			links = append(links, clock)
		}
		if source.Name == order.SessionName {
			bySession = levels.SortedBySession(v, clock)
			closed = append(closed, clock)
		}
	}
	for _, source := range sources {
		if source.Name == order.SessionName {
			continue
		}
		for _, clock := range clocksOfGroups(source.Relation.(*order.Clock)) {
			raiseToAncestors(clock.In, links)
			earliest := slices.Repeat([]int64{order.OutNever}, len(v.ProcessName))
			for _, x := range slices.Backward(bySession) {
				if !v.Info[x] {
					clock.Out[x] = min(clock.Out[x], earliest[v.Process[x]])
					earliest[v.Process[x]] = clock.Out[x]
				}
			}
			closed = append(closed, clock)
		}
	}
	return closed
}

// clocksOfGroups returns a new clock without groups for each group of c.
func clocksOfGroups(c *order.Clock) (clocks []*order.Clock) {
	for _, group := range algo.Partition(len(c.In), c.GroupOf) {
		clock := &order.Clock{
			In:  slices.Repeat([]int64{order.InNever}, len(c.In)),
			Out: slices.Repeat([]int64{order.OutNever}, len(c.In)),
		}
		for _, x := range group {
			clock.In[x] = c.In[x]
			clock.Out[x] = c.Out[x]
		}
		clocks = append(clocks, clock)
	}
	return clocks
}

// raiseToAncestors raises the value of each operation to the highest of those from which a chain of links leads to it.
// It spreads the highest values first, so that it reaches each operation once for each link.
func raiseToAncestors(values []int64, links []*order.Clock) {
	type linkAndGroup struct {
		link  *order.Clock
		group int32
	}
	sortedBy := func(column []int64) []int32 {
		ops := algo.Identity(len(column))
		order.SortBy(ops, column)
		return ops
	}
	unreached := map[linkAndGroup][]int32{} // by ascending In
	for _, link := range links {
		for _, x := range sortedBy(link.In) {
			at := linkAndGroup{link, link.GroupOf(x)}
			unreached[at] = append(unreached[at], x)
		}
	}
	for stack := sortedBy(values); len(stack) > 0; {
		x := stack[len(stack)-1]
		stack = stack[:len(stack)-1]
		for _, link := range links {
			at := linkAndGroup{link, link.GroupOf(x)}
			ops := unreached[at]
			first := sort.Search(len(ops), func(i int) bool { return link.Precedes(x, ops[i]) })
			for _, later := range ops[first:] {
				if values[later] < values[x] {
					values[later] = values[x]
					stack = append(stack, later)
				}
			}
			unreached[at] = ops[:first]
		}
	}
}
