package report

import "pinyon/internal/algo"

// groupBy splits a list into groups of elements with the same key. The groups are in the order of their first elements.
func groupBy[T any, K comparable](list []T, key func(T) K) (groups [][]T) {
	numbers := map[K]int32{}
	for _, x := range list {
		n, isNew := algo.Number(numbers, key(x))
		if isNew {
			groups = append(groups, nil)
		}
		groups[n] = append(groups[n], x)
	}
	return groups
}
