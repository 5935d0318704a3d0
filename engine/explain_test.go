package engine_test

import (
	"testing"

	"pinyon/bench/gen"
	"pinyon/engine"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/models"
)

// With so much overlap, the search for an explanation ends long before the stale read.
func TestExplanationNamesTheHopelessRead(t *testing.T) {
	h, err := gen.Shape{Model: "kv", Clients: 30, Ops: 4000, Reads: .5, Values: 7, Stale: true, Seed: 1}.History()
	if err != nil {
		t.Fatal(err)
	}
	kv, err := models.Lookup("kv")
	if err != nil {
		t.Fatal(err)
	}
	s, err := kv.Bind(h, models.Options{})
	if err != nil {
		t.Fatal(err)
	}
	r := order.NewRules(s.View)
	r.Hard = order.RealTime(s.View, order.Span{})
	part, err := engine.Decide(engine.Task{Rules: r, Machine: s.Machine(t.Context(), s.View, false), Eager: true, Focus: -1})
	if err != nil || part.Explain == nil {
		t.Fatalf("%v, %v", part.Kind, err)
	}
	if x := part.Explain.Op; x < 1000 || h.Out(int(x)) != history.Null {
		t.Errorf("operation %d is explained: %s", x, s.Text(x))
	}
}
