package engine

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// TestDeadEnds compares the memo with a Go map. It is reused, and many entries share a hash.
func TestDeadEnds(t *testing.T) {
	random := rand.New(rand.NewPCG(46, 4))
	var memo deadEnds
	for round := range 20 {
		memo.clear()
		added := map[uint32][]int32{} // by hash: the states
		keyOf := func(state int32) []int32 { return slices.Repeat([]int32{state}, 1+int(state%3)) }
		for state := range int32(50 * round) {
			hash := random.Uint32N(100) * 0x01000193
			var found []int32
			for other, key := range memo.withHash(hash) {
				found = append(found, other)
				if !slices.Equal(key, keyOf(other)) {
					t.Fatalf("round %d: state %d has the key %v", round, other, key)
				}
			}
			if slices.Sort(found); !slices.Equal(found, added[hash]) {
				t.Fatalf("round %d: found %v, want %v", round, found, added[hash])
			}
			memo.add(hash, state, keyOf(state))
			added[hash] = append(added[hash], state)
		}
	}
}
