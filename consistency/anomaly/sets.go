package anomaly

import (
	"slices"

	"pinyon/internal/algo"
)

// A set of operations is an ascending slice.

func union(sets ...[]int32) []int32 { return algo.SortedSet(slices.Concat(sets...)) }

// position returns where x is in the set, or -1.
func position(set []int32, x int32) int32 {
	if i, ok := slices.BinarySearch(set, x); ok {
		return int32(i)
	}
	return -1
}

func has(set []int32, x int32) bool { return position(set, x) >= 0 }

func without(ops, set []int32) []int32 {
	return filter(ops, func(x int32) bool { return !has(set, x) })
}

func filter(ops []int32, keep func(x int32) bool) (kept []int32) {
	for _, x := range ops {
		if keep(x) {
			kept = append(kept, x)
		}
	}
	return kept
}

func every(ops []int32, holds func(x int32) bool) bool {
	return !slices.ContainsFunc(ops, func(x int32) bool { return !holds(x) })
}

// last returns the last n of ops, or all of fewer.
func last(ops []int32, n int) []int32 { return ops[max(0, len(ops)-n):] }
