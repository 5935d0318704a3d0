package spec_test

import (
	"context"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

func TestWhyRefused(t *testing.T) {
	h := &history.Of[int, int]{Ops: []history.Op[int, int]{
		{F: "add", In: 1, Out: 9, Return: 1}, {Process: 1, F: "add", In: 1, Out: 3, Return: 1},
	}}
	applied := spec.Model[int, int, int]{Init: func() int { return 2 }, Apply: func(s, in int) (int, int, bool) { return s + in, s + in, true }}
	own := applied
	own.Why = func(int, int, *int) string { return "too much" }
	silent := spec.Model[int, int, int]{Init: applied.Init, Step: func(s, in int, out *int) (int, bool) { return s + in, *out == s+in }}
	for want, model := range map[string]spec.Model[int, int, int]{"it should have returned 3": applied, "too much": own, "": silent} {
		s, err := spec.Erase(h, model)
		if err != nil {
			t.Fatal(err)
		}
		m := s.Machine(context.Background(), s.View, false)
		if got := spec.WhyRefused(m, m.Init(0), 0); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		if got := spec.WhyRefused(m, m.Init(0), 1); got != "" {
			t.Errorf("a legal step is refused: %q", got)
		}
		if got := s.CallText(0); got != "add 1" {
			t.Errorf("CallText is %q", got)
		}
	}
}
