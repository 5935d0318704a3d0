package paths

// Queue. Elements x and y in this order need that y's add need not come before x's, and
// that no operation on y at the front need come before one of x's. Kahn's algorithm
// finds an order of the elements, each of the two conditions being a clock. When it is
// stuck, three of the elements left form a cycle. Adds then go in that order,
// operations at the front too, each as early as it can. O(n log n).

import (
	"cmp"
	"slices"

	"pinyon/internal/algo"
)

// fronts are the first and last slot that matter of the operations on an item
// at the front of the queue: its peeks and its take.
type fronts struct{ minOut, maxIn int32 }

// solveQueue orders the items of a queue. Where there is no order, at most three items exclude each other.
func solveQueue(f *field) (line []int32, bad *conflict) {
	fr := make([]fronts, len(f.span))
	for i, s := range f.span {
		fr[i] = fronts{s.takeOut, s.takeIn}
		for _, p := range f.bag.peeksOf(int32(i)) {
			fr[i].minOut, fr[i].maxIn = min(fr[i].minOut, f.slots.out[p]), max(fr[i].maxIn, f.slots.in[p])
		}
	}
	q := &queueOrder{field: f, fronts: fr,
		byAddIn: ordered(algo.Map(f.span, func(s span) int32 { return s.addIn }), f.end),
		byLo:    ordered(algo.Map(f.span, func(s span) int32 { return s.lo }), f.end),
		byMaxIn: ordered(algo.Map(fr, func(s fronts) int32 { return s.maxIn }), f.end),
		byOut:   ordered(algo.Map(fr, func(s fronts) int32 { return s.minOut }), f.end),
	}
	turns, bad := q.turns()
	if bad != nil {
		return nil, bad
	}
	return f.weave(q.line(turns), nil), nil
}

// queueOrder holds the two orders of the items of a queue, each sorted by
// where an item begins to come after others and where it comes before them.
type queueOrder struct {
	*field
	fronts         []fronts
	byAddIn, byLo  []int32
	byMaxIn, byOut []int32
}

// turns is an order of the items that agrees with both orders (Kahn, 1962, on
// clocks: an item is next when it begins nothing later than the rest ends).
// Those that nobody took come as late as they can. When no item is next, each
// of those left comes after the one of them whose add must be first, or after
// the first or second to leave the front: so these three go round in a circle.
func (q *queueOrder) turns() (turns []int32, bad *conflict) {
	n := len(q.span)
	const added, seen = 1, 2
	marks, done := make([]uint8, n), make([]bool, n)
	var ready [2][]int32 // taken, not taken
	mark := func(i int32, m uint8) {
		if marks[i]&m != 0 {
			return
		}
		if marks[i] |= m; marks[i] == added|seen {
			k := algo.OneIf(q.bag.take[i] < 0)
			ready[k] = append(ready[k], i)
		}
	}
	add, see, lo, out := 0, 0, 0, 0
	for len(turns) < n {
		q.bag.budget.Check()
		for done[q.byLo[lo]] {
			lo++
		}
		for done[q.byOut[out]] {
			out++
		}
		second := out + 1
		for second < n && done[q.byOut[second]] {
			second++
		}
		for ; add < n && q.span[q.byAddIn[add]].addIn <= q.span[q.byLo[lo]].lo; add++ {
			mark(q.byAddIn[add], added)
		}
		first := q.byOut[out]
		for ; see < n && q.fronts[q.byMaxIn[see]].maxIn <= q.fronts[first].minOut; see++ {
			mark(q.byMaxIn[see], seen)
		}
		if second == n || q.fronts[first].maxIn <= q.fronts[q.byOut[second]].minOut {
			mark(first, seen) // its own operations do not stand in its way
		}
		k := algo.OneIf(len(ready[0]) == 0)
		if len(ready[k]) == 0 {
			items := algo.SortedSet([]int32{q.byLo[lo], first, q.byOut[second]})
			q.assertExcludeEachOther(items)
			return nil, &conflict{items: items}
		}
		x := ready[k][0]
		ready[k] = ready[k][1:]
		done[x] = true
		turns = append(turns, x)
	}
	return turns, nil
}

// line lays the operations out. Observations of emptiness cut it into parts:
// an item belongs to the first part that ends at or after its hi. In a part,
// adds and operations at the front are two rows, merged by slot, adds first.
func (q *queueOrder) line(turns []int32) (line []int32) {
	cuts := algo.SortedSet(slices.Clone(q.free))
	part := make([]int32, len(turns))
	for k, i := range turns {
		c, _ := slices.BinarySearch(cuts, q.span[i].hi)
		part[k] = int32(c)
	}
	byCut := ordered(q.free, q.end)
	start, empty := int32(0), 0
	inParts := algo.GroupIndexes(len(cuts)+1, part)
	for c := range len(cuts) + 1 {
		line = q.merge(line, turns, inParts.Of(int32(c)), start)
		for ; c < len(cuts) && empty < len(byCut) && q.free[byCut[empty]] == cuts[c]; empty++ {
			line = append(line, q.bag.empties[byCut[empty]])
		}
		if c < len(cuts) {
			start = cuts[c]
		}
	}
	return line
}

// merge appends one part, whose items are turns[members].
func (q *queueOrder) merge(line, turns, members []int32, start int32) []int32 {
	next, added := 0, start // the next add, and the slot of the last
	addUpTo := func(slot int32, atLeast int) {
		for next < len(members) {
			i := turns[members[next]]
			t := max(added, q.span[i].addIn)
			if t > slot && next >= atLeast {
				return
			}
			line = append(line, q.bag.add[i])
			added = t
			next++
		}
	}
	front := start
	for k, m := range members {
		i := turns[m]
		addUpTo(-1, k+1)
		peeks := slices.Clone(q.bag.peeksOf(i))
		algo.Sort32StableFunc(peeks, func(a, b int32) int { return cmp.Compare(q.slots.in[a], q.slots.in[b]) })
		front = max(front, added)
		for _, p := range peeks {
			front = max(front, q.slots.in[p])
			addUpTo(front, 0)
			line = append(line, p)
		}
		front = max(front, q.span[i].takeIn)
		addUpTo(front, 0)
		line = append(line, q.bag.exit(i))
	}
	return line
}
