package follow

// Real time alone lets each key be checked by itself. Hints that span keys do not, and neither does a client that calls
// again within the clock error of a return: a chain of order may then lead from one operation of the window, through
// discarded operations of other keys, to another. The check of a window does not see such a chain.
//
// So the stream gives each discarded operation a rank, which ascends along all order. An operation that stays remembers
// the ranks between which it must lie. If the linearizations of a later window fit between those ranks, they and the
// discarded operations make one linearization of the whole history. Otherwise the stream gives no pass.
//
// Operations that have not been read yet follow all discarded ones, because all keys are then cut by one horizon.

import (
	"cmp"
	"math"
	"slices"
	"sort"

	"pinyon/engine/order"
	"pinyon/internal/algo"
	"pinyon/internal/pipeline/follow/discard"
)

// The values that bound nothing from below and from above.
const (
	noLower = math.MinInt64
	noUpper = math.MaxInt64
)

// rankSpacing is the distance between new ranks. It leaves room for pending writes that are seen later.
const rankSpacing = 1 << 16

// mayContradict is the warning for operations whose order does not fit between the ranks.
const mayContradict = "the order found here may contradict that of discarded operations of other keys"

// place is what the stream remembers of an operation's place among the discarded ones.
type place struct {
	rank          int64 // 0 until it has one
	after, before int64 // the ranks of the nearest discarded operations that hard order puts before and after it

	// These are positions in the store's log; see gaps.go.
	floor, ceiling int64 // of the nearest operations that hard order puts before and after it
	position       int64 // of a pending write: the free position that it was last given, or noLower
	ownsPosition   bool  // that position is in stream.takenPositions for this write
}

// keyPast is what the cuts of a key have left of its place among all operations.
type keyPast struct {
	prefixRank int64  // the greatest rank in the discarded prefix, which precedes the rest of the key
	lastRank   int64  // the greatest rank of any discarded operation, including the reads after that prefix
	position   *int64 // the greatest position in the log that the prefix has, or nil
}

// joining compares the linearizations of one check with the discarded operations.
type joining struct {
	*stream
	check   *windowCheck
	cutter  *discard.Window
	keys    []passedKey  // their linearizations have only the operations that take effect in this window
	clocks  []clockIndex // the hard order
	places  []*place     // by operation
	leaving []bool       // by operation: it is being discarded
}

// newJoining returns nil if the keys of c can be checked one by one, and their oracle says nothing of gaps. It must be
// called before the keys are cut.
func (s *stream) newJoining(c *windowCheck, cutter *discard.Window, passed []passedKey) *joining {
	if !s.ordersAcrossKeys && cutter.Log == nil {
		return nil
	}
	v := c.plainSubject.View
	j := &joining{stream: s, check: c, cutter: cutter, places: make([]*place, v.N), leaving: make([]bool, v.N)}
	for _, k := range passed {
		starts := startsIn(c.window, c, k.keyState)
		k.linearization = cutter.Effective(&discard.Key{
			Ops: k.ops, Linearization: k.linearization, Starts: starts, UnknownStart: k.unknownStart,
		})
		j.keys = append(j.keys, k)
	}
	j.clocks = algo.Map(cutter.Clocks(), indexClock)
	lastRank := int64(0)
	for _, k := range s.keys {
		lastRank = max(lastRank, k.past.lastRank)
	}
	for x := range int32(v.N) {
		l := j.callLine(x)
		if l.place == nil {
			l.place = &place{after: lastRank, before: noUpper, floor: noLower, ceiling: noUpper, position: noLower}
		}
		j.places[x] = l.place
	}
	return j
}

func (j *joining) callLine(x int32) *line { return j.check.window.callLine(j.check.windowOp(x)) }

// join warns unless the window fits together with all that has been discarded, and then records the places of the
// operations that are leaving.
func (j *joining) join() {
	if j.ordersAcrossKeys {
		if misfit := j.assignRanks(); misfit >= 0 {
			j.warnAt(misfit, mayContradict)
		} else {
			j.rememberRanks()
		}
	}
	if j.cutter.Log != nil {
		j.assignPositions()
	}
}

func (j *joining) warnAt(x int32, text string) {
	l := j.callLine(x)
	j.warnOfDiscarded("%s:%d: %s", j.files[l.file].path, l.number, text)
}

// assignRanks gives each operation that takes effect a rank between its bounds, if possible the one that it had. It
// returns an operation for which there is none, or -1.
func (j *joining) assignRanks() (misfit int32) {
	g, takesEffect := j.graph()
	sorted, onCycle := g.sorted()
	if onCycle >= 0 {
		return onCycle
	}
	lower := make([]int64, len(g))
	upper := slices.Repeat([]int64{noUpper}, len(g))
	for x, p := range j.places {
		if takesEffect[x] {
			lower[x] = p.after
			upper[x] = p.before
		}
	}
	for _, k := range j.keys {
		for _, x := range k.linearization {
			lower[x] = max(lower[x], k.past.prefixRank)
		}
	}
	for _, node := range slices.Backward(sorted) {
		for _, next := range g[node] {
			upper[node] = min(upper[node], upper[next])
		}
		if lower[node] >= upper[node] {
			return node
		}
	}
	for _, node := range sorted {
		rank := lower[node]
		if int(node) < len(j.places) && takesEffect[node] {
			p := j.places[node]
			if p.rank <= rank && upper[node] == noUpper {
				j.lastRank += rankSpacing
				p.rank = j.lastRank
			}
			rank = min(max(p.rank, rank+1), upper[node]-1)
			p.rank = rank
		} else if int(node) < len(j.places) {
			j.places[node].rank = 0
		}
		for _, next := range g[node] {
			lower[next] = max(lower[next], rank)
		}
	}
	return -1
}

// graph returns the hard order and the linearizations as one graph, whose first nodes are the operations. No order
// leads through a pending operation that does not take effect.
func (j *joining) graph() (g graph, takesEffect []bool) {
	v := j.check.plainSubject.View
	g = make(graph, v.N)
	takesEffect = algo.Map(v.Info, func(isPending bool) bool { return !isPending })
	for _, k := range j.keys {
		// The reads between two updates may come in any order.
		var sinceUpdate []int32 // the last update, and the reads after it
		update := int32(-1)
		for _, x := range k.linearization {
			takesEffect[x] = true
			if v.Read == nil || !v.Read[x] {
				for _, earlier := range sinceUpdate {
					g.add(earlier, x)
				}
				sinceUpdate = sinceUpdate[:0]
				update = x
			} else if update >= 0 {
				g.add(update, x)
			}
			sinceUpdate = append(sinceUpdate, x)
		}
	}
	// Each clock gets a chain of extra nodes, one for each of its values, in place of an edge for every pair.
	for _, c := range j.clocks {
		first := int32(len(g))
		g = append(g, make(graph, len(c.byOut))...)
		for i, x := range c.byOut {
			if takesEffect[x] {
				g.add(x, first+int32(i))
			}
			if c.continuesGroup(i) {
				g.add(first+int32(i)-1, first+int32(i))
			}
		}
		for x, last := range c.lastBefore {
			if last >= 0 {
				g.add(first+last, int32(x))
			}
		}
	}
	return g, takesEffect
}

// rememberRanks bounds the operations and the keys by the ranks of the operations that are leaving.
func (j *joining) rememberRanks() {
	anyRank := func(x int32) (int64, bool) { return j.places[x].rank, j.places[x].rank != 0 }
	leavingRank := func(x int32) (int64, bool) { return j.places[x].rank, j.places[x].rank != 0 && j.leaving[x] }
	for _, c := range j.clocks {
		after, before := c.neighbors(leavingRank)
		afterAny, beforeAny := c.neighbors(anyRank)
		for x, p := range j.places {
			p.after = max(p.after, after[x])
			p.before = min(p.before, before[x])
			if p.rank == 0 { // a pending write may be withheld while its other neighbors are discarded
				p.after = max(p.after, afterAny[x])
				p.before = min(p.before, beforeAny[x])
			}
		}
	}
	for _, k := range j.keys {
		for _, x := range j.leavingPrefix(k) {
			k.past.prefixRank = max(k.past.prefixRank, j.places[x].rank)
		}
		for _, x := range k.ops {
			if j.leaving[x] {
				k.past.lastRank = max(k.past.lastRank, j.places[x].rank)
			}
		}
	}
}

// leavingPrefix returns the operations of the linearization of k that come before its cut. Reads may leave after it too.
func (j *joining) leavingPrefix(k passedKey) []int32 {
	v := j.check.plainSubject.View
	end := 0
	for i, x := range k.linearization {
		if j.leaving[x] && (i == end || !j.cutter.IsRegister() || !v.Read[x]) {
			end = i + 1
		}
	}
	return k.linearization[:end]
}

// graph has the successors of each node.
type graph [][]int32

func (g graph) add(from, to int32) { g[from] = append(g[from], to) }

// sorted returns the nodes in topological order, and -1. If there is a cycle, it returns the lowest node that is left.
func (g graph) sorted() (nodes []int32, left int32) {
	waitsFor := make([]int32, len(g))
	for _, successors := range g {
		for _, next := range successors {
			waitsFor[next]++
		}
	}
	for node, count := range waitsFor {
		if count == 0 {
			nodes = append(nodes, int32(node))
		}
	}
	for i := 0; i < len(nodes); i++ {
		for _, next := range g[nodes[i]] {
			waitsFor[next]--
			if waitsFor[next] == 0 {
				nodes = append(nodes, next)
			}
		}
	}
	return nodes, int32(slices.IndexFunc(waitsFor, func(count int32) bool { return count > 0 }))
}

// clockIndex finds the operations that a clock puts before another.
type clockIndex struct {
	*order.Clock
	byOut      []int32 // the operations that can precede others, sorted by group and then by Out
	lastBefore []int32 // by operation: the index in byOut of the last one that precedes it, or -1
}

func indexClock(clock *order.Clock) clockIndex {
	c := clockIndex{Clock: clock, lastBefore: make([]int32, len(clock.In))}
	for x := range int32(len(c.Out)) {
		if c.Out[x] != order.OutNever && c.GroupOf(x) >= 0 {
			c.byOut = append(c.byOut, x)
		}
	}
	compare := func(a, b int32, valueOfB int64) int {
		return cmp.Or(cmp.Compare(c.GroupOf(a), c.GroupOf(b)), cmp.Compare(c.Out[a], valueOfB))
	}
	slices.SortFunc(c.byOut, func(a, b int32) int { return compare(a, b, c.Out[b]) })
	for x := range int32(len(c.In)) {
		last := sort.Search(len(c.byOut), func(i int) bool { return compare(c.byOut[i], x, c.In[x]) >= 0 }) - 1
		if last >= 0 && c.GroupOf(c.byOut[last]) != c.GroupOf(x) {
			last = -1
		}
		c.lastBefore[x] = int32(last)
	}
	return c
}

// continuesGroup reports whether entry i of byOut is in the group of the entry before it.
func (c clockIndex) continuesGroup(i int) bool {
	return i > 0 && c.GroupOf(c.byOut[i-1]) == c.GroupOf(c.byOut[i])
}

// neighbors returns, by operation, the greatest value of those that precede it, and the least of those that follow it.
func (c clockIndex) neighbors(valueOf func(x int32) (value int64, ok bool)) (greatestBefore, leastAfter []int64) {
	greatestBefore = slices.Repeat([]int64{noLower}, len(c.In))
	leastAfter = slices.Repeat([]int64{noUpper}, len(c.In))
	// Both are by index in byOut: the extreme among the entries up to it, and among the operations that follow it.
	greatest := slices.Repeat([]int64{noLower}, len(c.byOut))
	least := slices.Repeat([]int64{noUpper}, len(c.byOut))
	for i, x := range c.byOut {
		if value, ok := valueOf(x); ok {
			greatest[i] = value
		}
		if c.continuesGroup(i) {
			greatest[i] = max(greatest[i], greatest[i-1])
		}
	}
	for x, last := range c.lastBefore {
		if last < 0 {
			continue
		}
		greatestBefore[x] = greatest[last]
		if value, ok := valueOf(int32(x)); ok {
			least[last] = min(least[last], value)
		}
	}
	for i, x := range slices.Backward(c.byOut) {
		leastAfter[x] = least[i]
		if c.continuesGroup(i) {
			least[i-1] = min(least[i-1], least[i])
		}
	}
	return greatestBefore, leastAfter
}
