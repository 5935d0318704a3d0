package recorder_test

// These tests are about the line between a test that is too weak and one that only looks so.

import (
	"io"
	"math/rand/v2"
	"runtime"
	"testing"
	"time"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/internal/recorder"
)

func TestOccasionalErrorsDoNotHideAnEmptySlice(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // which is quicker, and this object has no races
	// The list is always empty. The model says so with nil, and the object with an empty slice.
	model := pinyon.Model[int, int, []int]{Apply: func(int, int) (int, []int, bool) { return 0, nil, true }}
	list := func(*lockedMap, int) ([]int, error) {
		runtime.Gosched()
		if rand.IntN(2) == 0 {
			return nil, pinyon.Failed(io.EOF)
		}
		return []int{}, nil
	}
	wantText(t, failureOf(t, func(t pinyon.TB) {
		pinyon.Stress(t, model, newLockedMap, list, digit, onOneProcessor(brief, "nothing-changed"))
	}), `^$`)
}

func TestAllowUncheckedTakesTheNameThatTheFailureGives(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // which is quicker, and this object has no races
	type call struct{ op string }
	model := pinyon.Model[int, call, int]{Apply: func(int, call) (int, int, bool) { return 0, 1, true }}
	input := func(r *rand.Rand) call { return []call{{"get"}, {"get all, sorted"}}[r.IntN(2)] }
	do := func(_ *lockedMap, in call) (int, error) {
		runtime.Gosched()
		if in.op != "get" {
			return 0, pinyon.Failed(io.EOF)
		}
		return 1, nil
	}
	o := varied()
	test := func(t pinyon.TB) { pinyon.Stress(t, model, newLockedMap, do, input, o) }
	wantText(t, failureOf(t, test), `AllowUnchecked to "get all, sorted"`)
	o = onOneProcessor(o, "get all, sorted", "nothing-changed")
	wantText(t, failureOf(t, test), `^$`)
}

func TestOneGoroutineFailsOnAnyMachine(t *testing.T) {
	read := recorder.SingleCall(recorder.Op{F: "read"}, func(any) (history.Value, error) { return history.Int(0), nil })
	onlyFirst := func(g *recorder.Generator) recorder.Step {
		if g.Goroutine > 1 {
			return recorder.Step{Run: func(any, *recorder.Caller) {}}
		}
		return read
	}
	face := recorder.ObjectSpec{
		Model: "counter",
		New:   func() (any, func() error) { return nil, nil },
		StepKinds: func(any) []recorder.StepKind {
			return []recorder.StepKind{{Name: "Load", Implemented: true, HasResult: true, Generate: onlyFirst}}
		},
	}
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // which would be another reason to fail
	wantText(t, failureOf(t, func(t pinyon.TB) {
		recorder.Stress(t, face, []recorder.StressOptions{{Duration: time.Millisecond}})
	}), `^vacuous: only one goroutine made calls`)
}

// Apply may modify its state in place, so the search for hidden results must not give it the one from Init.
func TestErrorsDoNotChangeTheInitialStateOfAModel(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // which is quicker, and this object has no races
	initial := []int{0}
	model := pinyon.Model[[]int, int, int]{
		Init: func() []int { return initial },
		Apply: func(sum []int, n int) ([]int, int, bool) {
			sum[0] += n
			return sum, sum[0], true
		},
	}
	add := func(m *lockedMap, n int) (int, error) {
		defer m.hold()()
		if rand.IntN(4) == 0 {
			return 0, pinyon.Failed(io.EOF)
		}
		m.values[0] += n
		return m.values[0], nil
	}
	wantText(t, failureOf(t, func(t pinyon.TB) { pinyon.Stress(t, model, newLockedMap, add, digit, onOneProcessor(brief)) }), `^$`)
	if initial[0] != 0 {
		t.Errorf("the initial state has become %v", initial)
	}
}
