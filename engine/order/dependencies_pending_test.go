package order

import (
	"math/rand/v2"
	"slices"
	"testing"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/testkit/effort"
)

// Whichever pending operations took effect, an edge between two that did must be one of the graph of those alone. With
// one pending operation, its edges are exactly those of the whole graph.
func TestDependenciesWithPendingHints(t *testing.T) {
	rng := rand.New(rand.NewPCG(5, 6))
	pendingEdges := 0
	for run := range effort.Cases(2000, 50_000) {
		v, h := graphWithPending(rng)
		d := NewDependencies(v, h)
		all := algo.Identity(v.N)
		tookEffect := h
		tookEffect.Has = algo.Map(all, func(x int32) bool { return !v.Info[x] || rng.IntN(2) == 0 })
		truth := buildDependencies(v, tookEffect)
		onePending := algo.Count(all, func(x int32) bool { return v.Info[x] }) == 1
		index := d.Index(all)
		for _, b := range all {
			last := int32(-1)
			for _, a := range all {
				got := a != b && d.Precedes(a, b)
				if got {
					last = a
				}
				if a == b || !tookEffect.Has[a] || !tookEffect.Has[b] {
					continue
				}
				// This is the order of execution, without the caution of Precedes about operations that lack hints.
				want := truth.comp[a] == truth.comp[b] && h.Seq[a] < h.Seq[b] ||
					truth.comp[a] != truth.comp[b] && truth.depends(a, b) >= 0
				withPending := v.Info[a] || v.Info[b]
				if got && !want || onePending && withPending && got != want {
					t.Fatalf("run %d: Precedes(%d, %d) = %v, with %v pending and %+v", run, a, b, got, v.Info, tookEffect)
				}
				if got && withPending {
					pendingEdges++
				}
			}
			if got := index(b, 0); got != last {
				t.Fatalf("run %d: the index gives %d as the last predecessor of %d, want %d", run, got, b, last)
			}
		}
		if d.pending != nil && SurelyObeyed(d, all) {
			t.Fatalf("run %d: the stages vouch for pending operations, which they do not number", run)
		}
	}
	if pendingEdges == 0 {
		t.Error("no pending operation was ordered")
	}
}

// graphWithPending returns concurrent operations with random dependencies, of which some are pending.
func graphWithPending(rng *rand.Rand) (*history.View, DependencyHints) {
	const replicas = 3
	n := 3 + rng.IntN(5)
	v := &history.View{N: n, Call: make([]int64, n), Ret: slices.Repeat([]int64{10}, n)}
	h := DependencyHints{Has: slices.Repeat([]bool{true}, n)}
	var led [replicas]int64
	for range n {
		replica := rng.Int32N(replicas)
		v.Info = append(v.Info, rng.IntN(4) == 0)
		h.Replica = append(h.Replica, replica)
		h.Inst = append(h.Inst, led[replica])
		h.Seq = append(h.Seq, rng.Int64N(int64(n)))
		led[replica]++
	}
	for range n {
		h.Known = append(h.Known, algo.Map(led[:], func(count int64) int64 { return rng.Int64N(count+1) - 1 }))
	}
	return v, h
}
