package verify_test

// This file tests the definition of the limit on pending operations.

import (
	"slices"
	"testing"

	"pinyon/engine/brute"
	"pinyon/engine/spec"
	"pinyon/internal/leveldef"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/histgen"
)

func TestDeadlinesOrderLikeReturns(t *testing.T) {
	all := slices.Concat(levels, levelsWithConditions)
	cases := 0
	each(t, 1000, func(c *histgen.Case, s *spec.Subject, _ string) {
		v := s.View
		if v.PendingExpires == 0 {
			return
		}
		cases++
		d, _ := leveldef.Define(all[cases%len(all)])
		returned := v.WithDeadlines(v.PendingExpires)
		for _, a := range v.Positions() {
			for _, b := range v.Positions() {
				// The order of a pair must not depend on which other operations a slice has.
				got := a != b && leveldef.ForHistory(d, v).Holds(v.Slice([]int32{a, b}), 0, 1)
				if v.Info[a] && (got != d.Timely(returned, a, b) || d.Old(v, a, b)) {
					t.Fatalf("%s, limit %d: %d before %d: %v\n%s", d.Name, v.PendingExpires, a, b, got, c.Text())
				}
			}
		}
	})
	if cases < 100 {
		t.Errorf("only %d histories have a limit", cases)
	}
}

func TestBothFormsOfBoundedStalenessAgree(t *testing.T) {
	effort.Slow(t)
	plain, _ := leveldef.Define("bounded-staleness:k=2")
	each(t, effort.Cases(3000, 30_000), func(c *histgen.Case, s *spec.Subject, _ string) {
		if s.View.N > 8 { // the hinted form cannot merge orders
			return
		}
		want, _ := brute.Allows(s, plain, nil)
		got, err := brute.Allows(s, leveldef.WithHints(plain), nil)
		if err != nil || got != want {
			t.Fatalf("limit %d: got %v, %v; want %v\n%s", s.View.PendingExpires, got, err, want, c.Text())
		}
	})
}
