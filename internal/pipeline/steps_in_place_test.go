package pipeline_test

import (
	"maps"
	"slices"
	"testing"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// A step may return a map that is not its own, and another may modify its state. That map must stay as it is, however
// few copies a check makes.
func TestStepsInPlaceLeaveOtherMapsAlone(t *testing.T) {
	empty := map[string]int{}
	model := spec.Model[map[string]int, string, int]{
		Init: func() map[string]int { return empty },
		Apply: func(s map[string]int, in string) (map[string]int, int, bool) {
			if in == "reset" {
				return empty, 0, true
			}
			s[in]++
			return s, s[in], true
		},
	}
	for last, want := range map[int]spec.Kind{1: spec.Consistent, 2: spec.Violation} {
		h := &history.Of[string, int]{}
		results := []int{1, 2, 0, 1, 0, last}
		for i, in := range []string{"a", "a", "reset", "a", "reset", "a"} {
			at := int64(10 * i)
			h.Ops = append(h.Ops, history.Op[string, int]{Process: i % 2, F: in, In: in, Out: results[i], Invoke: at, Return: at + 5})
		}
		r, err := pinyon.Check(t.Context(), h, model, pinyon.Options{})
		if err != nil || r.Kind != want || !maps.Equal(empty, map[string]int{}) {
			t.Errorf("a last result of %d: %v, %v, and the shared map is %v", last, r, err, empty)
		}
	}
}

// The room that an earlier step has left in a slice stays, as it does when the steps run without Pinyon. So this push
// sorts the array of s, and then finds 1 in it.
func TestStepsInPlaceKeepSpareCapacity(t *testing.T) {
	model := spec.Model[[]int, int, int]{
		Init: func() []int { return []int{5, 9} },
		Apply: func(s []int, in int) (next []int, greatest int, ok bool) {
			if next = s[:len(s)-1]; in > 0 {
				next = append(s, in)
				slices.Sort(next)
			}
			return next, s[len(s)-1], true
		},
	}
	for last, want := range map[int]spec.Kind{1: spec.Consistent, 5: spec.Violation} {
		h := &history.Of[int, int]{Ops: []history.Op[int, int]{
			{F: "pop", Out: 9, Invoke: 0, Return: 1}, {F: "push", In: 1, Out: last, Invoke: 2, Return: 3},
		}}
		if r, err := pinyon.Check(t.Context(), h, model, pinyon.Options{}); err != nil || r.Kind != want {
			t.Errorf("a last result of %d: %v, %v", last, r, err)
		}
	}
}
