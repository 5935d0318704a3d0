package pinyon_test

import (
	"strings"
	"testing"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/spec"
)

func TestConsistencyCheckPassesOnlyWhatItHasChecked(t *testing.T) {
	// No process has two operations, so nothing tests the order within sessions.
	h := &history.Of[call, int]{Ops: []history.Op[call, int]{
		{Process: 0, F: "write", In: call{true, 1}, Invoke: 0, Return: 10},
		{Process: 1, F: "read", In: call{}, Out: 1, Invoke: 20, Return: 30},
	}}
	level, _ := consistency.LookupLevel("sequential")
	for want, allow := range map[spec.Kind][]string{spec.Vacuous: nil, spec.Consistent: {"sessions-untested"}} {
		v, err := consistency.Check(t.Context(), h, register, level, consistency.Options{Allow: allow})
		if err != nil || v.Kind != want {
			t.Errorf("allowing %v gives %+v and %v, want %v", allow, v, err, want)
		}
	}
	_, err := consistency.Check(t.Context(), h, register, level, consistency.Options{Allow: []string{"sessions"}})
	if err == nil || !strings.Contains(err.Error(), "no warning has the code") {
		t.Errorf("an unknown code gives the error %v", err)
	}
}
