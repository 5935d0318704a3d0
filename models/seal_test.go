package models_test

import (
	"testing"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/models"
)

// A program may take a built-in model and replace its initial state. What the
// model says about its cells must not then reject a history.
func TestChangedModelIsSearched(t *testing.T) {
	m := models.Counter(history.Int(0))
	m.Init, m.Count = func() models.Count { return models.Counter(history.Int(7)).Init() }, nil
	h := &history.Of[models.CounterIn, history.Value]{Ops: []history.Op[models.CounterIn, history.Value]{
		{F: "add", In: models.CounterAdd(2), NoOut: true, Invoke: 1, Return: 2},
		{F: "add", In: models.CounterAdd(3), NoOut: true, Invoke: 3, Return: 4},
		{F: "read", In: models.CounterRead(), Out: history.Int(12), Invoke: 5, Return: 6},
	}}
	level, _ := consistency.LookupLevel("linearizable")
	if v, err := consistency.Check(t.Context(), h, m, level, consistency.Options{}); err != nil || v.Kind != spec.Consistent {
		t.Errorf("%+v, %v", v, err)
	}
}
