package engine

import (
	"testing"

	"pinyon/engine/budget"
	"pinyon/engine/plan"
	"pinyon/engine/solver/paths"
	"pinyon/engine/spec"
)

// TestWitnessOfAPathIsChecked: the pass of a fast path counts only if its order obeys hard order and is legal.
func TestWitnessOfAPathIsChecked(t *testing.T) {
	rules, machine := problem(t, []op{write(0, 1, 0, 3), read(1, 1, 1, 4), read(2, 1, 5, 6)}, register())
	for _, c := range []struct {
		witness []int32
		want    spec.Kind
	}{
		{[]int32{0, 1, 2}, spec.Consistent},
		{[]int32{1, 0, 2}, spec.Unknown}, // illegal
		{[]int32{0, 2, 1}, spec.Unknown}, // against real time
	} {
		path := &paths.Path{
			Name:    "fixed",
			Applies: func(*paths.Problem) (bool, string) { return true, "" },
			Decide: func(p *paths.Problem) paths.Answer {
				return paths.Answer{Kind: spec.Consistent, Witness: c.witness}
			},
		}
		j := newJob(Task{Rules: rules, Machine: machine(t.Context()), Focus: -1})
		got, err := plan.Run(OrderStep, []strategy{fastPath(path.Name, path, "")}, plan.Auto, j, budget.Budget{})
		if err != nil || got.Kind != c.want {
			t.Errorf("%v: %v (%v), want %v", c.witness, got.Kind, err, c.want)
		}
	}
}
