package models

import (
	"math/rand/v2"
	"testing"

	"pinyon/engine/history"
)

// TestMapFromEqualsPuts: states are compared with ==, so both ways must make one tree.
func TestMapFromEqualsPuts(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for range 500 {
		var members []history.Member
		var want, balances Map
		for range rng.IntN(30) {
			m := history.Member{Key: history.Int(rng.Int64N(20)), Value: history.Int(rng.Int64N(3))}
			members, want, balances = append(members, m), want.put(m.Key, m.Value), setBalance(balances, m.Key, m.Value)
		}
		if Balances(members...).Balances != balances || mapFrom(members) != want {
			t.Fatalf("another tree for %v", members)
		}
	}
}
