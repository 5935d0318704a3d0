package views_test

// This file tests when a missed post is known to break causal convergence, which spares the caller a check of that
// level.

import (
	"testing"

	"pinyon/engine/solver/views"
	"pinyon/engine/spec"
)

func TestMissedPostInACycleIsCertain(t *testing.T) {
	// The reader misses the post x=2, and only its last read shows that x=1 is the older value.
	const reader = "p: r y 1; r x 1; r x 2\n"
	for _, c := range []struct {
		name, history string
		certain       bool
	}{
		{name: "unique values", history: reader + "p: w x 1\np: w x 2; w y 1", certain: true},
		{name: "a pending write", history: reader + "p: w? x 1\np: w x 2; w y 1"},
		{name: "a repeated value", history: reader + "p: w x 1\np: w x 2; w y 1\np: w z 1; w z 1"},
	} {
		p := problem(drawn(t, c.history))
		pass, err := views.SessionLevel(p, views.Guarantees{MonotonicWrites: true})
		if err != nil || pass.Kind != spec.Consistent {
			t.Fatalf("%s: %v (%v), want a pass", c.name, pass.Kind, err)
		}
		if missed, found := views.FindMissedPost(p, pass.Saw); !found || missed.Certain != c.certain {
			t.Errorf("%s: found is %v and Certain is %v, want true and %v", c.name, found, missed.Certain, c.certain)
		}
	}
}
