package consistency_test

import (
	"testing"

	"pinyon/bench/gen"
	"pinyon/consistency"
	"pinyon/engine/spec"
	"pinyon/models"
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
