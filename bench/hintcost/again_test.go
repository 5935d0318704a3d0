package main

import (
	"context"
	"sync/atomic"
	"testing"

	"pinyon/consistency"
	"pinyon/consistency/anomaly"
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

// In these histories, a part with few reads is much harder to decide than the whole.
func TestHardPartsDoNotDelayAnExplanation(t *testing.T) {
	const maxQuestions = 600_000
	for _, row := range []struct {
		history, oracle, level string
		want                   anomaly.Name
	}{
		{"^bank, 4 keys: timeouts, stale read", "^postgres$", "prefix-linearizable", anomaly.StaleRead},
		{"^set, read whole: timeouts, lost update", "^redisraft$", "sequential", anomaly.LostElement},
	} {
		subject, oracles := hintedSubject(t, 500, row.history, row.oracle)
		c := anomaly.Case{Subject: subject, Oracles: oracles}
		c.Level, _ = consistency.LookupLevel(row.level)
		v, err := consistency.CheckSubject(t.Context(), c.Subject, c.Level, consistency.Options{Oracles: oracles})
		if err != nil {
			t.Fatal(err)
		}
		ctx := &countingContext{Context: t.Context()}
		name := c.Explain(ctx, &v.Parts[0]).Name
		if questions := ctx.questions.Load(); name != row.want || questions > maxQuestions {
			t.Errorf("%v: got %q after %d questions", row, name, questions)
		}
	}
}
