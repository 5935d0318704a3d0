package spec_test

import (
	"context"
	"errors"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

func never() bool { return false }

// TestTryIsStep: a step that is not remembered ends where a step does, whatever
// the type of the states, and an order is performed as its steps are.
func TestTryIsStep(t *testing.T) {
	tryIsStep(t, func(n int) int { return n })
	tryIsStep(t, func(n int) history.Value { return history.Int(int64(n)) })
	tryIsStep(t, func(n int) [2]string { return [2]string{"state", string(rune('a' + n))} })
}

func tryIsStep[S comparable](t *testing.T, state func(n int) S) {
	t.Helper()
	h := &history.Of[int, int]{}
	for i := range 12 {
		h.Ops = append(h.Ops, history.Op[int, int]{Process: i, In: i % 4, Return: 1})
	}
	m := spec.Model[S, int, int]{Name: "steps", Init: func() S { return state(0) }, Step: func(s S, in int, _ *int) (S, bool) {
		if in == 3 {
			return s, s == state(2)
		}
		return state(in), s != state(1) || in != 2
	}}
	s, err := spec.Erase(h, m)
	if err != nil {
		t.Fatal(err)
	}
	plain := s.Machine(context.Background(), s.View, false)
	quick, ok := plain.(spec.Tryer)
	if !ok {
		t.Fatal("a model that says nothing but how it steps has no quick steps")
	}
	for _, m := range []spec.Tryer{quick, spec.Trying(s.Machine(context.Background(), s.View, true))} {
		initial := m.Init(0)
		for from := range int32(12) {
			at, ok := m.Step(initial, from)
			if !ok {
				continue
			}
			for op := range int32(12) {
				want, legal := m.Step(at, op)
				if got, ok := m.Try(at, op); ok != legal || ok && got != want {
					t.Errorf("operation %d leads from %d to %d, %v; want %d, %v", op, at, got, ok, want, legal)
				}
				done := 1
				if legal {
					done = 2
				}
				if got := m.Perform(initial, []int32{from, op}, never); got != done {
					t.Errorf("of %d and %d, %d are performed, want %d", from, op, got, done)
				}
			}
		}
	}
}

// TestTryNamesTheOperation: a step that fails is told with its operation.
func TestTryNamesTheOperation(t *testing.T) {
	h := &history.Of[int, int]{Ops: []history.Op[int, int]{{}, {Process: 1, In: 1}}}
	m := spec.Model[int, int, int]{Name: "fails", Init: func() int { return 0 }, Step: func(s, in int, _ *int) (int, bool) { return s / (1 - in), true }}
	s, err := spec.Erase(h, m)
	if err != nil {
		t.Fatal(err)
	}
	tried := spec.Trying(s.Machine(context.Background(), s.View, false))
	for _, step := range []func(){func() { tried.Try(tried.Init(0), 1) }, func() { tried.Perform(tried.Init(0), []int32{0, 1}, never) }} {
		func() {
			defer func() {
				var failed *spec.StepError
				if err, _ := recover().(error); !errors.As(err, &failed) || failed.Op != 1 {
					t.Errorf("%v, want a failure of operation 1", err)
				}
			}()
			step()
		}()
	}
}
