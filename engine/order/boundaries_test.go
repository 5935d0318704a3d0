package order

// This file tests rules of relations that random histories hardly ever reach.

import (
	"math/rand/v2"
	"slices"
	"testing"
)

func TestDominanceWithTooFewClocksOrdersNothing(t *testing.T) {
	rising := &Clock{In: []int64{1, 2}, Out: []int64{1, 2}}
	for atLeast, want := range map[int]bool{1: true, 2: false} {
		d := &Dominance{Clocks: []*Clock{rising}, AtLeast: atLeast}
		if got := d.Precedes(0, 1); got != want {
			t.Errorf("at least %d of one clock: got %v, want %v", atLeast, got, want)
		}
	}
}

// In EPaxos Revisited, the dependencies between two batches say nothing about the order of their reads.
func TestRevisitedOrdersNoTwoReads(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for range 300 {
		v, h := randomBatches(rng)
		d := NewDependencies(v, h)
		for a, aReads := range h.Reads {
			for b, bReads := range h.Reads {
				shareBatch := h.Replica[a] == h.Replica[b] && h.Inst[a] == h.Inst[b]
				if aReads && bReads && !shareBatch && d.Precedes(int32(a), int32(b)) {
					t.Fatalf("the read %d precedes the read %d in %+v", a, b, h)
				}
			}
		}
	}
}

// A level that is checked key by key cannot follow a path through another key.
func TestComparisonOrdersEachKeyByItself(t *testing.T) {
	const n = 12
	rng := rand.New(rand.NewPCG(1, 2))
	for range 20 {
		v := comparisonView(rng, n, 2, 0)
		// Two random rankings must agree, which gives an order that a clock can rarely express.
		first, second := rng.Perm(n), rng.Perm(n)
		before := func(a, b int32) bool { return first[a] < first[b] && second[a] < second[b] }
		compared, err := NewCompared(v, comparisonOf(before), true)
		if err != nil {
			t.Fatal(err)
		}
		got := forced(v, func(a, b int32) bool { return v.Key[a] == v.Key[b] && compared.precedes(a, b) })
		want := forced(v, func(a, b int32) bool { return v.Key[a] == v.Key[b] && before(a, b) })
		if !slices.EqualFunc(got, want, slices.Equal) {
			t.Fatalf("the rankings %v and %v lose order within the keys %v", first, second, v.Key)
		}
	}
}
