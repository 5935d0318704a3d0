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
			kept = AppendDoubling(kept, x)
		}
	}
	return kept
}

// Set returns a map in which the elements of the list are true.
func Set[T comparable](list []T) map[T]bool { return SetOf(list, func(x T) T { return x }) }

// SetOf returns a map in which the key of each element is true.
func SetOf[T any, K comparable](list []T, key func(T) K) map[K]bool {
	set := map[K]bool{}
	for _, x := range list {
		set[key(x)] = true
	}
	return set
}

// Number numbers keys from 0, in the order in which they first come. numbers holds those that have come so far.
func Number[K comparable](numbers map[K]int32, key K) (n int32, isNew bool) {
	n, isKnown := numbers[key]
	if !isKnown {
		n = int32(len(numbers))
		numbers[key] = n
	}
	return n, !isKnown
}

// GroupBy splits a list into groups of elements with the same key. The groups are in the order of their first elements.
func GroupBy[T any, K comparable](list []T, key func(T) K) (groups [][]T) {
	numbers := map[K]int32{}
	for _, x := range list {
		n, isNew := Number(numbers, key(x))
		if isNew {
			groups = append(groups, nil)
		}
		groups[n] = append(groups[n], x)
	}
	return groups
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

// OneIf returns 1 if holds is true, and otherwise 0.
func OneIf(holds bool) int {
	if holds {
		return 1
	}
	return 0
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

// Root returns the root of x in a disjoint-set forest, in which a root is its own parent. It halves the path on the way.
func Root(parent []int32, x int32) int32 {
	for parent[x] != x {
		parent[x] = parent[parent[x]]
		x = parent[x]
	}
	return x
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
