package engine

import (
	"flag"
	"math/rand/v2"
	"testing"

	"pinyon/engine/brute"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/threshold"
)

var realTimeN = flag.Int("realtime.n", 2000, "histories for TestRealTimeIsOnlyTried")

// TestRealTimeIsOnlyTried: a look for a linearization decides many sequential histories, and
// changes no verdict.
func TestRealTimeIsOnlyTried(t *testing.T) {
	defer func(n int) { threshold.AddRealTime = n }(threshold.AddRealTime)
	threshold.AddRealTime = 0
	rng, counts := rand.New(rand.NewPCG(1, 2)), map[string]int{}
	for i := range *realTimeN {
		ops := randomOps(rng)
		s, err := spec.Erase(&history.Of[call, int]{Ops: ops}, register())
		if err != nil {
			t.Fatal(err)
		}
		rules := &order.Rules{View: s.View, Hard: []order.Source{order.Session(s.View, nil, false)}}
		o, err := Run(Task{Rules: rules, Machine: s.Machine(t.Context(), s.View, false), Eager: true, Mute: true, Focus: -1})
		if want, _, _ := brute.Decide(s, "sequential", nil); err != nil || o.Kind == spec.Unknown || want == (o.Kind == spec.Violation) {
			t.Fatalf("history %d: %v (%v), but the reference allows it: %v\n%+v", i, o.Kind, err, want, ops)
		}
		for _, a := range o.Plan {
			if a.Decider == "linearizable" {
				counts[a.Kind.String()+", then "+o.Kind.String()]++
			}
		}
	}
	t.Log(counts)
	for _, course := range []string{"consistent, then consistent", "unknown, then consistent", "unknown, then violation"} {
		if 20*counts[course] < *realTimeN {
			t.Errorf("%q is rare", course)
		}
	}
}
