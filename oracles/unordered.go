package oracles

// This file finds out whether an oracle that had its hints has ordered anything. It has not if a client records the
// same number for every operation, as happens when it reads the wrong field of the replies.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
)

// noteIfUnordered adds an unused rule to r if there are operations to compare, and no source in r orders any two.
func noteIfUnordered(v *history.View, s scope, r *order.Rules) {
	sources := slices.Concat(r.Hard, r.Soft)
	isExplained := len(r.Unused) > 0 || len(r.Gaps) > 0
	if len(sources) == 0 || isExplained || len(r.Numberings) > 0 {
		return
	}
	mayOrder := func(source order.Source) bool { return mayOrderAPair(v, s, source.Relation) }
	if !slices.ContainsFunc(sources, mayOrder) && pairsOf(s.groups(v)) > 0 {
		const why = "the hints put no operation before another"
		r.Unused = append(r.Unused, order.UnusedRule{Rule: "the order", Why: why})
	}
}

// mayOrderAPair reports whether the relation orders two operations within the scope. It also returns true if that would
// take too long to tell.
func mayOrderAPair(v *history.View, s scope, relation order.Relation) bool {
	if clock, ok := relation.(*order.Clock); ok {
		return clockOrdersAPair(clock, s.within(v))
	}
	groups := s.groups(v)
	if pairsOf(groups) > maxPairs {
		return true
	}
	_, decided := eachPair(groups, func(a, b int32) error {
		if relation.Precedes(a, b) || relation.Precedes(b, a) {
			return errDecided
		}
		return nil
	})
	return decided != nil
}

// clockOrdersAPair reports whether c orders two operations that are in the same group of within, which may be nil.
func clockOrdersAPair(c *order.Clock, within []int32) bool {
	type extremes struct{ lowestOut, highestIn int64 }
	byGroup := map[[2]int32]extremes{}
	for op := range c.In {
		var group [2]int32
		for i, column := range [][]int32{within, c.Within} {
			if column != nil {
				group[i] = column[op]
			}
		}
		if min(group[0], group[1]) < 0 {
			continue
		}
		e := extremes{c.Out[op], c.In[op]}
		if earlier, ok := byGroup[group]; ok {
			e = extremes{min(e.lowestOut, earlier.lowestOut), max(e.highestIn, earlier.highestIn)}
		}
		if e.lowestOut < e.highestIn {
			return true
		}
		byGroup[group] = e
	}
	return false
}
