package porcupine

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
)

// during returns an operation that overlaps exactly the others of its round.
func during(round int64, input, output any) Operation {
	return Operation{Input: input, Output: output, Call: 2 * round, Return: 2*round + 1}
}

func TestCapacityIsPartOfAState(t *testing.T) {
	queue := Model{
		Init: func() any { return make([]int, 0, 2) },
		Step: func(state, input, accepted any) (bool, any) {
			s := state.([]int)
			if len(s) == cap(s) {
				return accepted == false, s
			}
			return accepted == true, append(s, input.(int))
		},
	}
	for accepted := range 4 {
		var ops []Operation
		for i := range 3 {
			ops = append(ops, during(0, i, 2-i < accepted))
		}
		if got := CheckOperations(queue, ops); got != (accepted == 2) {
			t.Errorf("%d of 3 offers are accepted: linearizable is %v", accepted, got)
		}
	}
}

// total is a counter that Step modifies, even if it refuses the output.
var total = Model{
	Init: func() any { return new(0) },
	Step: func(state, input, output any) (bool, any) {
		*state.(*int) += input.(int)
		return output == nil || *state.(*int) == output, state
	},
}

func TestDamagedStateGivesNoPass(t *testing.T) {
	// The refused first step leaves 1 behind, which makes the second legal, and then the first.
	if CheckOperations(total, []Operation{during(0, 1, 4), during(0, 2, 3)}) {
		t.Error("1 and 2 have added up to 4")
	}
	result, info := CheckOperationsVerbose(total, []Operation{during(0, 1, 3), during(0, 2, 2)}, 0)
	if result != Ok || !slices.Equal(info.PartialLinearizations()[0][0], []int{1, 0}) {
		t.Errorf("a linearizable history is %s", result)
	}
}

func TestWriteToAMapInALongSearch(t *testing.T) {
	type request struct{ key, value int }
	store := Model{
		Init:  func() any { return map[int]int{} },
		Equal: func(a, b any) bool { return maps.Equal(a.(map[int]int), b.(map[int]int)) },
		Step: func(state, input, output any) (bool, any) {
			s, r := state.(map[int]int), input.(request)
			if output != nil {
				return s[r.key] == output, s
			}
			s[r.key] = r.value
			return true, s
		},
	}
	var ops []Operation
	for round := range int64(longSearch) {
		ops = append(ops, during(round, request{0, 0}, nil))
	}
	ops = append(ops, during(longSearch, request{0, 1}, nil), during(longSearch, request{0, 2}, nil), during(longSearch+1, request{}, 1))
	if !CheckOperations(store, ops) {
		t.Error("a linearizable history was rejected")
	}
}

func TestTwoAppendsInOneStepGiveTwoStates(t *testing.T) {
	coins := NondeterministicModel{
		Init: func() []any { return []any{make([]int, 0, 4)} },
		Step: func(state, _, output any) []any {
			s := state.([]int)
			if output == nil {
				return []any{append(s, 0), append(s, 1)}
			}
			if slices.Equal(s, output.([]int)) {
				return []any{s}
			}
			return nil
		},
	}
	if !CheckOperations(coins.ToModel(), []Operation{during(0, "toss", nil), during(1, "toss", nil), during(2, "read", []int{0, 1})}) {
		t.Error("a linearizable history was rejected")
	}
}

func TestModificationsThatCopiesCannotMend(t *testing.T) {
	shared := total
	counter := new(0)
	shared.Init = func() any { return counter }

	type account struct{ sum, owner *int }
	owner := new(7)
	comparesPointers := Model{
		Init: func() any { return account{new(0), owner} },
		Step: func(state, input, output any) (bool, any) {
			isLegal, _ := total.Step(state.(account).sum, input, output)
			return isLegal && state.(account).owner == owner, state
		},
	}

	// The first operation stores its input, to which the others add.
	adoptsInput := Model{
		Init: total.Init,
		Step: func(state, input, output any) (bool, any) {
			if given, isPointer := input.(*int); isPointer {
				return true, given
			}
			return total.Step(state, input, output)
		},
	}
	for want, c := range map[string]struct {
		model Model
		first any
	}{
		"and Init returns the same memory each time":        {shared, 0},
		"and gives other results on a copy of it":           {comparesPointers, 0},
		"through a pointer that an input or output has too": {adoptsInput, new(0)},
	} {
		func() {
			defer func() {
				if got := fmt.Sprint(recover()); !strings.Contains(got, "Step modifies its state") || !strings.Contains(got, want) {
					t.Errorf("got the panic %q, want one with %q", got, want)
				}
			}()
			CheckOperations(c.model, []Operation{during(0, c.first, nil), during(1, 1, 3), during(1, 2, 2)})
		}()
	}
}

func TestMembersOfASetDoNotDamageEachOther(t *testing.T) {
	// An append may be lost. The members [1] and [1 2] share an array, so appending 3 to the first overwrites the 2.
	log := NondeterministicModel{
		Init:  func() []any { return []any{new(make([]int, 0, 4))} },
		Equal: func(a, b any) bool { return slices.Equal(*a.(*[]int), *b.(*[]int)) },
		Step: func(state, input, output any) []any {
			entries := *state.(*[]int)
			if output == nil {
				return []any{state, new(append(entries, input.(int)))}
			}
			if slices.Equal(entries, output.([]int)) {
				return []any{state}
			}
			return nil
		},
	}
	for _, read := range [][]int{{1, 2, 3}, {1, 3}, {2}, {3, 3}} {
		ops := []Operation{during(0, 1, nil), during(1, 2, nil), during(2, 3, nil), during(3, "read", read)}
		if got := CheckOperations(log.ToModel(), ops); got == slices.Equal(read, []int{3, 3}) {
			t.Errorf("a read of %v: linearizable is %v", read, got)
		}
	}
}

// alone puts each operation into a partition of its own.
func alone(history []Operation) [][]Operation { return slices.Collect(slices.Chunk(history, 1)) }

func TestPartitionsThatShareAModifiedStateGiveNoVerdict(t *testing.T) {
	var sum atomic.Int64
	shared := Model{
		Partition: alone,
		Init:      func() any { return &sum },
		Step:      func(state, _, output any) (bool, any) { return int(state.(*atomic.Int64).Add(1)) == output, state },
	}
	defer func() {
		if got := fmt.Sprint(recover()); !strings.Contains(got, "Init returns the same memory each time") {
			t.Errorf("got the panic %q", got)
		}
	}()
	CheckOperations(shared, []Operation{during(0, nil, 1), during(0, nil, 1)})
}

func TestInitialStateIsWatchedOnceForAllPartitions(t *testing.T) {
	var calls atomic.Int64
	m := total
	m.Partition = alone
	m.Init = func() any {
		calls.Add(1)
		return new(0)
	}
	const partitions = 50
	if !CheckOperations(m, slices.Repeat([]Operation{during(0, 1, 1)}, partitions)) || calls.Load() > partitions+1 {
		t.Errorf("the history fails, or %d calls of Init are too many", calls.Load())
	}
}
