package strategy

// This file passes many short keys at once. A key of ten operations takes far less time to order than to turn into a
// subhistory, with its own view, rules and machine. So such keys share those of the whole history: their orders are
// found on one machine, merged by time, and tested as one order. Any other key is left to the engine.

import (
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

// cheapMachine is the machine of a deterministic model that has a fast path.
type cheapMachine interface {
	spec.Machine
	spec.Replayer
	StepOnce(state, op int32) (next int32, ok bool)
}

// passShortKeys returns, by key, the tested order of each short key that passes easily. The result may be nil. It uses
// one goroutine, and so leaves out custom models, whose steps may be slow.
func (c *checker) passShortKeys() (orders [][]int32) {
	if c.engine.Has(plan.Auto) && !c.budget.TakesTurns() && c.subject.Traits.Family != traits.Other {
		c.budget.Run(func() { // the engine will say so if the budget runs out, or the model panics
			spec.Speculate(func() { orders = c.question.TestKeysAtOnce(c.budget, c.orderShortKeys) })
		})
	}
	return orders
}

// orderShortKeys returns one order of all operations of the short keys that pass easily. It stops if most are hard.
func (c *checker) orderShortKeys() []int32 {
	isPending := func(x int32) bool { return c.view.Info[x] }
	isLeftOut := func(t task) bool { return len(t.keep) > maxShortKey || slices.ContainsFunc(t.keep, isPending) }
	short := slices.DeleteFunc(c.tasks(), isLeftOut)
	if len(short) < minShortKeys {
		return nil
	}
	in, out, areIntervals := order.Intervals(c.rules)
	m, isCheap := c.subject.Machine(c.budget.Context(), c.view, false).(cheapMachine)
	if !areIntervals || !isCheap {
		return nil
	}
	merged := make([]int32, 0, c.view.N)
	takesEffect := make([]int64, c.view.N) // by operation: the latest call up to it in the order of its key
	for i, hard := 0, 0; i < len(short) && 2*hard < i+minShortKeys; i++ {
		c.budget.Check()
		ops := append(merged[len(merged):], short[i].keep...) // in the room that is left
		order.SortBy(ops, in)
		if m.Replay(ops) < len(ops) {
			ops = c.searchBriefly(m, ops, in, out)
			hard += algo.OneIf(ops == nil)
		}
		latest := int64(order.InNever)
		for _, x := range ops {
			latest = max(latest, in[x])
			takesEffect[x] = latest
		}
		merged = append(merged, ops...)
	}
	order.SortBy(merged, takesEffect) // it is stable
	return merged
}

// searchBriefly returns a legal order of the operations of one key, or nil if that needs much backtracking.
func (c *checker) searchBriefly(m cheapMachine, ops []int32, in, out []int64) []int32 {
	const statesPerOp = 3
	result, _ := engine.FirstTry(engine.Calls{
		In:      algo.Map(ops, func(x int32) int64 { return in[x] }),
		Out:     algo.Map(ops, func(x int32) int64 { return out[x] }),
		Initial: m.Init(c.view.Key[ops[0]]),
		Step:    func(state, i int32) (int32, bool) { return m.StepOnce(state, ops[i]) },
	}, c.budget.Share(statesPerOp*int64(len(ops))))
	return algo.Map(result.Witness, func(i int32) int32 { return ops[i] })
}
