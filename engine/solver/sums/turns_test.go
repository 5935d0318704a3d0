package sums_test

import (
	"slices"
	"testing"

	"pinyon/bench/gen"
	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/solver/sums"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/models"
)

const longHistory = 10_000

// lateReads returns a long counter whose reads may be arbitrarily late, as when --staleness looks for a bound. All
// reads may then come next at once.
func lateReads(t *testing.T, shape gen.Shape) (*spec.CellUses, *order.Rules) {
	shape.Clients = 5
	shape.Ops = longHistory
	shape.Reads = 0.6
	h, err := shape.History()
	if err != nil {
		t.Fatal(err)
	}
	entry, _ := models.Lookup(shape.Model)
	s, err := entry.Bind(h, models.Options{})
	if err != nil {
		t.Fatal(err)
	}
	rules := &order.Rules{View: s.View, Hard: order.RealTime(s.View, order.Span{})}
	clock := rules.Hard[0].Relation.(*order.Clock)
	earliest := slices.Min(clock.In)
	for x, isRead := range s.View.Read {
		if isRead {
			clock.In[x] = earliest
		}
	}
	return spec.CellsOf(s.Machine(t.Context(), s.View, false)), rules
}

func TestATurnEndsSoonAlthoughAllReadsMayComeNext(t *testing.T) {
	effort.Slow(t)
	const turnWork, turns = 500_000, 40
	uses, rules := lateReads(t, gen.Shape{Model: "bank", Keys: 10, Seed: 1})
	b, end := budget.Start(t.Context(), 0, 0, 0)
	defer end()
	search := b.NewSearch(func() { sums.Decide(uses, rules, nil, b) })
	defer search.Cancel()
	search.Resume(0) // the first turn has the passes that prepare the search
	for turn := range turns {
		total := search.Work() + turnWork
		if search.Resume(turnWork) {
			t.Fatalf("the search has ended in turn %d, so the history is too easy", turn)
		}
		if beyond := search.Work() - total; beyond > 4*longHistory {
			t.Fatalf("turn %d took %d units of work too many, which is more than a few passes", turn, beyond)
		}
	}
}

func TestLookingForADetourCountsItsWorkAndKeepsItsLimit(t *testing.T) {
	const limit = 100_000
	uses, rules := lateReads(t, gen.Shape{Model: "counter", Values: 5, Seed: 1})
	// To compare each read with each other one would take far more than the limit.
	if work := sums.DetourWork(uses, rules, limit); work < limit || work > limit+longHistory {
		t.Errorf("it counted %d units of work with a limit of %d", work, limit)
	}
}
