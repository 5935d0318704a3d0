package oracles

import (
	"fmt"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/algo"
	"pinyon/oracles/rule"
)

// side is one side of a comparison: a number of some operations.
type side func(i int32) (int64, bool)

// where is a side that only some operations have.
func where(has func(i int32) bool, get side) side {
	return func(i int32) (int64, bool) {
		if !has(i) {
			return 0, false
		}
		return get(i)
	}
}

// lower is the clock "out(a) < in(b)".
func lower(v *history.View, out, in side) *order.Clock { return ranked(v, out, in, 0) }

// atMost is the clock "out(a) <= in(b)".
func atMost(v *history.View, out, in side) *order.Clock { return ranked(v, out, in, 1) }

// ranked compares the ranks of the numbers, so that none is too great or too
// small; equal ones precede where equal is 1.
func ranked(v *history.View, out, in side, equal int64) *order.Clock {
	c := &order.Clock{Out: make([]int64, v.N), In: make([]int64, v.N)}
	rank := ranks(v.N, rule.Compare{Out: out, In: in})
	for i := range int32(v.N) {
		c.Out[i], c.In[i] = order.OutNever, order.InNever
		if n, ok := out(i); ok {
			c.Out[i] = 2 * rank(n)
		}
		if n, ok := in(i); ok {
			c.In[i] = 2*rank(n) + equal
		}
	}
	c.Reason = func(a, b int32) string {
		x, _ := out(a)
		y, _ := in(b)
		return fmt.Sprintf("%d %s %d", x, [...]string{"<", "<="}[equal], y)
	}
	return c
}

// numbered groups operations by some numbers; one that lacks any stands alone, in group -1.
func numbered(v *history.View, gets ...func(i int32) (int64, bool)) []int32 {
	groups := make([]int32, v.N)
	for _, get := range gets {
		codes := map[[2]int64]int32{} // by group so far and number
		last, code := [2]int64{-1}, int32(0)
		for i, group := range groups {
			n, ok := get(int32(i))
			if !ok || group < 0 {
				groups[i] = -1
				continue
			}
			if at := [2]int64{int64(group), n}; at != last {
				code, _ = algo.Number(codes, at)
				last = at
			}
			groups[i] = code
		}
	}
	return groups
}

// numberedTexts is numbered for one text.
func numberedTexts(v *history.View, textOf func(op int32) (string, bool)) []int32 {
	codes := map[string]int32{}
	return numbered(v, func(op int32) (int64, bool) {
		text, ok := textOf(op)
		code, _ := algo.Number(codes, text)
		return int64(code), ok
	})
}

// longest is the length of the longest array of a column.
func longest(v *history.View, c *history.Column) int { return slices.Max(append(lengthsOf(v, c), 0)) }

// lengthsOf are the lengths of the arrays of a column that have elements, ascending.
func lengthsOf(v *history.View, c *history.Column) (lengths []int) {
	for i := range int32(v.N) {
		list, _ := c.List(i)
		if at, known := slices.BinarySearch(lengths, len(list)); !known && len(list) > 0 {
			lengths = slices.Insert(lengths, at, len(list))
		}
	}
	return lengths
}
