package strategy

// This file decides one key at the level max-staleness, for the strategy "lags" of package engine.

import (
	"context"
	"slices"

	"pinyon/consistency/internal/levels"
	"pinyon/consistency/internal/question"
	"pinyon/engine"
	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/solver/lag"
	"pinyon/engine/solver/paths"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/threshold"
)

// maxStalenessDecider returns the function with which the engine's strategy "lags" decides one key, or nil if the
// level is not max-staleness. Package lag takes every write to change what a read has read, which is false of keys on
// demand.
func (c *checker) maxStalenessDecider() func(budget.Budget, *order.Rules) plan.Outcome {
	if !c.level.IsMaxStaleness || c.subject.OnDemand {
		return nil
	}
	return func(b budget.Budget, r *order.Rules) plan.Outcome {
		if o := c.withinBoundByHints(b, r); o.Kind == spec.Consistent {
			return o
		}
		k := LagsByValues(b.Context(), c.subject, r)
		AddHints(k, r.Hard)
		part := k.Decide(b, *c.level.Bound)
		if part.Kind == spec.Violation && c.view.JoinsKeys() { // package lag has counted the writes of all keys together
			return plan.CannotTell("")
		}
		return plan.Outcome{Part: part}
	}
}

// withinBoundByHints passes one key of a register if the order that its hints suggest keeps the bound. That is quicker
// than measuring every read. It is also the only quick way if the hints are no clock, since package lag ignores those.
func (c *checker) withinBoundByHints(b budget.Budget, r *order.Rules) plan.Outcome {
	v := r.View
	placesAll := func(s order.Source) bool {
		clock := question.HintClock(s)
		if clock == nil {
			return s.Hint && paths.General(s)
		}
		return algo.All(v.Positions(), func(x int32) bool { return v.Info[x] || clock.In[x] != order.InNever })
	}
	if v.N <= threshold.FollowHints || !slices.ContainsFunc(r.Hard, placesAll) {
		return plan.CannotTell("")
	}
	m := spec.Deterministic(c.question.PlainMachines(b.Context(), v)())
	if spec.CapabilitiesOf(m).Tokens == nil {
		return plan.CannotTell("")
	}
	// ByHints does not know the bound. If its order breaks that, package lag may still find one that keeps it.
	o, err := engine.ByHints(engine.Task{Rules: r, Machine: m, Budget: b})
	if err != nil || o.Kind != spec.Consistent || c.level.CheckMissedWrites(r, o.Witness) != nil {
		return plan.CannotTell("")
	}
	o.Engine = "" // the verdict names the strategy lags, and its list of attempts shows this step
	return o
}

// LagsByValues measures the lag of each read of one key from values, real time and session order, without hints. A
// lag.Key holds those lags; its methods Session and Hint raise them by what a further order shows.
func LagsByValues(ctx context.Context, s *spec.Subject, r *order.Rules) *lag.Key {
	// The last argument says that the initial value is known.
	k := lag.New(r.View, s.Machine(ctx, r.View, false), !s.Learns)
	for _, s := range r.Hard {
		// Without the guarantees of reads, a violation holds all the more, and the order of a pass is tested anyway.
		if s.Name == order.SessionName && !s.Hint && levels.GuaranteeOf(s) == "" {
			k.Session(s.Relation.(*order.Clock))
		}
	}
	return k
}

// AddHints raises the lags in k by what the hints among the sources show.
func AddHints(k *lag.Key, sources []order.Source) {
	for _, s := range sources {
		if c := question.HintClock(s); c != nil {
			k.Hint(c)
		}
	}
}
