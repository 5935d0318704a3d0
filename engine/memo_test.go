package engine

import (
	"slices"
	"testing"
)

// One bit that b lacks is found wherever it stands, in a whole word or after the last, and wherever the comparison
// starts.
func TestWithin(t *testing.T) {
	const size = 19
	all := slices.Repeat([]byte{0xff}, size)
	for start := range size {
		within := func(a, b []byte) bool { return (&memo{compareFrom: start}).within(a, b) }
		for bit := range 8 * size {
			fewer := slices.Clone(all)
			fewer[bit/8] &^= 1 << (bit % 8)
			if within(all, fewer) || !within(fewer, all) || !within(fewer, fewer) {
				t.Errorf("wrong without bit %d, starting at byte %d", bit, start)
			}
		}
	}
}
