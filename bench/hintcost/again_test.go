package main

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"

	"pinyon/consistency"
	"pinyon/consistency/anomaly"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
)

// countingContext counts how often it is asked whether to stop, which every step and every loop of a check does.
type countingContext struct {
	context.Context
	questions atomic.Int64
}

func (c *countingContext) Err() error {
	c.questions.Add(1)
	return c.Context.Err()
}

// The search for the longest order gets stuck near line 6,000, where two timed-out additions are needed. The lost update
// is at line 27,001.
func TestNoCauseIsNamedAtAFalseDeadEnd(t *testing.T) {
	effort.Slow(t)
	subject, oracles := hintedSubject(t, 30_000, "^counter: timeouts, lost update$", "^applied-index$")
	if name := explain(t.Context(), t, subject, oracles, "read-your-writes").Name; name == anomaly.AppliedTwice {
		t.Errorf("a lost update is named %q", name)
	}
}

// explain explains the violation of s. Only the explanation runs under ctx.
func explain(ctx context.Context, t *testing.T, s *spec.Subject, oracles []order.Oracle, level string) *anomaly.Anomaly {
	t.Helper()
	c := anomaly.Case{Subject: s, Oracles: oracles}
	c.Level, _ = consistency.LookupLevel(level)
	v, err := consistency.CheckSubject(t.Context(), s, c.Level, consistency.Options{Oracles: oracles})
	if err != nil || v.Kind != spec.Violation {
		t.Fatalf("no violation was found: %v", err)
	}
	return c.Explain(ctx, &v.Parts[0])
}

// In these histories, a part with few reads is much harder to decide than the whole.
func TestHardPartsDoNotDelayAnExplanation(t *testing.T) {
	effort.Slow(t)
	const maxQuestions = 600_000
	for _, row := range []struct {
		history, oracle, level, cause string
	}{
		{"^bank, 4 keys: timeouts, stale read", "^postgres$", "prefix-linearizable", "stale"},
		{"^set, read whole: timeouts, lost update", "^redisraft$", "sequential", "lost"},
	} {
		subject, oracles := hintedSubject(t, 500, row.history, row.oracle)
		ctx := &countingContext{Context: t.Context()}
		a := explain(ctx, t, subject, oracles, row.level)
		hasCause := slices.ContainsFunc(a.Causes, func(c anomaly.Cause) bool { return c.Kind == row.cause })
		if questions := ctx.questions.Load(); !hasCause || questions > maxQuestions {
			t.Errorf("%v: got %q after %d questions", row, a.Conclusion, questions)
		}
	}
}
