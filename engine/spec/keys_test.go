package spec_test

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// oneByOne returns a history in which one client makes the calls 0, 1 and so on, with these results.
func oneByOne[Out any](results ...Out) *history.Of[int, Out] {
	h := &history.Of[int, Out]{}
	for i, result := range results {
		h.Ops = append(h.Ops, history.Op[int, Out]{In: i, Out: result, Invoke: int64(2 * i), Return: int64(2*i + 1)})
	}
	return h
}

// walk takes the steps of h in order. It returns the last state, or says why a step is illegal, or how the model fails.
func walk[S, Out any](t *testing.T, h *history.Of[int, Out], m spec.Model[S, int, Out]) (text string) {
	s, err := spec.Erase(h, m)
	if err != nil {
		return err.Error()
	}
	defer func() {
		if r := recover(); r != nil {
			text = r.(*spec.StepError).Error()
		}
	}()
	machine := spec.Deterministic(s.Machine(t.Context(), s.View, true))
	state := machine.Init(0)
	for op := range int32(s.View.N) {
		next, isLegal := machine.Step(state, op)
		if !isLegal {
			return fmt.Sprint(op, " is illegal: ", spec.WhyRefused(machine, state, op))
		}
		state = next
	}
	return spec.DescribeState(machine, state)
}

func expectPart(t *testing.T, got, want string) {
	t.Helper()
	if !strings.Contains(got, want) {
		t.Errorf("got %q, want it to contain %q", got, want)
	}
}

// counters adds 1 to the key "a" and returns it. It starts with a key that it never reads.
func counters() spec.Model[map[string]int, int, int] {
	m := spec.ApplyOnDemand(func(keys spec.Keys[int], _ int) int {
		keys.Set("a", keys.Get("a")+1)
		return keys.Get("a")
	})
	m.Init = func() map[string]int { return map[string]int{"z": 9} }
	return m
}

func TestKeysHonorTheFieldsOfTheModel(t *testing.T) {
	type model = spec.Model[map[string]int, int, int]
	for want, change := range map[string]func(m *model){
		"2 is illegal: it should have returned 3": func(*model) {},
		"2 is illegal: map[a:2] cannot give 4": func(m *model) {
			m.Why = func(s map[string]int, _ int, out *int) string { return fmt.Sprint(s, " cannot give ", *out) }
		},
		"0 is illegal: it should have returned 7": func(m *model) {
			m.InitFor = func(key string) map[string]int { return map[string]int{"a": len(key)} }
		},
		"2 keys": func(m *model) {
			m.Equal = func(a, b int) bool { return b-a <= 1 }
			m.Describe = func(s map[string]int) string { return fmt.Sprint(len(s), " keys") }
		},
		`it changed the key "a"`: func(m *model) { m.ReadOnly = func(in int, _ *int) bool { return in == 1 } },
		"sets the field States":  func(m *model) { m.States = func() spec.States[map[string]int] { return nil } },
		"sets the field Learns":  func(m *model) { m.Learns = true },
		"has been changed": func(m *model) {
			m.Apply = func(s map[string]int, _ int) (map[string]int, int, bool) { return s, 0, true }
		},
	} {
		m := counters()
		change(&m)
		h := oneByOne(1, 2, 4)
		for i := range h.Ops {
			h.Ops[i].Key = "wallet"
		}
		expectPart(t, walk(t, h, m), want)
		expectPart(t, walk(t, h, spec.Wrap(m, func(m model) model { return m })), want)
	}
}

func TestRecordedKeysDoNotSplitAService(t *testing.T) {
	for _, outcome := range []history.Outcome{history.OK, history.Fail} {
		h := oneByOne(1, 1)
		h.Ops[1].Key = "b"
		h.Ops[1].Outcome = outcome
		_, err := spec.Erase(h, counters())
		if _, isAboutHistory := errors.AsType[*history.Error](err); !isAboutHistory {
			t.Fatalf("got the error %v", err)
		}
		expectPart(t, err.Error(), `different keys, such as "" and "b"`)
	}
}

func TestAStepMayModifyItsSlices(t *testing.T) {
	initial := []int{0}
	m := spec.ApplyOnDemand(func(keys spec.Keys[[]int], in int) []int {
		list := keys.Get("a")
		list[0]++
		keys.Set("b", list)
		list[0]++
		for _, other := range keys.All() {
			other[0]++
		}
		return slices.Concat(keys.Get("a"), keys.Get("b"))
	})
	m.Init = func() map[string][]int { return map[string][]int{"a": initial} }
	expectPart(t, walk(t, oneByOne([]int{0, 1}, []int{0, 1}), m), "map[a:[0] b:[1]]")
	expectPart(t, walk(t, oneByOne([]int{0, 2}), m), "it should have returned [0 1]")
}

func TestAChangeBehindAPointerIsAnError(t *testing.T) {
	for _, usesListing := range []bool{false, true} {
		m := spec.StepOnDemand(func(keys spec.Keys[any], _ int, _ *int) bool {
			if usesListing {
				*maps.Collect(keys.All())["a"].(*int)++
			} else {
				*keys.Get("a").(*int)++
			}
			return true
		})
		m.Init = func() map[string]any { return map[string]any{"a": new(0)} }
		expectPart(t, walk(t, oneByOne(0), m), `modified the value of the key "a" through a pointer`)
	}
}

// A model can tell these values apart, so each must come back as it was stored.
func TestSimilarValuesStayDifferent(t *testing.T) {
	first := new(1)
	values := []any{nil, []int(nil), []int{}, first, new(1), 1, int64(1)}
	m := spec.ApplyOnDemand(func(keys spec.Keys[any], in int) string {
		keys.Set("a", values[in])
		value, exists := keys.Lookup("a")
		return fmt.Sprintf("%T %#[1]v %v", value, exists)
	})
	var results []string
	for _, value := range values {
		results = append(results, fmt.Sprintf("%T %#[1]v true", value))
	}
	expectPart(t, walk(t, oneByOne(results...), m), "map[a:1]")
}

func TestChoices(t *testing.T) {
	count := 3
	m := spec.StepOnDemand(func(keys spec.Keys[int], in int, out *int) bool {
		if in == 0 {
			keys.Set("a", keys.Choose(count))
			return true
		}
		return keys.Get("a") == *out
	})
	expectPart(t, walk(t, oneByOne(0, 2, 2), m), "map[a:2]")
	expectPart(t, walk(t, oneByOne(0, 2, 1), m), "2 is illegal")
	expectPart(t, walk(t, oneByOne(0, 3), m), "1 is illegal")
	expectPart(t, fmt.Sprint(m.Steps(map[string]int{"z": 9}, 0, nil)), "[map[a:0 z:9] map[a:1 z:9] map[a:2 z:9]]")
	count = 0
	expectPart(t, walk(t, oneByOne(0), m), "at least one choice")
	choosy := spec.ApplyOnDemand(func(keys spec.Keys[int], _ int) int { return keys.Choose(2) })
	expectPart(t, walk(t, oneByOne(0), choosy), "use StepOnDemand")
}

func TestWholeStatesMoveBetweenMachines(t *testing.T) {
	s, err := spec.Erase(oneByOne(1, 2), counters())
	if err != nil {
		t.Fatal(err)
	}
	first := s.Machine(t.Context(), s.View, false)
	state, _ := first.Step(first.Init(0), 0)
	second := s.Machine(t.Context(), s.View, false)
	state, isLegal := second.Step(spec.StateNumber(second, spec.StateValue(first, state)), 1)
	if got := fmt.Sprint(spec.StateValue(second, state)); !isLegal || got != "map[a:2 z:9]" {
		t.Errorf("got %s, legal: %v", got, isLegal)
	}
	if got := spec.DescribeState(second, spec.StateNumber(second, map[string]int{"b": 1})); got != "map[b:1]" {
		t.Errorf("got %s", got)
	}
}
