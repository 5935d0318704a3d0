package consistency_test

import (
	"testing"

	"pinyon/bench/gen"
	"pinyon/bench/own"
	"pinyon/consistency"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/gomodel"
	"pinyon/models"
	"pinyon/oracles"
)

// The general search, which takes each key by itself, is the reference.
func TestShortKeysGetTheVerdictsOfTheSearch(t *testing.T) {
	for _, shape := range []gen.Shape{
		{Model: "kv"}, {Model: "kv", Appends: 0.5}, {Model: "register", Values: 3}, {Model: "cas-register", Cas: 0.5},
		{Model: "queue"}, {Model: "set"}, {Model: "counter"},
	} {
		together := 0
		for seed := range uint64(12) {
			shape.Seed = seed
			shape.Keys = 30
			shape.Clients = 2 + 3*int(seed)
			shape.Stale = seed%2 == 1
			shape.Crash = 0.02 * float64(seed%3)
			s, err := lookUpModel(t, shape.Model).Bind(busyHistory(t, shape), models.Options{})
			if err != nil {
				t.Fatal(err)
			}
			check := func(engine string) []spec.Part {
				v, err := consistency.CheckSubject(t.Context(), s, must("linearizable"), consistency.Options{Engine: engine, Mute: true})
				if err != nil {
					t.Fatal(err)
				}
				return v.Parts
			}
			want := check("search")
			for i, got := range check("auto") {
				if got.Key != want[i].Key || got.Kind != want[i].Kind || got.Ops != want[i].Ops {
					t.Errorf("%+v: got %+v, want %+v", shape, got, want[i])
				}
				if len(got.Plan) > 0 && got.Plan[0].Decider == "easy-keys" {
					together++
				}
			}
		}
		if together < 200 {
			t.Errorf("%s: only %d of 360 keys were passed together", shape.Model, together)
		}
	}
}

// The first try guesses how late timeouts are, and follows hints in place of real time. Neither may change a verdict.
func TestGuessesOfTheFirstTryChangeNoVerdict(t *testing.T) {
	byInstance, err := oracles.Lookup("holipaxos")
	if err != nil {
		t.Fatal(err)
	}
	for _, shape := range []gen.Shape{
		{Model: "own-scans", Clients: 3, Ops: 60, Crash: 0.1},
		{Model: "own-scans", Clients: 6, Ops: 200, Keys: 20, Hint: "instance"},
	} {
		together := 0
		for seed := range uint64(20) {
			shape.Seed = seed
			shape.Stale = seed%2 == 1
			h, err := own.Decode(busyHistory(t, shape))
			if err != nil {
				t.Fatal(err)
			}
			check := func(o consistency.Options) *spec.Verdict {
				if shape.Hint != "" {
					o.Oracles = []order.Oracle{byInstance}
				}
				v, err := consistency.Check(t.Context(), h, gomodel.ByContent(own.Scans.Typed("own")), must("linearizable"), o)
				if err != nil {
					t.Fatal(err)
				}
				return v
			}
			got := check(consistency.Options{Mute: true})
			if want := check(consistency.Options{Mute: true, Engine: "search"}); got.Kind != want.Kind {
				t.Errorf("%+v: got %v, want %v", shape, got.Kind, want.Kind)
			}
			if plan := got.Parts[0].Plan; len(plan) > 0 && plan[0].Decider == "easy-keys" {
				together++
			}
		}
		if together < 8 {
			t.Errorf("%+v: only %d of the 10 correct histories passed at the first try", shape, together)
		}
	}
}
