package txn_test

import (
	"slices"
	"testing"

	"pinyon/consistency"
	"pinyon/engine"
	"pinyon/engine/order"
	"pinyon/engine/solver/txn"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/isolation"
)

// TestConfirmEqualsReference tries every commit order. One is confirmed whenever the
// reference allows the history, and only then at the levels that Confirm checks in full.
func TestConfirmEqualsReference(t *testing.T) {
	effort.Slow(t)
	allowed, forbidden := 0, 0
	for seed := range *small / 3 {
		txns, kind := isolation.Random(uint64(seed), 4)
		s := bind(t, isolation.EDN(txns), modelOf[kind])
		for _, l := range txn.Levels {
			level, _ := consistency.LookupLevel(l.Name)
			p := txn.Problem{Uses: s.Transactions(t.Context(), s.View, nil), Strength: l.Strength, Rules: order.NewRules(s.View)}
			if err := level.Order(s.View, p.Rules); err != nil {
				t.Fatal(err)
			}
			var extend func(commits []int32) bool
			extend = func(commits []int32) bool {
				return engine.Confirm(engine.Task{Rules: p.Rules}, commits) == nil && p.Confirm(commits) == nil ||
					slices.ContainsFunc(s.View.Positions(), func(x int32) bool { return !slices.Contains(commits, x) && extend(append(commits, x)) })
			}
			got, want := extend(nil), isolation.Allows(txns, l.Name)
			if got != want && (want || l.Strength >= txn.Prefix) {
				t.Fatalf("seed %d, %s: an order is confirmed: %v, but the reference allows it: %v\n%s", seed, l.Name, got, want, isolation.EDN(txns))
			}
			if want {
				allowed++
			} else if !got {
				forbidden++
			}
		}
	}
	if min(allowed, forbidden)*4 < max(allowed, forbidden) {
		t.Errorf("%d confirmed and %d refused: one verdict is rare", allowed, forbidden)
	}
}
