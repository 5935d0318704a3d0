package follow

// This file tests sortLines, which must sort any lines although it skips those that seem to be in place.

import (
	"math/rand/v2"
	"slices"
	"testing"
)

func TestSortLines(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		sorted := make([]line, random.IntN(12))
		firstFileLines := random.IntN(12)
		for i := range sorted {
			sorted[i].linePos = linePos{file: 0, number: int64(i)}
			if i >= firstFileLines {
				sorted[i].linePos = linePos{file: 1, number: int64(i - firstFileLines)}
			}
		}
		// A few swaps leave long runs in order, as in a window.
		lines := slices.Clone(sorted)
		for range min(random.IntN(4), len(lines)) {
			i := random.IntN(len(lines))
			j := random.IntN(len(lines))
			lines[i], lines[j] = lines[j], lines[i]
		}
		given := slices.Clone(lines)
		sortLines(lines)
		if !slices.Equal(lines, sorted) {
			t.Fatalf("sortLines(%v) = %v", given, lines)
		}
	}
}
