package proof

// This file keeps a verification within its budget, and ends it on an interrupt. The verifier and the reference
// implementation know nothing of budgets, so that they stay simple. They run in a goroutine instead, for which the
// caller waits no longer than the budget allows.

import (
	"cmp"
	"context"
	"time"

	"pinyon/consistency"
	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline"
)

// pollInterval is the time between two looks at the budget.
const pollInterval = 5 * time.Millisecond

// runWithinBudget runs work under the limits of o on time and memory. It returns "" if work has finished within them.
// Otherwise it cancels the context of work, and returns the name of the limit, or budget.Cancelled if ctx has ended.
// work may then still be running, so the caller must not touch anything that work uses.
func runWithinBudget(ctx context.Context, o *pipeline.Options, work func(ctx context.Context)) (ranOut string) {
	var cancel context.CancelFunc
	if limit := o.TimeLeft(); limit > 0 {
		ctx, cancel = context.WithTimeout(ctx, limit)
	} else {
		ctx, cancel = context.WithCancel(ctx)
	}
	defer cancel()
	// The budget is not handed to work, because only one goroutine may use it.
	b, end := budget.Start(ctx, 0, 0, cmp.Or(o.Engine.MaxMemory, consistency.DefaultMemory()))
	defer end()
	done := make(chan struct{})
	go func() {
		defer close(done)
		work(ctx)
	}()
	ticker := time.NewTicker(pollInterval)
	defer ticker.Stop()
	for {
		isDone := false
		select {
		case <-done:
			isDone = true
		case <-ticker.C:
		}
		// The budget comes first, because work may have finished only by being cut short.
		if b.Stopped() {
			return b.Why(0)
		}
		if isDone {
			return ""
		}
	}
}

// stoppingWith returns s with machines that panic at their next step once ctx has ended, and that interrupt a step of a
// model program. That ends the work for which runWithinBudget no longer waits.
func stoppingWith(ctx context.Context, s *spec.Subject) *spec.Subject {
	stopping := *s
	stopping.Machine = func(_ context.Context, v *history.View, debug bool) spec.Machine {
		return spec.Interruptible(s.Machine(ctx, v, debug))
	}
	return &stopping
}
