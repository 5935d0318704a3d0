package verify

import (
	"math/rand/v2"
	"slices"
	"testing"

	"pinyon/internal/algo"
)

// randomRelation returns a sort order or a list of edges on n operations, which is mostly ascending.
func randomRelation(r *rand.Rand, n int) Relation {
	var relation Relation
	if r.IntN(2) == 0 {
		relation.Group = algo.Map(algo.Identity(n), func(int32) int32 { return r.Int32N(4) - 1 })
	}
	together := func(a, b int32) bool {
		return relation.Group == nil || relation.Group[a] >= 0 && relation.Group[a] == relation.Group[b]
	}
	if r.IntN(2) == 0 {
		relation.In = algo.Map(algo.Identity(n), func(op int32) int64 { return int64(op) - r.Int64N(3) })
		relation.Out = algo.Map(algo.Identity(n), func(op int32) int64 { return int64(op) + r.Int64N(3) })
		relation.Precedes = func(a, b int32) bool { return together(a, b) && relation.Out[a] < relation.In[b] }
		return relation
	}
	relation.Successors = make([][]int32, n)
	for a := range int32(n - 1) {
		relation.Successors[a] = []int32{a + 1 + r.Int32N(int32(n)-a-1)}
	}
	relation.Precedes = func(a, b int32) bool { return together(a, b) && slices.Contains(relation.Successors[a], b) }
	return relation
}

func TestTheFormsOfARelationEqualAllPairs(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	counts := map[[2]bool]int{}
	for i := range 4000 {
		n := 2 + r.IntN(12)
		quick := randomRelation(r, n)
		plain := Relation{Precedes: quick.Precedes}
		order := algo.Identity(n)
		for range r.IntN(3) {
			a, b := r.IntN(n), r.IntN(n)
			order[a], order[b] = order[b], order[a]
		}
		order = order[r.IntN(2):] // a pending operation may be left out
		got, _ := quick.findMisplaced(order)
		want, _ := plain.findMisplaced(order)
		if (got == nil) != (want == nil) || got != nil && !quick.Precedes(got[0], got[1]) {
			t.Fatalf("case %d: %v is misplaced, but all pairs give %v", i, got, want)
		}
		keys := algo.Map(algo.Identity(n), func(int32) int32 { return r.Int32N(8) / 7 })
		across, _ := quick.findAcrossKeys(algo.Identity(n), keys)
		if want, _ := plain.findAcrossKeys(algo.Identity(n), keys); (across == nil) != (want == nil) {
			t.Fatalf("case %d: %v crosses keys, but all pairs give %v", i, across, want)
		}
		counts[[2]bool{got == nil, across == nil}]++
	}
	for outcome, count := range counts {
		if len(counts) < 4 || count < 200 {
			t.Errorf("the outcome %v is rare: %v", outcome, counts)
		}
	}
}

func TestTooManyPairsAreNotCheckable(t *testing.T) {
	ops := algo.Identity(50_000)
	relation := Relation{Precedes: func(_, _ int32) bool { panic("asked") }}
	if _, err := relation.findMisplaced(ops); err != errManyPairs {
		t.Errorf("the order: got %v", err)
	}
	if _, err := relation.findAcrossKeys(ops, ops); err != errManyPairs {
		t.Errorf("the keys: got %v", err)
	}
}
