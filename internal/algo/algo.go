package algo

// This file has the helpers for slices that the standard library lacks, and that many packages of the checker use.

import "slices"

// Identity returns 0, 1, ..., n-1.
func Identity(n int) []int32 {
	list := make([]int32, n)
	for i := range list {
		list[i] = int32(i)
	}
	return list
}

// SortedSet sorts a list in place and drops its repeats.
func SortedSet(list []int32) []int32 {
	Sort32(list)
	return slices.Compact(list)
}

// CountLess returns how many of the sorted numbers are less than t. guess, in 0..len(sorted), is where the answer
// is expected, such as the previous answer.
//
// It is a galloping search (Bentley and Yao, "An Almost Optimal Algorithm for Unbounded Searching", 1976). It
// moves away from guess in steps that double until it has passed the answer, and then does a binary search within
// the last step. So its time is logarithmic in the distance from guess to the answer, and not in the length of the
// list.
func CountLess(sorted []int64, guess int, t int64) int {
	const firstStep = 31 // shorter steps cost more in mispredicted branches than they save
	// After both loops, the answer is in low..high. At most one of them runs.
	low := guess
	high := guess
	for step := firstStep; low > 0 && sorted[low-1] >= t; step *= 2 {
		high = low - 1
		low = max(0, high-step)
	}
	for step := firstStep; high < len(sorted) && sorted[high] < t; step *= 2 {
		low = high + 1
		high = min(len(sorted), high+1+step)
	}
	// A processor cannot predict these comparisons, so they choose a mask and not a branch.
	for size := high - low; size > 0; size /= 2 {
		mask := 0
		if sorted[low+size/2] < t {
			mask = -1
		}
		low += (size - size/2) & mask
	}
	return low
}

// Map returns the result of f for each element, or nil for an empty list.
func Map[T, U any](list []T, f func(T) U) (mapped []U) {
	if len(list) > 0 {
		mapped = make([]U, 0, len(list))
	}
	for _, x := range list {
		mapped = append(mapped, f(x))
	}
	return mapped
}

// Filter returns a new list of the elements for which holds is true, or nil if there are none.
func Filter[T any](list []T, holds func(T) bool) (kept []T) {
	for _, x := range list {
		if holds(x) {
			kept = append(kept, x)
		}
	}
	return kept
}

// AppendNew appends each of the elements that the list does not contain yet.
func AppendNew[T comparable](list []T, elements ...T) []T {
	for _, x := range elements {
		if !slices.Contains(list, x) {
			list = append(list, x)
		}
	}
	return list
}

// Minus returns a copy of a list, less one equal element for each of the others.
func Minus[T comparable](list, others []T) []T {
	counts := map[T]int{}
	for _, other := range others {
		counts[other]++
	}
	return slices.DeleteFunc(slices.Clone(list), func(x T) bool {
		counts[x]--
		return counts[x] >= 0
	})
}

// Count returns for how many elements holds is true.
func Count[T any](list []T, holds func(T) bool) (n int) {
	for _, x := range list {
		if holds(x) {
			n++
		}
	}
	return n
}

// All reports whether holds is true of every element of list.
func All[T any](list []T, holds func(T) bool) bool {
	for _, x := range list {
		if !holds(x) {
			return false
		}
	}
	return true
}

// AppendDoubling is append for a list that grows fast. append would grow a long list by only a quarter, and so copy it
// often. A huge list does grow in that way, to save memory.
func AppendDoubling[T any](list []T, x T) []T {
	const huge = 1 << 18
	if len(list) == cap(list) && len(list) < huge {
		list = append(make([]T, 0, 2*len(list)+4), list...)
	}
	return append(list, x)
}
