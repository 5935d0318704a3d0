package strategy

// This file passes easy keys at once. Such a key takes far less time to order than to turn into a subhistory, with its
// own view, rules and machine. So the keys share those of the whole history: their orders are found on one machine,
// merged by time, and tested as one order. Any other key is left to the engine.

import (
	"math"
	"slices"

	"pinyon/engine"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/traits"
)

const (
	maxShortKey  = 64 // operations; the preparation of a longer key is a small part of its cost
	minShortKeys = 16 // fewer keys cost too little to matter
)

// passEasyKeys returns, by key, the tested order of each key that passes easily. The result may be nil. It uses one
// goroutine, and so leaves out most models whose steps are known to be slow.
func (c *checker) passEasyKeys() (orders [][]int32) {
	if c.engine.Has(plan.Auto) && !c.budget.TakesTurns() {
		c.budget.Run(func() { // the engine will say so if the budget runs out, or the model panics
			spec.Speculate(func() { orders = c.question.TestKeysAtOnce(c.budget, c.orderEasyKeys) })
		})
	}
	return orders
}

// keysToTry returns the keys that are worth a search in call order, and how many configurations it may visit for each
// operation. Without hints or a fast path, the engine would begin with that search too. Otherwise it is better at all
// but short keys.
func (c *checker) keysToTry(m spec.Machine) (keys []task, statesPerOp int64) {
	hasFastPath := spec.CapabilitiesOf(m).Replayer != nil
	isCustom := c.subject.Traits.Family == traits.Other
	if isCustom && !hasFastPath && len(c.opts.Oracles) == 0 && c.view.PendingExpires == 0 {
		return c.tasks(), 16
	}
	isPending := func(x int32) bool { return c.view.Info[x] }
	isLeftOut := func(t task) bool { return len(t.keep) > maxShortKey || slices.ContainsFunc(t.keep, isPending) }
	short := slices.DeleteFunc(c.tasks(), isLeftOut)
	if len(short) < minShortKeys || !isCustom && !hasFastPath {
		return nil, 0
	}
	return short, 1
}

// orderToFollow returns the interval order under which the keys are searched. That of hints takes the place of real time,
// which then only breaks ties. The test of the result has both.
func (c *checker) orderToFollow() (in, out []int64, ok bool) {
	hints := algo.Filter(c.rules.Hard, func(s order.Source) bool { return s.Hint })
	if len(hints) == 0 {
		return order.Intervals(c.rules)
	}
	clock, isClock := hints[0].Relation.(*order.Clock)
	if !isClock || len(hints) > 1 || slices.Contains(clock.In, order.InNever) {
		return nil, nil, false
	}
	return clock.In, clock.Out, true
}

// trailsOn returns a function that starts the trail of a key, or nil if the model does not suit a first try.
func (c *checker) trailsOn(m spec.Machine) func(key int32) spec.Trail {
	if trail := spec.NewGuessingTrail(m); trail != nil {
		return func(key int32) spec.Trail {
			trail.Start(key)
			return trail
		}
	}
	// A model program does better with the batches of the engine, unless the writes that timed out pile up there.
	isOneObject := len(c.view.KeyName) == 1 && !c.subject.OnDemand
	if c.subject.Traits.IsProgram() && isOneObject && spec.Opaque(m) && slices.Contains(c.view.Info, true) {
		return func(key int32) spec.Trail { return spec.NumberedTrail(m, key) }
	}
	return nil
}

// orderEasyKeys returns one order of the operations of the keys that pass easily. It stops if most are hard.
func (c *checker) orderEasyKeys() []int32 {
	defer spec.BlamePanicOn(0) // the caller discards the error, so any operation will do
	v := c.view
	m := spec.Interruptible(c.subject.Machine(c.budget.Context(), v, false))
	trailOf := c.trailsOn(m)
	if trailOf == nil {
		return nil
	}
	keys, statesPerOp := c.keysToTry(m)
	if keys == nil {
		return nil
	}
	calls := engine.Calls{Pending: v.Info, Read: v.Read, MaxAlike: 4}
	var ok bool
	if calls.In, calls.Out, ok = c.orderToFollow(); !ok {
		return nil
	}
	if len(c.opts.Oracles) == 0 && slices.Contains(v.Info, true) {
		calls.Lateness = usualLateness(calls)
	}
	isIdle := func(x int32) bool { return v.Idle != nil && v.Idle[x] }
	var search engine.CallOrder
	merged := make([]int32, 0, v.N)
	takesEffect := make([]int64, v.N) // by operation: the latest call up to it in the order of its key
	for i, hard := 0, 0; i < len(keys) && 2*hard < i+minShortKeys; i++ {
		c.budget.Check()
		calls.Ops = slices.DeleteFunc(append(calls.Ops[:0], keys[i].keep...), isIdle)
		if len(calls.Ops) == 0 {
			continue
		}
		order.SortBy(calls.Ops, v.Call)
		calls.Trail = trailOf(v.Key[calls.Ops[0]])
		search.Begin(calls)
		first := len(merged)
		if merged, ok = search.AppendEasyOrder(merged, c.budget, statesPerOp); !ok {
			hard++
		}
		latest := int64(order.InNever)
		for _, x := range merged[first:] {
			latest = max(latest, v.Call[x])
			takesEffect[x] = latest
		}
	}
	order.SortBy(merged, takesEffect) // it is stable
	return merged
}

// usualLateness returns how late a pending write is expected to take effect. An order with an unusually late one would
// only lead to a search for a better one (late_writes.go).
func usualLateness(calls engine.Calls) int64 {
	var slowest int64
	for x, isPending := range calls.Pending {
		if !isPending {
			slowest = max(slowest, calls.Out[x]-calls.In[x])
		}
	}
	return lateFactor / 2 * min(slowest, math.MaxInt64/(2*lateFactor))
}
