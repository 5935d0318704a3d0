package require_test

import (
	"errors"
	"testing"

	"pinyon"
	"pinyon/engine/history"
)

func TestRequire(t *testing.T) {
	m := pinyon.Model[int, string, int]{
		Init:  func() int { return 0 },
		Apply: func(int, string) (int, int, bool) { return 0, 0, true },
		Text:  func(in string, _ *int) string { return in + "(k)" },
	}
	h := &history.Of[string, int]{Ops: []history.Op[string, int]{
		{In: "put", Invoke: 1, Return: 12},
		{In: "get", Invoke: 16, Return: 18},
		{In: "put", Invoke: 19, Return: 30},
		{In: "put", Invoke: 41, Return: 42, Outcome: history.Fail},
		{In: "get", Invoke: 60, Outcome: history.Info},
	}}
	h.Notes = []history.Note{{Name: "partition", From: 10, To: 20}, {Name: "pause", From: 15, To: 25}, {Name: "partition", From: 40, To: 50}}
	for want, list := range map[pinyon.Kind][]string{
		pinyon.Consistent: {"ok", "ok(put) > 1", " OK( Put, :get )>=60% ", "fail = 1", "ok during faults == 1", "ok < 2 during faults", "pending after faults"},
		pinyon.Vacuous:    {"ok(put) > 2", "ok > 60%", "ok(put) during faults", "ok during each fault", "ok after faults", "fail(putt) < 5"},
		pinyon.Unknown:    {"", "ok >", "ok()", "ok(put,)", "ok > 101%", "ok > -1", "put > 1"},
	} {
		for _, text := range list {
			r, err := pinyon.Check(t.Context(), h, m, pinyon.Options{Require: []string{text}, Allow: []string{"nothing-changed"}})
			if r.Kind != want || errors.Is(err, pinyon.ErrOptions) != (want == pinyon.Unknown) {
				t.Errorf("%q: got %v, want %v", text, r, want)
			}
		}
	}
	h.Ops[1].Out = 1
	if r, _ := pinyon.Check(t.Context(), h, m, pinyon.Options{Require: []string{"ok > 100"}}); r.Kind != pinyon.Violation {
		t.Errorf("a requirement hides a violation: %v", r)
	}
}
