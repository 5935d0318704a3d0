package oracles

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
)

// allDiffer reports whether some hints are integers, or arrays of them, that no two
// acknowledged writes share, as in nearly every history: then no two can contradict
// each other, and no table of them is needed. Unless allKeys is set, writes of different keys may share them.
func allDiffer(v *history.View, allKeys bool, names []string) bool {
	p, writes := newPlaces(&orderBy{write: anyParts(names)}, v), make([]int32, 0, v.N)
	for i := range int32(v.N) {
		switch {
		case v.Read[i] || v.Info[i]:
		case p.has(i):
			writes = append(writes, i)
		case !slices.ContainsFunc(p.columns[0], func(c *history.Column) bool { return !c.Has(i) }):
			return false
		}
	}
	at := make([]int64, v.N)
	p.number(writes, at)
	order.SortBy(writes, at)
	previous := slices.Repeat([]int32{-1}, len(v.KeyName)) // by scope: the write with the greatest number so far
	for _, write := range writes {
		scope := v.Key[write]
		if allKeys {
			scope = 0
		}
		if other := previous[scope]; other >= 0 && at[other] == at[write] {
			return false
		}
		previous[scope] = write
	}
	return true
}
