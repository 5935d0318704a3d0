package oracles

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
)

// allDiffer reports whether some hints are integers, or arrays of them, that no two
// acknowledged writes share, as in nearly every history: then no two can contradict
// each other, and no table of them is needed.
func allDiffer(v *history.View, names []string) bool {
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
	for k := 1; k < len(writes); k++ {
		if at[writes[k-1]] == at[writes[k]] {
			return false
		}
	}
	return true
}
