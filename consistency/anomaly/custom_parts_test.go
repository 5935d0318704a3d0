package anomaly_test

import (
	"strings"
	"testing"

	"pinyon/consistency"
	"pinyon/consistency/anomaly"
	"pinyon/engine/history"
	"pinyon/engine/spec"
)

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
	subject, err := spec.Erase(h, model)
	if err != nil {
		t.Fatal(err)
	}
	level, _ := consistency.LookupLevel("linearizable")
	verdict, err := consistency.CheckSubject(t.Context(), subject, level, consistency.Options{})
	if err != nil || verdict.Kind != spec.Violation {
		t.Fatal(verdict, err)
	}
	a := (&anomaly.Case{Subject: subject, Level: level}).Explain(t.Context(), &verdict.Parts[0])
	// Nothing later shows whether the write was lost or the read was stale, so the title names neither.
	if a.Name != anomaly.Impossible || len(a.Causes) != 2 || !strings.Contains(a.Causes[0].Text, `"raise x" (op 0) was`) ||
		!strings.Contains(a.Causes[1].Text, "stale") {
		t.Errorf("got %q: %v", a.Title, a.Causes)
	}
}
