package engine_test

import (
	"slices"
	"testing"

	"pinyon/engine"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/models"
)

// The queue's path finds an order without the hint, which that order does not obey.
func TestOrderWithoutHintsMustKeepThem(t *testing.T) {
	a, b := history.Int(1), history.Int(2)
	s, err := spec.Erase(&history.Of[models.QueueIn, history.Value]{Ops: []history.Op[models.QueueIn, history.Value]{
		{Process: 0, In: models.Enqueue(a), Return: 1},
		{Process: 1, In: models.Enqueue(b), Return: 1},
		{Process: 2, In: models.Dequeue(), Out: a, Invoke: 2, Return: 3},
	}}, models.Queue())
	if err != nil {
		t.Fatal(err)
	}
	for first, want := range []spec.Kind{spec.Consistent, spec.Violation} {
		hint, err := order.NewEdges(s.View.N, [][2]int32{{int32(first), int32(1 - first)}}, nil)
		if err != nil {
			t.Fatal(err)
		}
		r := &order.Rules{View: s.View, Hard: append(order.RealTime(s.View, order.Span{}), order.Source{Relation: hint, Name: "hint", Hint: true})}
		part, err := engine.Decide(engine.Task{Rules: r, Machine: s.Machine(t.Context(), s.View, false), Eager: true, Focus: -1})
		if err != nil || part.Kind != want || !slices.ContainsFunc(part.Plan, func(a spec.Attempt) bool { return a.Decider == "without-hints" }) {
			t.Errorf("operation %d first: %v (%v), want %v; %+v", first, part.Kind, err, want, part.Plan)
		}
	}
}
