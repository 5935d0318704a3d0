package views

import (
	"slices"

	"pinyon/engine/algo"
)

// sorted returns a topological order of 0..n-1 under pairs (Kahn, 1962), or a
// cycle of them: each before the next, the last before the first.
func sorted(n int, pairs [][2]int32) (line, cycle []int32) {
	next, left := algo.GroupPairs(n, pairs), make([]int32, n)
	for _, p := range pairs {
		left[p[1]]++
	}
	for x := range int32(n) {
		if left[x] == 0 {
			line = append(line, x)
		}
	}
	for i := 0; i < len(line); i++ {
		for _, y := range next.Of(line[i]) {
			if left[y]--; left[y] == 0 {
				line = append(line, y)
			}
		}
	}
	if len(line) == n {
		return line, nil
	}
	return nil, cycleLeft(n, pairs, left)
}

// cycleLeft steps back from an operation that is left to one before it that
// is left too, until one repeats.
func cycleLeft(n int, pairs [][2]int32, left []int32) []int32 {
	before := make([]int32, n)
	start := int32(-1)
	for _, p := range pairs {
		if left[p[0]] > 0 && left[p[1]] > 0 {
			before[p[1]], start = p[0], p[1]
		}
	}
	cycle := algo.WalkToCycle(start, func(x int32) int32 { return before[x] })
	slices.Reverse(cycle)
	return cycle
}
