package opset

import (
	"math/rand/v2"
	"slices"
	"testing"
)

func TestWithoutAgreesWithAScan(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	draw := func() (ops []int32) {
		for range random.IntN(12) {
			ops = append(ops, random.Int32N(10))
		}
		return ops
	}
	for range 2000 {
		set := Union(draw())
		for _, ops := range [][]int32{draw(), Union(draw())} {
			want := slices.DeleteFunc(slices.Clone(ops), func(x int32) bool { return slices.Contains(set, x) })
			if got := Without(ops, set); !slices.Equal(got, want) {
				t.Fatalf("%v without %v is %v, want %v", ops, set, got, want)
			}
		}
	}
}
