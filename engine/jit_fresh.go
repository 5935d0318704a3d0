package engine

// This file lets the strategy "lags" find an order for any model, if Task.PrefersFreshReads is set.

import (
	"time"

	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/solver/jit"
	"pinyon/engine/spec"
)

// byFreshOrder returns a pass whose reads miss few writes, or no verdict. Its witness is a guess. Like a fast path, it
// limits its own work, and uses no states of the budget.
func (j *job) byFreshOrder() plan.Outcome {
	v := j.Rules.View
	if !j.Eager || v.Read == nil || !j.suitsJIT() {
		return plan.CannotTell("")
	}
	expiry := j.expiry()
	if !v.Untimed && j.LevelOrder != nil { // as in short-limits, a pass under a shorter limit is a true pass
		limit := firstLimit(v)
		if v.PendingExpires > 0 {
			limit = min(limit, time.Duration(v.PendingExpires))
		}
		var err error
		if expiry, err = order.Expiry(v, limit, j.LevelOrder); err != nil {
			return plan.CannotTell("")
		}
	}
	witness := jit.FreshOrder(j.jitProblem(expiry), func(steps int64, placed int, bytes int64) bool {
		j.Budget.Charge(workPerJITStep * steps)
		j.Budget.Advance(placed, v.N)
		j.Budget.Pause()
		return j.Budget.Crowded() || j.Budget.Spent(0, bytes)
	})
	if witness == nil {
		return plan.CannotTell("")
	}
	return plan.Outcome{Part: spec.Part{Kind: spec.Consistent, Witness: witness}}
}
