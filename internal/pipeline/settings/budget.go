package settings

// This file shares out the time limit (--budget) among the steps of a check. One budget covers all that follows
// the reading of the history: decoding, the check, the count of anomalies and the explanations. Before each step,
// its caller asks here how much is left. Options.Started is when the clock began.

import (
	"cmp"
	"time"

	"pinyon/consistency"
	"pinyon/engine/budget"
	"pinyon/models"
)

// TimeLeft is the Timeout for the next step. A negative value means no limit. It is never 0, which would mean the
// default.
func (o *Options) TimeLeft() time.Duration {
	whole := cmp.Or(o.Engine.Timeout, consistency.DefaultTimeout)
	if whole < 0 || o.Started.IsZero() {
		return whole
	}
	return max(whole-time.Since(o.Started), time.Nanosecond)
}

// IsOutOfTime reports whether the time limit has passed.
func (o *Options) IsOutOfTime() bool { return o.TimeLeft() == time.Nanosecond }

// TimeToCountAnomalies is TimeLeft, less a reserve for explaining the first anomaly: a quarter, and at most 2
// seconds.
func (o *Options) TimeToCountAnomalies() time.Duration {
	left := o.TimeLeft()
	return left - min(left/4, 2*time.Second)
}

// WithBudget returns the options for a model's decoding, or for an analysis, with what is left of the budget.
func (o *Options) WithBudget(how models.Options) models.Options {
	how.Context = o.Parse.Context
	how.Timeout = o.TimeLeft()
	how.MaxMemory = cmp.Or(o.Engine.MaxMemory, budget.DefaultLimit)
	return how
}
