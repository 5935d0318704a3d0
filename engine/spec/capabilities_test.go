package spec

import (
	"reflect"
	"strings"
	"testing"

	"pinyon/engine/history"
)

// having names the capabilities of m.
func having(m Machine) string {
	var names []string
	for field, value := range reflect.ValueOf(CapabilitiesOf(m)).Fields() {
		if field.IsExported() && !value.IsNil() {
			names = append(names, field.Name)
		}
	}
	if CanForget(m) {
		names = append(names, "Forget")
	}
	return strings.Join(names, " ")
}

// TestCapabilities: a Machine has those that its model supports, and a wrapper only its own.
func TestCapabilities(t *testing.T) {
	type model = Model[int, swap, int]
	h := &history.Of[swap, int]{Ops: []history.Op[swap, int]{{F: "f", Return: 1}}}
	for _, c := range []struct {
		change      func(*model)
		want, stale string
	}{
		{func(*model) {}, "Classer Explainer Tryer", "Recent Classer"},
		{func(m *model) { m.Unknown = new(0) }, "Classer Explainer Tryer Forget", "Recent Classer"},
		{func(m *model) { *m = heldCell() }, "Classer Explainer Replayer Tokens Avoider", "Recent Classer"},
		{func(m *model) { *m = heldCell(); m.Texts = &Texts[swap]{} }, "Classer Explainer Replayer Tokens Avoider Appends", "Recent Classer"},
		{func(m *model) { m.Container = &Container[swap, int]{} }, "Classer Explainer Replayer Containers", "Recent Classer"},
		{func(m *model) { m.Count = &Count[swap, int]{} }, "Classer Explainer Replayer Effects", "Recent Classer"},
		{func(m *model) { *m = heldCell(); m.Steps = func(int, swap, *int) []int { return nil } }, "Nondeterministic Classer Explainer", "Nondeterministic Recent Classer"},
	} {
		typed := cell()
		c.change(&typed)
		s, err := Erase(h, typed)
		if err != nil {
			t.Fatal(err)
		}
		m := s.Machine(t.Context(), s.View, false)
		stale, err := KStale(2).Over(m, s.View)
		if err != nil {
			t.Fatal(err)
		}
		if got := having(m); got != c.want {
			t.Errorf("the machine has %q, want %q", got, c.want)
		}
		if got := having(stale); got != c.stale {
			t.Errorf("%q under staleness has %q, want %q", c.want, got, c.stale)
		}
		if got := having(struct{ Machine }{m}); got != "" {
			t.Errorf("a wrapper of %q inherits %q", c.want, got)
		}
	}
}

// TestStepsAllocateNothing: erasing the types boxes neither states nor operations.
func TestStepsAllocateNothing(t *testing.T) {
	type wide struct{ a, b, c int }
	h := &history.Of[wide, wide]{Ops: []history.Op[wide, wide]{{In: wide{a: 1000}, Return: 1}, {Process: 1, Return: 1}}}
	s, err := Erase(h, Model[wide, wide, wide]{
		Init:  func() wide { return wide{b: 1000, c: 1000} },
		Apply: func(s, in wide) (next, out wide, ok bool) { s.a += in.a; return s, out, true },
	})
	if err != nil {
		t.Fatal(err)
	}
	m, order := Trying(s.Machine(t.Context(), s.View, false)), []int32{0, 1, 0}
	start := m.Init(0)
	if n := testing.AllocsPerRun(10, func() {
		if next, _ := m.Try(start, 1); next != start || m.Perform(start, order, func() bool { return false }) != len(order) {
			t.Error("a step went wrong")
		}
	}); n > 0 {
		t.Errorf("%v allocations", n)
	}
}
