package coverage_test

// This file tests that the work after a pass stops with the check's context and budget.

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pinyon"
	"pinyon/engine/budget"
	"pinyon/engine/history"
)

// putsAndGets returns a history of a register, without overlaps. The input of a get is negative, and no two are equal.
func putsAndGets(length int) *history.Of[int, int] {
	h := &history.Of[int, int]{}
	for i := range length {
		op := history.Op[int, int]{F: "put", In: i + 1, Invoke: int64(10 * i), Return: int64(10*i + 5), Outcome: history.OK}
		if i%2 == 1 {
			op.F = "get"
			op.In = -i
			op.Out = i
		}
		h.Ops = append(h.Ops, op)
	}
	return h
}

// register returns a model for putsAndGets, which calls onStep in each step. mistake is "", or the code of the warning
// that the model deserves.
func register(mistake string, onStep func()) pinyon.Model[map[string]int, int, int] {
	return pinyon.StepOnDemand(func(keys pinyon.Keys[int], in int, out *int) bool {
		onStep()
		value := keys.Get("value")
		if in > 0 && mistake != "nothing-changed" {
			keys.Set("value", in)
		}
		if mistake == "nothing-changed" {
			return in > 0 || *out == -in
		}
		return in > 0 || *out == value || mistake == "model-accepts-anything"
	})
}

// The check is interrupted in each of the model's steps in turn.
func TestAnInterruptedProbeStopsAndMakesNoPassComplete(t *testing.T) {
	h := putsAndGets(8)
	for mistake, want := range map[string]pinyon.Kind{
		"": pinyon.Consistent, "model-accepts-anything": pinyon.Vacuous, "nothing-changed": pinyon.Vacuous,
	} {
		cutProbes := 0
		for last := 1; ; last++ {
			ctx, interrupt := context.WithCancel(t.Context())
			steps := 0
			model := register(mistake, func() {
				steps++
				if steps == last {
					interrupt()
				}
			})
			r, err := pinyon.Check(ctx, h, model, pinyon.Options{Require: []string{"complete"}})
			interrupt()
			if err != nil {
				t.Fatal(err)
			}
			if steps > last || r.Kind != want && r.Kind != pinyon.Unknown {
				t.Fatalf("%q, interrupted in step %d, took %d steps: %v", mistake, last, steps, r)
			}
			if strings.Contains(r.String(), "unknown: no violation was found, but the model was not probed, because the "+
				"check was interrupted") {
				cutProbes++
				if limit := r.Report.Verdict.Parts[0].Budget; limit != budget.Cancelled {
					t.Errorf("an interrupt is reported as the limit %q", limit)
				}
			}
			if steps < last {
				if r.Kind != want || strings.TrimSuffix(codesOf(r), " get") != mistake {
					t.Errorf("%q, not interrupted: %v", mistake, r)
				}
				break
			}
		}
		if cutProbes == 0 {
			t.Errorf("%q: no probe was interrupted", mistake)
		}
	}
}

// In a check, the search for a change comes next, and would hide a missing warning by giving the same one.
func TestTheProbeForUncheckedResultsSaysThatItWasCut(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	r, err := pinyon.Check(ctx, putsAndGets(8), register("", func() {}), pinyon.Options{})
	interrupt()
	if err != nil {
		t.Fatal(err)
	}
	r.Report.Context = ctx
	r.Report.DoubtModel()
	if got := codesOf(r); got != "model-not-probed cancelled" {
		t.Errorf("got the warnings %q", got)
	}
}

func TestTheBudgetEndsAProbe(t *testing.T) {
	complete := []string{"complete"}
	for _, c := range []struct {
		options pinyon.Options
		want    pinyon.Kind
		says    string
	}{
		{pinyon.Options{}, pinyon.Consistent, "the model was not probed, because the time budget ran out. So this pass"},
		{pinyon.Options{Require: complete}, pinyon.Unknown, "add --allow model-not-probed"},
		{pinyon.Options{Require: complete, Allow: []string{"model-not-probed"}}, pinyon.Consistent, "Raise --budget"},
		// A warning that more time would not remove decides the verdict as usual.
		{pinyon.Options{Require: complete, ClockError: new(time.Hour)}, pinyon.Vacuous, "--allow clock-error-too-long"},
	} {
		// The clock of synctest moves only when the model sleeps, so this counts steps.
		synctest.Test(t, func(t *testing.T) {
			const allowedSteps = 130 // the check takes up to 120, and the probe several hundred
			steps := 0
			model := register("model-accepts-anything", func() {
				steps++
				time.Sleep(time.Second)
			})
			c.options.Budget = allowedSteps * time.Second
			r, err := pinyon.Check(t.Context(), putsAndGets(40), model, c.options)
			if err != nil {
				t.Fatal(err)
			}
			// Like an explanation, a probe may take a little longer than the budget.
			if steps > allowedSteps*11/10 || r.Kind != c.want || !strings.Contains(r.String(), c.says) {
				t.Errorf("want %v and %q, but got after %d steps: %v", c.want, c.says, steps, r)
			}
			if limit := r.Report.Verdict.Parts[0].Budget; c.want == pinyon.Unknown && limit != budget.Time {
				t.Errorf("the time budget is reported as the limit %q", limit)
			}
		})
	}
}

func TestCountingOverlapsStopsWithTheContextOfTheReport(t *testing.T) {
	for _, isInterrupted := range []bool{false, true} {
		steps := 0
		ctx, release := context.WithCancel(t.Context())
		r, err := pinyon.Check(ctx, putsAndGets(8), register("", func() { steps++ }), pinyon.Options{})
		release() // the context of the check has no effect any more
		if err != nil {
			t.Fatal(err)
		}
		if isInterrupted {
			r.Report.Context = ctx
		}
		steps = 0
		rows := r.Report.CountTested()
		if len(rows) != 2 || (rows[0].Overlapping == nil) != isInterrupted || (steps == 0) != isInterrupted {
			t.Errorf("interrupted: %v, but %d steps gave %+v", isInterrupted, steps, rows)
		}
	}
}
