package pipeline

// This file shares out the time limit (--budget) among the steps of a check. One budget covers all that follows
// the reading of the history: decoding, the check, the count of anomalies and the explanations. Before each step,
// its caller asks here how much is left. Options.started is when the clock began.

import (
	"cmp"
	"time"

	"pinyon/consistency"
	"pinyon/models"
)

// timeLeft is the Timeout for the next step. A negative value means no limit. It is never 0, which would mean the
// default.
func (o *Options) timeLeft() time.Duration {
	whole := cmp.Or(o.Engine.Timeout, consistency.DefaultTimeout)
	if whole < 0 || o.started.IsZero() {
		return whole
	}
	return max(whole-time.Since(o.started), time.Nanosecond)
}

func (o *Options) isOutOfTime() bool { return o.timeLeft() == time.Nanosecond }

// timeToCountAnomalies is timeLeft, less a reserve for explaining the first anomaly: a quarter, and at most 2
// seconds.
func (o *Options) timeToCountAnomalies() time.Duration {
	left := o.timeLeft()
	return left - min(left/4, 2*time.Second)
}

// withBudget returns the options for a model's decoding, or for an analysis, with what is left of the budget.
func (o *Options) withBudget(how models.Options) models.Options {
	how.Context = o.Parse.Context
	how.Timeout = o.timeLeft()
	how.MaxMemory = cmp.Or(o.Engine.MaxMemory, consistency.DefaultMemory())
	return how
}
