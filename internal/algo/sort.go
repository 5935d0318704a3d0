package algo

// This file wraps sorting to save build time, and the whole checker calls it in place of package slices. That
// package compiles a dozen large functions for each element type in each package that sorts, which adds up to
// seconds in every user's first build.
//
// The sorts here give the same order. Those for int32 and int64 are not generic, and are just as fast. The generic ones
// go through package sort, so they are small and a little slower. A hot spot with another type therefore keeps using
// slices.

import (
	"cmp"
	"slices"
	"sort"
)

// Sort32 is slices.Sort.
func Sort32(list []int32) { slices.Sort(list) }

// Sort64 is slices.Sort.
func Sort64(list []int64) { slices.Sort(list) }

// Sort32Func is slices.SortFunc.
func Sort32Func(list []int32, cmp func(a, b int32) int) { slices.SortFunc(list, cmp) }

// Sort32StableFunc is slices.SortStableFunc.
func Sort32StableFunc(list []int32, cmp func(a, b int32) int) { slices.SortStableFunc(list, cmp) }

// SortFunc is slices.SortFunc.
func SortFunc[T any](list []T, cmp func(a, b T) int) {
	sort.Slice(list, func(i, j int) bool { return cmp(list[i], list[j]) < 0 })
}

// SortStableFunc is slices.SortStableFunc.
func SortStableFunc[T any](list []T, cmp func(a, b T) int) {
	sort.SliceStable(list, func(i, j int) bool { return cmp(list[i], list[j]) < 0 })
}

// SortedFunc returns a sorted copy of a list.
func SortedFunc[T any](list []T, cmp func(a, b T) int) []T {
	list = append([]T(nil), list...)
	SortFunc(list, cmp)
	return list
}

// Sorted returns a sorted copy of a list.
func Sorted[T cmp.Ordered](list []T) []T { return SortedFunc(list, cmp.Compare) }

// SortedKeys returns the keys of m in order.
func SortedKeys[K cmp.Ordered, V any](m map[K]V) (keys []K) {
	for k := range m {
		keys = append(keys, k)
	}
	sort.Slice(keys, func(i, j int) bool { return keys[i] < keys[j] })
	return keys
}
