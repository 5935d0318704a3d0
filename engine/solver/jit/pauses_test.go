package jit_test

import (
	"slices"
	"testing"

	"pinyon/bench/gen"
	"pinyon/engine/order"
	"pinyon/engine/solver/jit"
	"pinyon/models"
)

// With timeouts that never expire and reads that may be arbitrarily late, a node has a choice for each timeout, and
// each choice is followed by a step for each read.
func TestSearchAsksOftenWhetherToPause(t *testing.T) {
	const ops, enoughSteps = 4000, 100_000
	shape := gen.Shape{Model: "counter", Clients: 5, Ops: ops, Reads: 0.6, Values: 1000, Crash: 0.2, Slip: "lost", Seed: 1}
	h, err := shape.History()
	if err != nil {
		t.Fatal(err)
	}
	counter, _ := models.Lookup("counter")
	subject, err := counter.Bind(h, models.Options{})
	if err != nil {
		t.Fatal(err)
	}
	p, _ := problemOf(t.Context(), subject)
	in := slices.Clone(p.In)
	for op := range in {
		if p.Read[op] || p.Pending[op] {
			in[op] = order.InNever
		}
	}
	p.Clocks = jit.RealTime(in, p.Out)
	s := jit.New(p)
	previous := s.Steps()
	s.Decide(func() bool {
		if steps := s.Steps() - previous; steps > 4*ops {
			t.Fatalf("the search took %d steps without asking", steps)
		}
		previous = s.Steps()
		return previous > enoughSteps
	})
	if previous <= enoughSteps {
		t.Errorf("the search has ended after %d steps, so the history is too easy", previous)
	}
}
