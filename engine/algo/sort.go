package algo

import "sort"

// Each call of slices.SortFunc for a new element type compiles a dozen large functions,
// which adds up to seconds in every user's first build. These two sort the same way, a
// little more slowly. Use them for lists of structs, unless the sort is a hot spot.

// SortFunc is slices.SortFunc.
func SortFunc[T any](list []T, cmp func(a, b T) int) {
	sort.Slice(list, func(i, j int) bool { return cmp(list[i], list[j]) < 0 })
}

// SortStableFunc is slices.SortStableFunc.
func SortStableFunc[T any](list []T, cmp func(a, b T) int) {
	sort.SliceStable(list, func(i, j int) bool { return cmp(list[i], list[j]) < 0 })
}
