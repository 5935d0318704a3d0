package porcupine

import "testing"

// With an Order, the search must notice that different timeouts lead to one state.
func TestStatesOfDifferentOperationsMergeOnlyWithOrder(t *testing.T) {
	unordered := func(_, _ Operation) Ordering { return Unordered }
	for _, model := range []Model{{}, {Order: unordered}} {
		table := &stateTable{model: &model, lastInBucket: map[uint64]int32{}}
		first := table.Number(state{value: []int{1}, pathHash: 1})
		other := table.Number(state{value: []int{2}, pathHash: 2})
		again := table.Number(state{value: []int{1}, pathHash: 3})
		if other == first || other == again || (again == first) != (model.Order != nil) {
			t.Errorf("with Order %v, the numbers are %d, %d and %d", model.Order != nil, first, other, again)
		}
	}
}
