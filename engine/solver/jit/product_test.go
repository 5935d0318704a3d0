package jit_test

// These tests give a Product real time alone. The laws in package consistency add hints, sessions and staleness.

import (
	"flag"
	"math/rand/v2"
	"testing"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/jit"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/servicegen"
	"pinyon/internal/witness"
)

var services = flag.Int("product.n", effort.Cases(400, 5000), "histories of services to compare with a Search")

// productCase is a history with keys on demand, at the level linearizable.
type productCase struct {
	jit.Problem
	rules *order.Rules
}

func newProductCase[S, I, O any](t *testing.T, h *history.Of[I, O], m spec.Model[S, I, O]) productCase {
	s, err := spec.Erase(h, m)
	if err != nil {
		t.Fatal(err)
	}
	p, rules := problemOf(t.Context(), s)
	p.Clocks = p.Clocks[:1]
	rules.Hard = rules.Hard[:1]
	p.Keys.Service = spec.ServiceOf(p.Machine)
	if s.View.PendingExpires > 0 {
		p.Keys.Deadlines = p.Clocks[0].Clock
	}
	return productCase{p, rules}
}

// decide runs a Product, and tests the order of a pass. If mustPause returns true, the Product is resumed. The verdict is
// unknown if it takes more than maxSteps, or more memory than a check would allow.
func (c productCase) decide(t *testing.T, maxSteps int64, mustPause func() bool) spec.Kind {
	const maxBytes = 64 << 20
	product := jit.NewProduct(c.Problem)
	kind := spec.Unknown
	for isSpent := false; kind == spec.Unknown && !isSpent; {
		kind = product.Decide(func() bool {
			isSpent = isSpent || product.Steps() > maxSteps || product.Bytes() > maxBytes
			return isSpent || mustPause()
		})
		if kind == spec.Violation && c.Pending[product.Stuck()] {
			t.Fatalf("it is stuck at the pending operation %d", product.Stuck())
		}
	}
	if kind == spec.Consistent {
		if err := witness.Check(budget.Budget{}, c.rules, spec.Deterministic(c.Machine), product.Order()); err != nil {
			t.Fatalf("the order %v: %v", product.Order(), err)
		}
	}
	return kind
}

func never() bool { return false }

// A Product has the verdict of a Search with all keys in one state, wherever it pauses, and however soon its listings
// overflow.
func TestProductEqualsSearch(t *testing.T) {
	effort.Slow(t)
	jit.LimitFirstJoin(t, 1)
	o := servicegen.Options{
		Calls: servicegen.Range{10, 30}, Clients: servicegen.Range{3, 6}, Keys: servicegen.Range{2, 12}, Timeouts: 2,
	}
	const maxSteps = 5_000_000
	verdicts := map[spec.Kind]int{}
	for seed := range uint64(*services) {
		c := servicegen.Generate(seed, o)
		c.History.Header.ClockError.ByNode = nil // real time must be one clock
		want := jit.New(newProductCase(t, c.History, c.Shared()).Problem).Decide(never)
		verdicts[want]++
		service := newProductCase(t, c.History, c.OnDemand())
		// A pause undoes the work on an event, so pauses must get rarer.
		random := rand.New(rand.NewPCG(seed, 2))
		pauses := 0
		sometimes := func() bool {
			mustPause := random.IntN(2<<(pauses/10)) == 0
			if mustPause {
				pauses++
			}
			return mustPause
		}
		straight := service.decide(t, maxSteps, never)
		resumed := service.decide(t, maxSteps, sometimes)
		if straight != want || resumed != want {
			t.Fatalf("seed %d: got %v, and %v with pauses, want %v\n%v", seed, straight, resumed, want, c)
		}
	}
	if 10*min(verdicts[spec.Consistent], verdicts[spec.Violation]) < *services {
		t.Errorf("one verdict is too rare: %v", verdicts)
	}
}
