package order

import (
	"math/rand/v2"
	"slices"
	"testing"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// randomBatches is randomDependencies, mostly with positions in batches, and often with the reads of EPaxos Revisited.
func randomBatches(rng *rand.Rand) (*history.View, DependencyHints) {
	v, h := randomDependencies(rng)
	if rng.IntN(4) > 0 {
		h.Pos = make([]int64, v.N)
		for i := range h.Pos {
			h.Pos[i] = int64(rng.IntN(4)) - 1
		}
	}
	if rng.IntN(3) > 0 {
		h.Reads = make([]bool, v.N)
		for i := range h.Reads {
			h.Reads[i] = rng.IntN(2) == 0
			h.Inst[i] /= 2 // for more batches that both read and write
		}
		if h.Within == nil {
			h.Within = make([]int32, v.N)
		}
	}
	return v, h
}

// TestStagesCoverTheGraph compares the quick test of an order with asking about every pair. It must refuse any two
// operations in the wrong order, and so any list that contains them.
func TestStagesCoverTheGraph(t *testing.T) {
	rng := rand.New(rand.NewPCG(8, 1))
	accepted, refused := 0, 0
	for run := range *formRuns / 2 {
		v, h := randomBatches(rng)
		var rel Relation = NewDependencies(v, h)
		if h.Within != nil && rng.IntN(2) == 0 {
			rel = &oneKey{rel, h.Within}
		}
		ops := algo.Map(rng.Perm(v.N), func(x int) int32 { return int32(x) })
		if rng.IntN(2) == 0 {
			rel = &part{rel, slices.Clone(ops)}
		}
		if ranks := SuggestedRanks(rel, algo.Identity(v.N)); ranks != nil && rng.IntN(2) == 0 {
			SortBy(ops, ranks)
		}
		obeyed := true
		for i, a := range ops {
			for k, b := range ops {
				if a == b || !rel.Precedes(a, b) {
					continue
				}
				obeyed = obeyed && i < k
				if SurelyObeyed(rel, []int32{b, a}) {
					t.Fatalf("run %d: %+v: %d precedes %d, but may follow it", run, h, a, b)
				}
			}
		}
		switch {
		case !SurelyObeyed(rel, ops):
			refused++
		case obeyed:
			accepted++
		default:
			t.Fatalf("run %d: %+v: the order %v is accepted", run, h, ops)
		}
	}
	if min(accepted, refused)*5 < accepted+refused {
		t.Errorf("the generator tests one side only: %d accepted, %d refused", accepted, refused)
	}
}
