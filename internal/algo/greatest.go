package algo

import (
	"cmp"
	"math"
	"sort"
)

// GreatestUpTo returns a function that gives the greatest values[i] among those whose keys[i] is at most its argument,
// or math.MinInt64 if there is none.
func GreatestUpTo(keys, values []int64) func(key int64) int64 {
	byKey := Identity(len(keys))
	Sort32Func(byKey, func(a, b int32) int { return cmp.Compare(keys[a], keys[b]) })
	greatest := make([]int64, len(keys)+1) // of the first so many of byKey
	greatest[0] = math.MinInt64
	for n, i := range byKey {
		greatest[n+1] = max(greatest[n], values[i])
	}
	return func(key int64) int64 {
		return greatest[sort.Search(len(byKey), func(n int) bool { return keys[byKey[n]] > key })]
	}
}
