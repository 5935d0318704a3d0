package main

import (
	"strings"
	"testing"

	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/models"
)

// TestHintsNeverHurt checks every history with one oracle. The oracles take turns, so that each is used many times.
func TestHintsNeverHurt(t *testing.T) {
	effort.Slow(t)
	oracles, err := allOracles()
	if err != nil {
		t.Fatal(err)
	}
	covered := map[string]bool{}
	for i, s := range samples(300, 1) {
		results, err := compare(s, []order.Oracle{oracles[i%len(oracles)]}, "linearizable")
		if err != nil {
			t.Fatalf("%s: %v", s.name, err)
		}
		for _, r := range results {
			if fault := r.fault(); fault != "" {
				t.Errorf("%s: %v", fault, r)
			}
		}
		if name, ok := strings.CutPrefix(s.name, "simulated "); ok {
			covered[name[:strings.IndexAny(name, ":,")]] = true
		}
	}
	for _, model := range models.All() {
		if model.Bind != nil && !covered[model.Name] {
			t.Errorf("the model %s has no history", model.Name)
		}
	}
}

// TestCountersWithTimeouts has the histories that the general search cannot decide under any form of hints: it would
// have to try the subsets of the pending additions.
func TestCountersWithTimeouts(t *testing.T) {
	effort.Slow(t)
	oracles, err := allOracles()
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range samples(2000, 1) {
		if !strings.HasPrefix(s.name, "counter, 5 values") || !strings.HasSuffix(s.name, ": timeouts") {
			continue
		}
		results, err := compare(s, oracles, "linearizable")
		if err != nil {
			t.Fatalf("%s: %v", s.name, err)
		}
		for _, r := range results {
			if r.with.kind != spec.Consistent || r.fault() != "" {
				t.Error(r)
			}
		}
	}
}
