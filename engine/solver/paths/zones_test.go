package paths_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"pinyon/engine/order"
	"pinyon/engine/solver/paths"
	"pinyon/internal/algo"
)

// chainLayout has the arguments of paths.SortByZone that say which operations form each chain.
type chainLayout struct {
	from     []int32
	hasStart bool
}

// randomChains returns chains of up to three operations, with many ties. As in real time, instants are not adjacent
// numbers.
func randomChains(random *rand.Rand) (*chainLayout, *order.Clock) {
	b := &chainLayout{from: []int32{0}, hasStart: random.IntN(8) == 0}
	c := &order.Clock{}
	count := 1 + random.IntN(12)
	for range count {
		near := random.IntN(2 * count)
		for range 1 + random.IntN(3) {
			call := int64(near + random.IntN(5))
			c.In = append(c.In, 4*call)
			c.Out = append(c.Out, 4*(call+random.Int64N(4)))
		}
		b.from = append(b.from, int32(len(c.In)))
	}
	return b, c
}

// mayComeNext reports whether no operation of another chain among left precedes one of chain k.
func mayComeNext(b *chainLayout, c *order.Clock, k int32, left []int32) bool {
	for _, other := range left {
		if other == k {
			continue
		}
		if other == 0 && b.hasStart {
			return false
		}
		for x := b.from[other]; x < b.from[other+1]; x++ {
			for y := b.from[k]; y < b.from[k+1]; y++ {
				if c.Precedes(x, y) {
					return false
				}
			}
		}
	}
	return true
}

func TestSortByZoneEqualsTopologicalSort(t *testing.T) {
	const cases = 5000
	random := rand.New(rand.NewPCG(1, 2))
	ordered := 0
	for range cases {
		b, c := randomChains(random)
		left := algo.Identity(len(b.from) - 1)
		isFree := func(k int32) bool { return mayComeNext(b, c, k, left) }
		for next := slices.IndexFunc(left, isFree); next >= 0; next = slices.IndexFunc(left, isFree) {
			left = slices.Delete(left, next, next+1)
		}
		chains := paths.SortByZone(b.from, b.hasStart, c)
		if (chains != nil) != (len(left) == 0) {
			t.Fatalf("chains %v on %+v: got %v, and the reference cannot place %v", b.from, c, chains, left)
		}
		for i, k := range chains {
			if !mayComeNext(b, c, k, chains[i:]) {
				t.Fatalf("chains %v on %+v: chain %d comes too early in %v", b.from, c, k, chains)
			}
		}
		if chains != nil {
			ordered++
		}
	}
	if ordered < cases/5 || ordered > cases*4/5 {
		t.Errorf("%d of %d cases have an order, but both answers should be common", ordered, cases)
	}
}
