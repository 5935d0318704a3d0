package harness

import (
	"context"
	"time"

	"pinyon"
	"pinyon/consistency"
	"pinyon/consistency/report"
	"pinyon/engine/spec"
	"pinyon/harness/internal/checks"
)

// Checker holds recorded histories to a level.
type Checker struct {
	Level   string        // "": what the history claims
	Oracles []string      // nil: what it claims; empty: none
	Budget  time.Duration // 0: consistency.DefaultTimeout
	Workers int
	Require []string // see pinyon.Options
	Allow   []string // see pinyon.Options
	_       struct{}
}

// Check decides whether the history in the file was possible. An error means
// that there is no verdict.
func (c Checker) Check(ctx context.Context, path string) (*spec.Verdict, *spec.Subject, error) {
	r, err := pinyon.CheckFile(ctx, path, c.options())
	return r.Report.Verdict, r.Report.Subject, err
}

func (c Checker) options() pinyon.Options {
	o := pinyon.Options{Level: c.Level, Oracles: c.Oracles, Require: c.Require, Budget: c.Budget, Workers: max(0, c.Workers)}
	o.Allow = c.Allow
	if c.Oracles != nil && len(c.Oracles) == 0 {
		o.Oracles = []string{"none"}
	}
	return o
}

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
