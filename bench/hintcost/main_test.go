package main

import (
	"slices"
	"strings"
	"testing"

	"pinyon/bench/gen"
	"pinyon/bench/own"
	"pinyon/consistency"
	"pinyon/engine/history"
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

// TestHardRows has correct histories that neither the walk along the log nor the general search decides under the hints.
func TestHardRows(t *testing.T) {
	oracles, err := allOracles()
	if err != nil {
		t.Fatal(err)
	}
	all := samples(1000, 1)
	for _, row := range []struct{ history, oracle string }{
		{"queue, 20 keys: timeouts", "etcd"},         // hard order lets a peek precede the enqueue of its revision
		{"own-jobs: timeouts", "gryff"},              // only the guided search finds the pending pushes
		{"simulated txn-counter: timeouts", "erwin"}, // the hints are vectors
		{"simulated txn-counter: timeouts", "redis"}, // the hints order only transactions with a common key
	} {
		s := all[slices.IndexFunc(all, func(s sample) bool { return s.name == row.history })]
		at := slices.IndexFunc(oracles, func(o order.Oracle) bool { return o.Name == row.oracle })
		results, err := compare(s, oracles[at:at+1], "linearizable")
		if err != nil || len(results) != 1 || results[0].fault() != "" {
			t.Errorf("%v: %v, %v", row, results, err)
		}
	}
}

// hintedSubject returns the first history whose name matches, with the hints of an oracle.
func hintedSubject(t *testing.T, ops int, name, oracle string) (*spec.Subject, []order.Oracle) {
	t.Helper()
	chosen, oracles, err := choose(samples(ops, 1), name, oracle)
	if err != nil {
		t.Fatal(err)
	}
	return bindWithHints(t, chosen[0].make, oracles[0]), oracles
}

func bindWithHints(t *testing.T, generate func() (*history.Raw, error), oracle order.Oracle) *spec.Subject {
	t.Helper()
	h, err := generate()
	if err != nil {
		t.Fatal(err)
	}
	plain, err := own.Bind(h)
	if err != nil {
		t.Fatal(err)
	}
	addHints(h, positions(h, plain.View), oracle)
	hinted, err := own.Bind(h)
	if err != nil {
		t.Fatal(err)
	}
	return hinted
}

// In a long queue, the wrong pending write in a gap of the log is refuted only hundreds of operations later.
func TestGapsAreCheckedInLongQueues(t *testing.T) {
	effort.Slow(t)
	level, _ := consistency.LookupLevel("linearizable")
	for _, name := range []string{"^queue: timeouts$", "^queue, 20 keys: timeouts$"} {
		subject, oracles := hintedSubject(t, 3000, name, "^applied-index$")
		got, err := measure(subject, level, oracles, 0)
		if err != nil || got.kind != spec.Consistent || got.skipsGaps {
			t.Errorf("%s: %v, %v", name, got, err)
		}
	}
}

// TestExpiryWithHints has a custom model whose pending writes expire. A pass is cheapest without the deadlines, and a
// violation with them. Neither may wait long for the other way.
func TestExpiryWithHints(t *testing.T) {
	oracles, err := allOracles()
	if err != nil {
		t.Fatal(err)
	}
	oracles = slices.DeleteFunc(oracles, func(o order.Oracle) bool { return o.Name != "postgres" })
	level, _ := consistency.LookupLevel("linearizable")
	for _, row := range []struct {
		slip             string
		limit, maxStates int64
		want             spec.Kind
	}{
		{slip: "", limit: 200_000, maxStates: 500, want: spec.Consistent},
		{slip: "lost", limit: 10_000, maxStates: 10_000, want: spec.Violation},
	} {
		shape := gen.Shape{
			Model: "own-bank", Clients: 6, Ops: 2000, Reads: 0.4, Crash: 0.04, Hint: placeHint, Seed: 1, Slip: row.slip,
		}
		hinted := bindWithHints(t, shape.History, oracles[0])
		hinted.View.PendingExpires = row.limit
		got, err := measure(hinted, level, oracles, 50_000)
		if err != nil || got.kind != row.want || got.states > row.maxStates {
			t.Errorf("%+v: %v, %v", row, got, err)
		}
	}
}
