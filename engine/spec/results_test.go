package spec_test

import (
	"math/rand/v2"
	"reflect"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// remainders returns a machine whose state is a number. Operation i asks for the state modulo i%3 + 2, and has returned
// i/3. It is impossible in every seventh state. calls counts the calls of Apply.
func remainders[In any](t testing.TB, wrap func(int) In, unwrap func(In) int, calls *int) spec.Machine {
	h := &history.Of[In, int]{}
	for i := range remainderOps {
		h.Ops = append(h.Ops, history.Op[In, int]{Process: i, In: wrap(i%3 + 2), Out: i / 3, Return: 1})
	}
	s, err := spec.Erase(h, spec.Model[int, In, int]{
		Init: func() int { return 0 },
		Apply: func(state int, in In) (int, int, bool) {
			*calls++
			return state + unwrap(in), state % unwrap(in), state%7 != 0
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	return s.Machine(t.Context(), s.View, false)
}

const remainderOps = 51

func same(n int) int { return n }

func TestOneResultServesEqualInputs(t *testing.T) {
	calls := 0
	for name, m := range map[string]spec.Machine{
		"comparable": remainders(t, same, same, &calls),
		"slice":      remainders(t, func(n int) []int { return []int{n} }, func(in []int) int { return in[0] }, &calls),
	} {
		// The fresh machine gives the same numbers to other states.
		for seed := range uint64(2) {
			calls = 0
			const rounds = 1000
			random := rand.New(rand.NewPCG(seed, 0))
			for range rounds {
				tryAllRemainders(t, m, random.IntN(500))
			}
			if steps := rounds * remainderOps; calls > steps/3 {
				t.Errorf("%s: %d calls of Apply for %d steps", name, calls, steps)
			}
			m = spec.ContentsOf(m).Fresh()
		}
	}
}

func tryAllRemainders(t *testing.T, m spec.Machine, state int) {
	t.Helper()
	for op := range remainderOps {
		divisor := op%3 + 2
		next, legal := spec.Trying(m).Try(spec.StateNumber(m, state), int32(op))
		want := state%7 != 0 && state%divisor == op/3
		if legal != want || legal && spec.StateValue(m, next) != state+divisor {
			t.Fatalf("operation %d in state %d: got the state number %d, %v", op, state, next, legal)
		}
	}
}

// reusedResult checks a model that returns its state in the same memory each time. Operation i has returned i.
func reusedResult[Out any](t *testing.T, wrap func([]int) Out) {
	const count = 5
	h := &history.Of[int, Out]{}
	for i := range count {
		h.Ops = append(h.Ops, history.Op[int, Out]{Process: i, Out: wrap([]int{i}), Return: 1})
	}
	buffer := []int{0}
	s, err := spec.Erase(h, spec.Model[int, int, Out]{
		Init:  func() int { return 0 },
		Equal: func(a, b Out) bool { return reflect.DeepEqual(a, b) },
		Apply: func(state, _ int) (int, Out, bool) {
			buffer[0] = state
			return state, wrap(buffer), true
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	m := spec.Trying(s.Machine(t.Context(), s.View, false))
	for i := range 5000 {
		state := i % count
		op := i / count % count
		if _, legal := m.Try(spec.StateNumber(m, state), int32(op)); legal != (op == state) {
			t.Fatalf("%T, step %d: operation %d in state %d: got %v", wrap, i, op, state, legal)
		}
	}
}

func TestApplyMayReuseItsResult(t *testing.T) {
	type hidden struct{ list []int }
	reusedResult(t, func(list []int) []int { return list })
	reusedResult(t, func(list []int) any { return struct{ Lists [][]int }{[][]int{list}} })
	reusedResult(t, func(list []int) hidden { return hidden{list} })
	reusedResult(t, func(list []int) *int { return &list[0] })
}

func TestInputsMayDifferOnlyInAddresses(t *testing.T) {
	divisors := map[*int]int{}
	wrap := func(divisor int) []*int {
		address := new(int)
		divisors[address] = divisor
		return []*int{address}
	}
	m := remainders(t, wrap, func(in []*int) int { return divisors[in[0]] }, new(int))
	for state := range 100 {
		tryAllRemainders(t, m, state)
	}
}
