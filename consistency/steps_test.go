package consistency_test

import (
	"context"
	"strings"
	"testing"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// sixAtOnce is six overlapping operations, which returned 0 to 5.
func sixAtOnce() *history.Of[int, int] {
	h := &history.Of[int, int]{}
	for i := range 6 {
		h.Ops = append(h.Ops, history.Op[int, int]{Process: i, In: i, Out: i, Invoke: 1, Return: int64(10 + i)})
	}
	return h
}

// TestNoStepAfterTheEnd cancels a check during each of its steps in turn.
func TestNoStepAfterTheEnd(t *testing.T) {
	level, _ := consistency.LookupLevel("linearizable")
	for _, engine := range []string{"auto", "search", "brute"} {
		for variant := range 6 {
			want := []spec.Kind{spec.Consistent, spec.Violation}[variant%2]
			for last, steps := 1, 1; steps >= last-1; last++ {
				ctx, cancel := context.WithCancel(context.Background())
				steps = 0
				m := counting(variant/2, func(s int, out *int) bool {
					if steps++; steps == last {
						cancel()
					}
					return out == nil || *out == s && (want == spec.Consistent || s < 5)
				})
				v, err := consistency.Check(ctx, sixAtOnce(), m, level, consistency.Options{Engine: engine})
				cancel()
				if err != nil || steps > last || v.Kind != want && v.Kind != spec.Unknown {
					t.Fatalf("%s, variant %d, cancelled in step %d: %d steps, %+v, %v", engine, variant, last, steps, v, err)
				}
			}
		}
	}
}

// counting is a counter with one of the three forms of step.
func counting(form int, legal func(s int, out *int) bool) spec.Model[int, int, int] {
	m := spec.Model[int, int, int]{Init: func() int { return 0 }}
	switch form {
	case 0:
		m.Step = func(s, _ int, out *int) (int, bool) { return s + 1, legal(s, out) }
	case 1: // once cancelled it may return anything
		m.StepContext = func(ctx context.Context, s, _ int, out *int) (int, bool) {
			return s + 1, legal(s, out) == (ctx.Err() == nil)
		}
	default:
		m.Steps = func(s, _ int, out *int) []int {
			if legal(s, out) {
				return []int{s + 1}
			}
			return nil
		}
	}
	return m
}

func TestDebugLooksBehindPointers(t *testing.T) {
	type state struct {
		n    int
		m    map[int]int
		list []int
		self *state
	}
	level, _ := consistency.LookupLevel("linearizable")
	for name, step := range map[string]func(s *state, in int) *state{
		"field":  func(s *state, _ int) *state { s.n++; return s },
		"map":    func(s *state, in int) *state { next := *s; next.m[in]++; return &next },
		"append": func(s *state, in int) *state { next := *s; next.list = append(s.list, in); return &next },
		"none":   func(s *state, _ int) *state { next := *s; next.n++; return &next },
	} {
		m := spec.Model[*state, int, int]{
			Init: func() *state {
				s := &state{m: map[int]int{7: 1, 8: 2, 9: 3}, list: make([]int, 0, 9)}
				s.self = s
				return s
			},
			Step: func(s *state, in int, _ *int) (*state, bool) { return step(s, in), true },
		}
		_, err := consistency.Check(context.Background(), sixAtOnce(), m, level, consistency.Options{Debug: true})
		if (err == nil) != (name == "none") || err != nil && !strings.Contains(err.Error(), "changed the state") {
			t.Errorf("%s: %v", name, err)
		}
	}
}
