package porcupine

import "testing"

// The engine must notice that different operations lead to one state.
func TestStatesOfDifferentOperationsMerge(t *testing.T) {
	table := &stateTable{model: &Model{}, lastInBucket: map[uint64]int32{}}
	first := table.Number(state{value: []int{1}, pathHash: 1})
	other := table.Number(state{value: []int{2}, pathHash: 2})
	again := table.Number(state{value: []int{1}, pathHash: 3})
	if other == first || again != first {
		t.Errorf("the numbers are %d, %d and %d", first, other, again)
	}
}

// Porcupine compares only states that the same operations led to, so Equal may ignore what these determine.
func TestEqualAloneMergesNoStatesOfDifferentOperations(t *testing.T) {
	type node struct {
		writes int
		next   *node
	}
	cyclic := func(writes int) *node {
		n := &node{writes: writes}
		n.next = n
		return n
	}
	table := &stateTable{model: &Model{Equal: func(_, _ any) bool { return true }}, lastInBucket: map[uint64]int32{}}
	for i, value := range []any{&node{writes: 1}, &node{writes: 2}, cyclic(3), cyclic(4)} {
		if n := table.Number(state{value: value, pathHash: uint64(i + 1)}); n != int32(i) {
			t.Errorf("state %d has the number %d", i, n)
		}
	}
}

func TestOnlyEqualContentMergesStatesOfDifferentOperations(t *testing.T) {
	one, anotherOne := new(1), new(1)
	model := &Model{
		Equal: func(a, b any) bool { return a != any(anotherOne) && b != any(anotherOne) },
		Hash:  func(any) uint64 { return 0 },
	}
	table := &stateTable{model: model, lastInBucket: map[uint64]int32{}}
	different := []any{0, int64(0), false, []int(nil), []int{}, make([]int, 0, 1), one, anotherOne}
	for i, value := range different {
		if n := table.Number(state{value: value, pathHash: uint64(i + 1)}); n != int32(i) {
			t.Errorf("state %d has the number %d", i, n)
		}
	}
	if n := table.Number(state{value: false, pathHash: 100}); n != 2 {
		t.Errorf("a known state has the number %d", n)
	}
}
