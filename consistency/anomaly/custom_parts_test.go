package anomaly_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pinyon/consistency"
	"pinyon/consistency/anomaly"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// findViolation checks a history that must be a violation, and returns what is needed to explain it.
func findViolation[S, In, Out any](
	t *testing.T, h *history.Of[In, Out], model spec.Model[S, In, Out], level consistency.Level,
) (*anomaly.Case, *spec.Part) {
	t.Helper()
	subject, err := spec.Erase(h, model)
	if err != nil {
		t.Fatal(err)
	}
	verdict, err := consistency.CheckSubject(t.Context(), subject, level, consistency.Options{})
	if err != nil || verdict.Kind != spec.Violation {
		t.Fatal(verdict, err)
	}
	return &anomaly.Case{Subject: subject, Level: level}, &verdict.Parts[0]
}

// A custom object may have parts. A read of one part has not missed the writes to another.
func TestACauseNamesAWriteThatMatters(t *testing.T) {
	type pair struct{ x, y int }
	model := spec.Model[pair, string, int]{
		Name: "pair",
		Init: func() pair { return pair{} },
		Step: func(s pair, in string, out *int) (pair, bool) {
			switch in {
			case "raise x":
				s.x++
			case "raise y":
				s.y++
			default:
				return s, out == nil || *out == s.x
			}
			return s, true
		},
		ReadOnly: func(in string, _ *int) bool { return in == "get x" },
		Text:     func(in string, _ *int) string { return in },
	}
	h := &history.Of[string, int]{}
	for i, in := range []string{"raise x", "raise y", "get x"} {
		start := int64(10 * i)
		h.Ops = append(h.Ops, history.Op[string, int]{F: in, In: in, Invoke: start, Return: start + 5, Outcome: history.OK})
	}
	level, _ := consistency.LookupLevel("linearizable")
	c, violation := findViolation(t, h, model, level)
	a := c.Explain(t.Context(), violation)
	// Nothing later shows whether the write was lost or the read was stale, so the title names neither.
	if a.Name != anomaly.Impossible || len(a.Causes) != 2 || !strings.Contains(a.Causes[0].Text, `"raise x" (op 0) was`) ||
		!strings.Contains(a.Causes[1].Text, "stale") {
		t.Errorf("got %q: %v", a.Title, a.Causes)
	}
}

func TestACallThatGotAnErrorIsNotSaidToHaveTimedOut(t *testing.T) {
	model := spec.Model[int, string, int]{
		Name: "total",
		Init: func() int { return 0 },
		Step: func(total int, in string, out *int) (int, bool) {
			if in == "raise" {
				return total + 1, true
			}
			return total, out == nil || *out == total
		},
		ReadOnly: func(in string, _ *int) bool { return in == "get" },
		Text:     func(in string, _ *int) string { return in },
	}
	h := &history.Of[string, int]{Ops: []history.Op[string, int]{
		{F: "raise", In: "raise", Invoke: 0, Outcome: history.Info, Error: "status 500"},
		{Process: 1, F: "get", In: "get", Out: 2, Invoke: 10, Return: 15, Outcome: history.OK},
	}}
	level, _ := consistency.LookupLevel("linearizable")
	c, violation := findViolation(t, h, model, level)
	a := c.Explain(t.Context(), violation)
	if len(a.Causes) == 0 || !strings.Contains(a.Causes[0].Text, `he pending "raise" (op 0)`) {
		t.Errorf("got %q: %v", a.Title, a.Causes)
	}
}

// One of two pending writes was read, and then undone. The other may never have happened.
func TestAPendingWriteIsShownOnlyWithTheResultThatNeedsIt(t *testing.T) {
	type pair struct{ x, y int }
	model := spec.Model[pair, string, int]{
		Name: "pair",
		Init: func() pair { return pair{} },
		Step: func(s pair, in string, out *int) (pair, bool) {
			switch in {
			case "raise x":
				s.x++
			case "raise y":
				s.y++
			case "mark y":
				s.y += 100
			default:
				return s, out == nil || *out == s.x
			}
			return s, true
		},
		ReadOnly: func(in string, _ *int) bool { return in == "get x" },
		Text: func(in string, out *int) string {
			if in == "get x" && out != nil {
				return fmt.Sprint("get x = ", *out)
			}
			return in
		},
	}
	h := &history.Of[string, int]{}
	record := func(in string, out int, outcome history.Outcome) {
		start := int64(10 * len(h.Ops))
		h.Ops = append(h.Ops, history.Op[string, int]{
			Process: len(h.Ops), F: in, In: in, Out: out, Invoke: start, Return: start + 5, Outcome: outcome,
		})
	}
	for range 20 {
		record("raise y", 0, history.OK)
	}
	record("mark y", 0, history.Info)
	record("raise x", 0, history.Info)
	record("get x", 1, history.OK)
	record("get x", 0, history.OK)
	level, _ := consistency.LookupLevel("linearizable")
	c, violation := findViolation(t, h, model, level)
	// A strategy may place a pending write wherever it is legal.
	violation.Explain.Prefix = algo.Identity(len(h.Ops) - 1)
	a := c.Explain(t.Context(), violation)
	shown := algo.Map(a.Ops, func(op anomaly.Op) string { return op.Text })
	if slices.Contains(shown, "mark y") || !slices.Contains(shown, "raise x") || !slices.Contains(shown, "get x = 1") {
		t.Errorf("got %q with %q", a.Title, shown)
	}
}
