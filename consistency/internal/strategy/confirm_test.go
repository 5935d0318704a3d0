package strategy

import (
	"slices"
	"testing"

	"pinyon/consistency/internal/levels"
	"pinyon/engine/history"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
)

// A new strategy has its witness checked on hard order and the model.
func TestWitnessOfANewStrategyIsChecked(t *testing.T) {
	defer func(table []plan.Strategy[*checker]) { Strategies = table }(Strategies)
	var witness []int32
	Strategies = slices.Insert(slices.Clone(Strategies), 0, plan.Strategy[*checker]{Name: "new", Proves: plan.Pass, Guesses: true,
		Run: func(*checker) (plan.Outcome, error) { return plan.Outcome{Part: spec.Part{Witness: witness}}, nil }})
	sum := spec.Model[int, int, int]{Name: "sum", Init: func() int { return 0 },
		Apply: func(s, in int) (int, int, bool) { return s + in, s + in, true }}
	h := &history.Of[int, int]{Ops: []history.Op[int, int]{
		{Process: 0, In: 1, Out: 1, Invoke: 0, Return: 3},
		{Process: 1, In: 2, Out: 3, Invoke: 1, Return: 4},
		{Process: 2, In: 0, Out: 3, Invoke: 5, Return: 6},
		{Process: 3, In: 0, Out: 3, Invoke: 7, Return: 8},
	}}
	level, _ := levels.LookupLevel("linearizable")
	s, err := spec.Erase(h, sum)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		witness []int32
		holds   bool
	}{{[]int32{0, 1, 2, 3}, true}, {[]int32{1, 0, 2, 3}, false}, {[]int32{0, 1, 3, 2}, false}, {[]int32{0, 1, 2}, false}} {
		witness = c.witness
		v, err := CheckSubject(t.Context(), s, level, Options{})
		if err != nil || v.Kind != spec.Consistent || (v.Parts[0].Engine == "new") != c.holds {
			t.Errorf("%v: %+v, %v", witness, v, err)
		}
	}
}
