package harness

import (
	"context"
	"time"

	"pinyon/consistency"
	"pinyon/consistency/report"
	"pinyon/engine/spec"
	"pinyon/harness/internal/checks"
)

// strongest are the strongest levels of the ladder that the history keeps.
func strongest(ctx context.Context, subject *spec.Subject, budget time.Duration) ([]string, error) {
	ladder, err := consistency.Climb(ctx, subject, consistency.Options{Timeout: budget, Workers: 1})
	if err != nil {
		return nil, err
	}
	return ladder.Strongest, nil
}

// ExplainDivergence improves the result of a run whose nodes did not converge, although its history keeps the level at
// which it was checked. It replaces the result by that of the level eventual, whose violation reports can explain.
// The run's verdict is a violation either way. in.Run must be set, or nothing happens.
func ExplainDivergence(ctx context.Context, in *report.Input) { checks.ExplainDivergence(ctx, in) }
