package porcupine

import (
	"math"
	"testing"
	"time"
)

// A write that timed out leads to the old state or the new. Many of those must not hide a stale read, and any of them may
// still take effect at the very end.
func TestWritesThatMayHaveHappened(t *testing.T) {
	type request struct {
		isWrite, isUnsure bool
		value             int
	}
	register := NondeterministicModel{
		Init: func() []any { return []any{0} },
		Step: func(state, input, _ any) (next []any) {
			r := input.(request)
			if r.isUnsure || !r.isWrite && state == r.value {
				next = append(next, state)
			}
			if r.isWrite {
				next = append(next, r.value)
			}
			return next
		},
	}
	const rounds = 50
	for lastRead, want := range map[int]CheckResult{rounds: Ok, -7: Ok, rounds - 2: Illegal} {
		var requests []request
		for i := 1; i <= rounds; i++ {
			requests = append(requests, request{true, true, -i}, request{true, false, i}, request{value: i})
		}
		var ops []Operation
		for i, r := range append(requests, request{value: lastRead}) {
			op := Operation{ClientId: i, Input: r, Call: int64(2 * i), Return: int64(2*i + 1)}
			if r.isUnsure {
				op.Return = math.MaxInt64
			}
			ops = append(ops, op)
		}
		if got := CheckOperationsTimeout(register.ToModel(), ops, time.Minute); got != want {
			t.Errorf("a last read of %d: got %s, want %s", lastRead, got, want)
		}
	}
}

// A result that Equal takes for the old state need not be that state.
func TestOnlyTheSameContentIsNoChange(t *testing.T) {
	type state struct{ value, attempts int }
	register := (&NondeterministicModel{
		Init:  func() []any { return []any{state{}} },
		Equal: func(a, b any) bool { return a.(state).value == b.(state).value },
		Step: func(s, input, _ any) []any {
			return []any{state{s.(state).value, s.(state).attempts + input.(int)}, state{7, 1}}
		},
	}).ToModel()
	for attempts, want := range []int{1, 2} {
		if _, next := register.StepContext(optionalStep{t.Context()}, register.Init(), attempts, nil); len(next.([]any)) != want {
			t.Errorf("with %d attempts, the next states are %v", attempts, next)
		}
	}
}

// Without an Equal of its own, a model tells two pointers apart whatever they point to.
func TestAnotherPointerIsAChange(t *testing.T) {
	first, second := new(1), new(1)
	register := (&NondeterministicModel{
		Init: func() []any { return []any{first} },
		Step: func(s, _, _ any) []any { return []any{s, second, nil} },
	}).ToModel()
	if _, next := register.StepContext(optionalStep{t.Context()}, register.Init(), nil, nil); len(next.([]any)) != 2 {
		t.Errorf("the next states are %v", next)
	}
}
