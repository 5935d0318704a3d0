package allowance

import (
	"context"
	"testing"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// spin makes a check that never reaches a verdict, and returns the work that it was allowed, up to a limit.
func spin(t *testing.T, a *Allowance, effort Effort) (work int64) {
	_, err := a.Run(t.Context(), subject, effort, func(ctx context.Context, _ int64) (*spec.Verdict, error) {
		b, end := budget.Start(ctx, 0, 0, 0)
		defer end()
		for ; !b.Stopped() && work < endless; work += 1000 {
			b.Charge(999) // Stopped charges the rest
		}
		return &spec.Verdict{Kind: spec.Unknown}, nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return work
}

const endless = 100 * leastWork

var subject = &spec.Subject{View: &history.View{N: 1000}}

func TestChecksShareOneAllowance(t *testing.T) {
	for verdictWork, want := range map[int64]int64{0: leastWork, 30_000_000: timesOfVerdict * 30_150_000} {
		a := After(subject, &spec.Verdict{Work: verdictWork})
		var total int64
		for i := range 100 {
			work := spin(t, &a, []Effort{Fair, Brief, Glance}[i%3])
			if i < 3 && work == 0 {
				t.Errorf("nothing was left for check %d", i)
			}
			total += work
		}
		if total > want || total < want*9/10 {
			t.Errorf("after a verdict of %d units, the checks did %d, want nearly %d", verdictWork, total, want)
		}
		if work := spin(t, &a, Decisive); work < endless {
			t.Errorf("a check that can change the exit status was stopped after %d units", work)
		}
	}
}
