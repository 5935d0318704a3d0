package report

import (
	"math/rand/v2"
	"testing"

	"pinyon/consistency/anomaly"
)

// However close two instants are, they are drawn in their order and on the axis.
func TestAxisKeepsOrder(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for range 1000 {
		a := &anomaly.Anomaly{}
		for range 1 + rng.IntN(anomaly.MaxOps) {
			from := rng.Int64N(3)<<40 + rng.Int64N(5)
			a.Ops = append(a.Ops, anomaly.Op{From: from, To: from + rng.Int64N(3)})
		}
		x := newAxis(a, minAxis+rng.IntN(60))
		for i, at := range x.at {
			if c := x.of(at); c < 0 || c >= x.width || i > 0 && c <= x.of(x.at[i-1]) {
				t.Fatalf("instants %v are in columns %v of %d", x.at, x.column, x.width)
			}
		}
	}
}
