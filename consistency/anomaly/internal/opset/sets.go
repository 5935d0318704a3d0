package opset

// This file combines, searches and filters sets of operations.

import (
	"slices"

	"pinyon/internal/algo"
)

// Union returns a new set of all the operations. The lists need not be sets.
func Union(sets ...[]int32) []int32 { return algo.SortedSet(slices.Concat(sets...)) }

// IndexOf returns where x is in the set, or -1.
func IndexOf(set []int32, x int32) int32 {
	if i, ok := slices.BinarySearch(set, x); ok {
		return int32(i)
	}
	return -1
}

// Has reports whether x is in the set.
func Has(set []int32, x int32) bool { return IndexOf(set, x) >= 0 }

// Without returns those of ops that are not in the set, in the same order.
func Without(ops, set []int32) []int32 {
	at := 0 // the place in the set after the previous operation; most lists ascend, so it often saves a search
	return algo.Filter(ops, func(x int32) bool {
		if at > 0 && set[at-1] >= x || at < len(set) && set[at] < x {
			at, _ = slices.BinarySearch(set, x)
		}
		if at == len(set) || set[at] != x {
			return true
		}
		at++
		return false
	})
}

// Last returns the last n of ops, or all of fewer.
func Last(ops []int32, n int) []int32 { return ops[max(0, len(ops)-n):] }
