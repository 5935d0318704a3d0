package models

import (
	"math/rand/v2"
	"testing"

	"pinyon/engine/history"
)

// A list that was read is the list of its elements, whatever was read before it.
func TestListOfRead(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	for range 2000 {
		elems := make([]history.Value, r.IntN(6))
		for i := range elems {
			elems[i] = history.Int(r.Int64N(2))
		}
		if got := listOfRead(elems); got != ListOf(elems...) {
			t.Fatalf("the list of %v is %v", elems, got.Slice())
		}
	}
}
