package hints

// This file says for which reads the hints can show that they were stale.
//
// That takes an upper bound: a rule that puts a read before the writes that it missed. A rule that only puts writes
// before reads is a lower bound. It proves a read fresh if it covers the latest writes, and otherwise says nothing.

import (
	"cmp"
	"slices"
	"sort"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// PlacedReads says for each operation of v whether it is a read of which the oracle, which has been applied to rules,
// can tell whether it was stale. v.Read must not be nil.
func PlacedReads(v *history.View, oracle order.Oracle, rules *order.Rules) []bool {
	placed := make([]bool, v.N)
	writes := completedWrites(v)
	for _, source := range rules.Hard {
		hasHint := Placed(v, oracle, &order.Rules{Hard: []order.Source{source}})
		bounds := readBounds{view: v, writes: writes, relation: source.Relation}
		var isPlaced func(read int32) bool
		switch clock, isClock := source.Relation.(*order.Clock); {
		case source.NamesSources || source.Positions != nil:
			isPlaced = func(int32) bool { return true }
		case source.Function() != nil:
			bounds.relation = source.Function()
			isPlaced = bounds.byAnswers()
		case isClock:
			isPlaced = bounds.byClock(clock)
		default:
			isPlaced = bounds.byAnswers()
		}
		for op := range int32(v.N) {
			placed[op] = placed[op] || v.Read[op] && hasHint[op] && isPlaced(op)
		}
	}
	for key, ops := range v.Keys() {
		unplaceBehindBareWrites(v, oracle, rules, ops, writes[key], placed)
	}
	return placed
}

// unplaceBehindBareWrites clears placed for each of the operations of one key that may have missed a write without
// hints. No rule can show that. Such a write is harmless only if the read saw one that began after it had returned.
func unplaceBehindBareWrites(v *history.View, oracle order.Oracle, rules *order.Rules, ops, writes []int32, placed []bool) {
	isBare := func(write int32) bool {
		return !slices.ContainsFunc(oracle.Hints, func(name string) bool { return v.Hints[name].Has(write) })
	}
	if len(oracle.Hints) == 0 || !slices.ContainsFunc(writes, isBare) {
		return
	}
	bare := algo.Filter(writes, isBare)
	returnedBefore := func(list []int32, time int64) []int32 {
		return list[:sort.Search(len(list), func(i int) bool { return v.Ret[list[i]] >= time })]
	}
	for _, read := range ops {
		missable := returnedBefore(bare, v.Call[read])
		if !placed[read] || len(missable) == 0 {
			continue
		}
		bareEnd := v.Ret[missable[len(missable)-1]]
		isSeenAfterBare := func(write int32) bool {
			return v.Call[write] > bareEnd && slices.ContainsFunc(rules.Hard, func(s order.Source) bool {
				return !s.RepeatsRealTime() && (s.Precedes(write, read) || s.Function() != nil && s.Function().Precedes(write, read))
			})
		}
		// A sort order puts the first writes after the bare one before the read, and a hint that names a write one of
		// the last. To ask about those in between would take quadratic time.
		const few = 64
		later := writes[len(returnedBefore(writes, bareEnd)):]
		untilRead := len(returnedBefore(later, v.Call[read]))
		placed[read] = slices.ContainsFunc(later[:min(few, len(later))], isSeenAfterBare) ||
			slices.ContainsFunc(later[max(0, untilRead-few):min(untilRead+few, len(later))], isSeenAfterBare)
	}
}

// completedWrites returns for each key the writes that a read can miss, in the order of their returns.
func completedWrites(v *history.View) [][]int32 {
	return algo.Map(v.Keys(), func(ops []int32) []int32 {
		writes := algo.Filter(ops, func(op int32) bool { return !v.Info[op] && v.MakesVersion(op) })
		algo.Sort32StableFunc(writes, func(a, b int32) int { return cmp.Compare(v.Ret[a], v.Ret[b]) })
		return writes
	})
}

// readBounds finds out what one relation says about the reads.
type readBounds struct {
	view     *history.View
	writes   [][]int32 // see completedWrites
	relation order.Relation
}

// writesAround divides the writes of the key of a read into those that returned before its call, and the others.
func (b readBounds) writesAround(read int32) (earlier, others []int32) {
	v := b.view
	writes := b.writes[v.Key[read]]
	count := sort.Search(len(writes), func(i int) bool { return v.Ret[writes[i]] >= v.Call[read] })
	return writes[:count], writes[count:]
}

// byClock returns the test for the clock of a rule, which gives a read an end only if the rule may put it before
// something. That must include the latest write that the read could have missed.
func (b readBounds) byClock(clock *order.Clock) func(read int32) bool {
	isOnClock := func(write int32) bool { return clock.In[write] != order.InNever && clock.GroupOf(write) >= 0 }
	onClock := b
	onClock.writes = algo.Map(b.writes, func(writes []int32) []int32 { return algo.Filter(writes, isOnClock) })
	hasWrite := slices.ContainsFunc(b.view.Positions(), func(op int32) bool { return !b.view.Read[op] && isOnClock(op) })
	return func(read int32) bool {
		earlier, _ := onClock.writesAround(read)
		if len(earlier) == 0 {
			return hasWrite
		}
		return clock.GroupOf(earlier[len(earlier)-1]) == clock.GroupOf(read)
	}
}

// byAnswers returns the test for a relation whose form shows nothing.
func (b readBounds) byAnswers() func(read int32) bool {
	v := b.view
	isBounded := make([]bool, v.N)
	hasBoundedRead := make([]bool, len(v.FName)) // by name
	for read := range int32(v.N) {
		if v.Read[read] && b.precedesAWrite(read) {
			isBounded[read] = true
			hasBoundedRead[v.F[read]] = true
		}
	}
	return func(read int32) bool {
		earlier, others := b.writesAround(read)
		if isBounded[read] || b.sawAll(read, earlier) {
			return true
		}
		// A rule may leave a read unordered with the write whose hint it shares. If that is the last write of the key, no
		// other can show the upper bound.
		return len(others) == 0 && hasBoundedRead[v.F[read]] && b.sawAll(read, earlier[:len(earlier)-1])
	}
}

// precedesAWrite asks about the writes that are likeliest to follow a read: the two around its call, and the last one.
func (b readBounds) precedesAWrite(read int32) bool {
	earlier, others := b.writesAround(read)
	follows := func(write int32) bool { return b.relation.Precedes(read, write) }
	return len(earlier) > 0 && follows(earlier[len(earlier)-1]) ||
		len(others) > 0 && (follows(others[0]) || follows(others[len(others)-1]))
}

// sawAll reports whether the relation shows that a read saw these writes, which are in the order of their returns.
func (b readBounds) sawAll(read int32, earlier []int32) bool {
	v := b.view
	latestCall := int64(order.InNever) // of the writes that the read is known to have seen
	for _, write := range slices.Backward(earlier) {
		if v.Ret[write] < latestCall { // this write and all before it precede one that the read saw
			break
		}
		if !b.relation.Precedes(write, read) {
			return false
		}
		latestCall = max(latestCall, v.Call[write])
	}
	return true
}
