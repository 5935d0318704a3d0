package budget_test

import (
	"testing"

	"pinyon/engine/budget"
)

// walker returns a search of 1000 operations, and the number that it has placed. Each takes the work that cost says.
func walker(b budget.Budget, cost func(op int) int64) (s *budget.Search, placed *int) {
	placed = new(0)
	return b.NewSearch(func() {
		for ; *placed < 1000; *placed++ {
			for range cost(*placed) {
				b.Advance(*placed, 1000)
				b.Pause()
				if b.Stopped() { // this counts one unit
					return
				}
			}
		}
	}), placed
}

func TestASearchEndsItsTurnWhenItIsStuck(t *testing.T) {
	const turn = 320_000
	for name, c := range map[string]struct {
		cost        func(op int) int64
		placed      int
		least, most int64
	}{
		"it keeps the pace":             {func(int) int64 { return 300 }, 1000, 300_000, 300_000},
		"it is too slow":                {func(int) int64 { return 1320 }, 10, 12_800, 13_300},
		"an easy start is not saved up": {func(op int) int64 { return 1 + int64(op/900)*turn }, 900, 10_900, 11_000},
	} {
		b := budget.Budget{}.Metered()
		s, placed := walker(b, c.cost)
		hasEnded := s.Resume(turn)
		if *placed < c.placed-1 || *placed > c.placed || s.Work() < c.least || s.Work() > c.most {
			t.Errorf("%s: placed %d with work %d", name, *placed, s.Work())
		}
		if !hasEnded {
			s.Cancel()
		}
		if b.Stopped() || b.TakesTurns() {
			t.Errorf("%s: the search has left its mark on the budget", name)
		}
	}
}

func TestWorkAfterAVerdictIsNotPaused(t *testing.T) {
	b := budget.Budget{}.Metered()
	s := b.NewSearch(func() {
		b.WithoutPause(func() {
			inner, _ := walker(b, func(int) int64 { return 10 })
			for !inner.Resume(100) {
			}
		})
	})
	if !s.Resume(1) {
		t.Error("it was paused")
		s.Cancel()
	}
}

func TestForksShareTheLimitOfTheirCheck(t *testing.T) {
	meter := &budget.Meter{Limit: 100}
	b, end := budget.Start(budget.WithMeter(t.Context(), meter), 0, 0, 0)
	first := b.Fork()
	second := b.Fork()
	first.Charge(60)
	first.Settle()
	second.Settle()
	second.Charge(60)
	if first.Stopped() || !second.Stopped() {
		t.Error("only the second fork has passed the limit")
	}
	second.Settle()
	end()
	if meter.Used() < 120 {
		t.Errorf("the meter has counted %d", meter.Used())
	}
}

func TestAPatientSearchWaitsLonger(t *testing.T) {
	b := budget.Budget{}.Metered()
	s := b.NewSearch(func() {
		for !b.Stopped() {
			b.Advance(0, 1000)
			b.SetPatience(4)
			b.Pause()
		}
	})
	defer s.Cancel()
	if s.Resume(32_000); s.Work() != 4001 {
		t.Errorf("its turn took %d", s.Work())
	}
}
