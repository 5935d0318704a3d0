package strategy

// This file looks for an order in which each pending write has a free position in the log. Of the strategies,
// only the walk along the log knows that rule. The order from another one mostly needs only a small repair, and
// otherwise the walk decides.

import (
	"slices"

	"pinyon/consistency/internal/question"
	"pinyon/engine"
	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/solver/walk"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// The limits of the general search for an order that fits the gaps. It is far worse at that than the walk, and only
// settles the short histories whose other conditions the walk does not know.
const (
	maxOpsToSearchGaps = 1000
	statesToSearchGaps = 50_000
)

// statesForLongGaps are added to the share of a walk. One pause of a store leaves a gap that many pending writes may
// fill in many orders, however short the history is. The general search would need far longer for it.
const statesForLongGaps = 50_000

// hasGaps reports whether a pending write of r needs a free position.
func hasGaps(r *order.Rules) bool {
	log := walk.LogOf(r)
	return log != nil && log.OwnPositions
}

// fitIntoLog decides a subhistory that has gaps, or returns unknown. witness is an order that obeys everything but the
// conditions. The result is a pass once accept has taken a legal order that obeys hard order. Operations are positions
// in r.View.
func (c *checker) fitIntoLog(
	b budget.Budget, r *order.Rules, witness []int32, accept func([]int32) bool,
) (spec.Part, error) {
	unknown := spec.Part{Kind: spec.Unknown}
	keys := slices.DeleteFunc(r.View.Keys(), func(ops []int32) bool { return len(ops) == 0 })
	sharesLog := len(keys) > 1 && walk.LogOf(r).AllKeys()
	tryAsItIs := func(candidate []int32) bool { return c.confirmPart(b, r, candidate) == nil && accept(candidate) }
	try := func(candidate []int32) bool {
		if candidate != nil && sharesLog {
			candidate = c.handOutPositions(b, r, candidate)
		}
		return candidate != nil && tryAsItIs(candidate)
	}
	if sharesLog && try(witness) {
		return spec.Part{}, nil
	}
	if !c.engine.Has(plan.Auto) {
		return unknown, nil
	}
	// Where reads count the writes of all keys, a key alone cannot tell what is legal.
	if len(keys) > 1 && !c.level.Spans {
		merged, err := c.walkEachKey(b, r, keys, witness)
		if err != nil || merged.Kind == spec.Violation || merged.Kind == spec.Consistent && try(merged.Witness) {
			return merged, err
		}
	}
	if len(keys) > 1 && !sharesLog {
		return unknown, nil
	}
	whole, err := c.walk(b, r, r.View.Positions(), func(p *walk.Problem) { p.Example = witness })
	// This order fits the gaps already. It needs new positions only if another condition adds pending writes to it.
	if whole.Kind != spec.Consistent || tryAsItIs(whole.Witness) || sharesLog && try(whole.Witness) {
		return whole, err
	}
	return unknown, err
}

// handOutPositions moves the pending writes of a legal order among the operations of other keys, so that each has a
// free position in the log that the keys share. The result is a guess, or nil.
func (c *checker) handOutPositions(b budget.Budget, r *order.Rules, witness []int32) []int32 {
	v := r.View
	// The other conditions may need more pending writes, and those need positions too.
	numberings := question.NumberingMonitors(r, c.subject, c.question.PlainMachines(b.Context(), v))
	witness = withPendingWrites(v, numberings, witness, b)
	if witness == nil {
		return nil
	}
	log := walk.LogOf(r)
	occupies := question.OccupationTest(c.subject, r, log, c.question.PlainMachines(b.Context(), v))
	return walk.Fit(r, log, witness, algo.Filter(witness, occupies))
}

// walkEachKey walks along the log for each key alone. The result is the first violation, or a pass with the merged
// orders, or unknown. keys are lists of positions in r.View, and so is example, a legal order of all keys.
func (c *checker) walkEachKey(b budget.Budget, r *order.Rules, keys [][]int32, example []int32) (spec.Part, error) {
	var bounds *walk.Bounds
	if log := walk.LogOf(r); log.AllKeys() {
		bounds = walk.BoundsOf(r, log)
	}
	examples := algo.Group(len(r.View.KeyName), example, func(op int32) int32 { return r.View.Key[op] })
	var parts []spec.Part
	isUndecided := false
	for _, ops := range keys {
		share := b
		if isUndecided { // there can be no pass now, but this key may show a violation quickly
			share = b.Share(statesToPassOnce(len(ops)))
		}
		part, err := c.walk(share, r, ops, func(p *walk.Problem) {
			for _, op := range examples.Of(r.View.Key[ops[0]]) {
				position, _ := slices.BinarySearch(ops, op)
				p.Example = append(p.Example, int32(position))
			}
			if bounds != nil {
				p.Bounds = bounds.Slice(ops)
			}
		})
		if err != nil || part.Kind == spec.Violation {
			part.Culprit = r.View.KeyName[r.View.Key[ops[0]]]
			return part, err
		}
		isUndecided = isUndecided || part.Kind == spec.Unknown
		parts = append(parts, part)
	}
	if isUndecided {
		return spec.Part{Kind: spec.Unknown}, nil
	}
	merged, err := mergeKeys(b, r, parts, c.readsCommute())
	if merged == nil {
		return spec.Part{Kind: spec.Unknown}, err
	}
	return spec.Part{Witness: merged}, nil
}

// walk walks along the log over some operations of r. adjust may change the problem first.
func (c *checker) walk(b budget.Budget, r *order.Rules, ops []int32, adjust func(*walk.Problem)) (spec.Part, error) {
	if len(ops) < r.View.N {
		r = r.Slice(ops, r.View.Slice(ops))
	}
	job, err := c.engineTask(c.untilGivingUp(b, statesForLongGaps+engine.WalkStates(len(ops))), r)
	if err != nil {
		return spec.Part{Kind: spec.Unknown}, err
	}
	result := engine.Walk(job, adjust)
	part := spec.Part{Kind: result.Kind, Engine: engine.WalkEngine, States: result.States}
	switch result.Kind {
	case spec.Consistent:
		part.Witness = result.Order
	case spec.Violation:
		part.Proof = result.Proof
		if result.EndsEarly {
			break
		}
		state := spec.DescribeFor(job.Machine, result.State, result.State, result.Stuck)
		part.Explain = &spec.Explanation{Prefix: result.Order, Op: result.Stuck, Before: -1, State: state}
	}
	part.Translate(func(x int32) int32 { return ops[x] })
	return part, nil
}

// withoutGaps returns r without its logs.
func withoutGaps(r *order.Rules) *order.Rules {
	lenient := *r
	lenient.Logs = nil
	return &lenient
}
