package ondemand

// This file hands the steps of an order from a search to its explanation. Only a step shows which keys a call touches,
// so without them, the story of one key would have to ask the model about every earlier call on any key.

import (
	"slices"

	"pinyon/internal/algo"
)

// Trace has the steps of a legal order.
type Trace struct {
	table *Table // numbers the keys and the values of the steps
	steps []Step
}

// Trace takes the steps of a legal order, and also returns the number of the state after them. If the model has choices,
// it keeps one outcome of each step, with which the later ones are legal.
func (s *Service) Trace(ops []int32, hasChoices bool) (t *Trace, state int32) {
	var outcomes map[int]int
	if hasChoices {
		outcomes = s.Outcomes(ops)
	}
	t = &Trace{table: s.Table, steps: make([]Step, len(ops))}
	r := &replayer{Service: s}
	values := r.certainValue
	for i, op := range ops {
		if s.Prefetch != nil && i%prefetchedSteps == 0 {
			r.prefetch(ops[i:min(len(ops), i+prefetchedSteps)])
		}
		step := s.Step(values, op)
		t.steps[i] = Step{Read: slices.Clone(step.Read), ReadsAll: step.ReadsAll}
		if outcomes[i] >= len(step.Next) { // the model has broken its contract, and answers differently this time
			continue
		}
		changes := slices.Clone(step.Next[outcomes[i]])
		t.steps[i].Next = [][]Change{changes}
		for _, c := range changes {
			r.set(c.Key, c.Value)
		}
	}
	state = InitialState
	for key, value := range r.values {
		state = s.After(state, []Change{{Key: int32(key), Value: value}})
	}
	return t, state
}

// Step returns the step at an index of the order, in the numbers of another Table of the same model.
func (t *Trace) Step(at int, to *Table) *Step {
	convertKey := func(key int32) int32 { return to.Key(t.table.Name(key)) }
	convertChange := func(c Change) Change {
		return Change{Key: convertKey(c.Key), Value: to.Number(t.table.Value(c.Value))}
	}
	step := t.steps[at]
	step.Read = algo.Map(step.Read, convertKey)
	step.Next = algo.Map(step.Next, func(changes []Change) []Change { return algo.Map(changes, convertChange) })
	return &step
}
