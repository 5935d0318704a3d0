package anomaly_test

import (
	"context"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pinyon/consistency"
	"pinyon/consistency/anomaly"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
)

// explainSlowly explains a lost move with a model whose steps take some time, on a simulated clock.
func explainSlowly(t *testing.T, stepTime, budget time.Duration) (a *anomaly.Anomaly) {
	var delay time.Duration // none for the verdict
	model := spec.ApplyOnDemand(func(keys spec.Keys[int], m move) int {
		time.Sleep(delay)
		return depots(keys, m)
	})
	model.ReadOnly = func(m move, _ *int) bool { return m.To == "" }
	level, _ := consistency.LookupLevel("linearizable")
	c, violation := findViolation(t, depotHistory("lost", 0), model, level)
	delay = stepTime
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), budget)
		defer cancel()
		a = c.Explain(ctx, violation)
	})
	return a
}

func TestOnlyTheBudgetLetsTheClockChangeAnExplanation(t *testing.T) {
	effort.Slow(t)
	const ample = 1000 * time.Hour
	mentionsBudget := func(advice string) bool { return strings.Contains(advice, "The time budget ran out") }
	quick := explainSlowly(t, 0, ample)
	if quick.Name != anomaly.LostWrite || slices.ContainsFunc(quick.Advice, mentionsBudget) {
		t.Fatalf("got %q, with the advice %q", quick.Title, quick.Advice)
	}
	if slow := explainSlowly(t, time.Second, ample); !reflect.DeepEqual(slow, quick) {
		t.Errorf("a slow model gets %+v, and a quick one %+v", slow, quick)
	}
	// The first of these ends the replay of the order, and the second the tests of causes.
	for _, budget := range []time.Duration{100 * time.Second, 2000 * time.Second} {
		if cut := explainSlowly(t, time.Second, budget); !slices.ContainsFunc(cut.Advice, mentionsBudget) {
			t.Errorf("after %v, got %q, with the advice %q", budget, cut.Conclusion, cut.Advice)
		}
	}
}
