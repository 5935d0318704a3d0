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
	var writes [][]int32
	for _, source := range rules.Hard {
		hasHint := Placed(v, oracle, &order.Rules{Hard: []order.Source{source}})
		isPlaced := func(int32) bool { return true }
		clock, isClock := source.Relation.(*order.Clock)
		switch {
		case source.NamesSources || source.Positions != nil:
		case isClock && source.Function() == nil:
			// The clock of a rule gives a read an end only if the rule may put it before something. That must be a write.
			mayFollow := func(op int32) bool { return !v.Read[op] && clock.In[op] != order.InNever }
			if !slices.ContainsFunc(v.Positions(), mayFollow) {
				continue
			}
		default:
			if writes == nil {
				writes = completedWrites(v)
			}
			bounds := readBounds{view: v, writes: writes, relation: source.Relation}
			if function := source.Function(); function != nil {
				bounds.relation = function
			}
			hasUpperBound := bounds.namesWithUpperBound()
			isPlaced = func(read int32) bool { return hasUpperBound[v.F[read]] || bounds.provesFresh(read) }
		}
		for op := range int32(v.N) {
			placed[op] = placed[op] || v.Read[op] && hasHint[op] && isPlaced(op)
		}
	}
	return placed
}

// completedWrites returns for each key the writes that a read can miss, in the order of their returns.
func completedWrites(v *history.View) [][]int32 {
	return algo.Map(v.Keys(), func(ops []int32) []int32 {
		writes := algo.Filter(ops, func(op int32) bool { return !v.Info[op] && v.MakesVersion(op) })
		algo.Sort32StableFunc(writes, func(a, b int32) int { return cmp.Compare(v.Ret[a], v.Ret[b]) })
		return writes
	})
}

// readBounds asks a relation whose form does not show what it says about reads.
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

// namesWithUpperBound says for each name of an operation whether the relation puts some such read before a write. It
// asks about the writes that are likeliest to follow a read: the two around its call, and the last one.
func (b readBounds) namesWithUpperBound() []bool {
	v := b.view
	found := make([]bool, len(v.FName))
	for read := range int32(v.N) {
		if !v.Read[read] || found[v.F[read]] {
			continue
		}
		earlier, others := b.writesAround(read)
		likeliest := slices.Concat(earlier[max(0, len(earlier)-1):], others[:min(1, len(others))], others[max(0, len(others)-1):])
		found[v.F[read]] = slices.ContainsFunc(likeliest, func(write int32) bool { return b.relation.Precedes(read, write) })
	}
	return found
}

// provesFresh reports whether the relation shows that a read saw all writes that returned before its call.
func (b readBounds) provesFresh(read int32) bool {
	v := b.view
	earlier, _ := b.writesAround(read)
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
