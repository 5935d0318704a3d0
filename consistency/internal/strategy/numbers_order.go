package strategy

// This file looks for an order that meets a numbering (order.Numbering), with the strategies that know only hard order.
//
// A write that changes nothing may report the number of an earlier write. So hard order lets a write that may be idle
// follow the reads of its number, and a strategy may put it there although it does change the state. That is legal if
// the reads do not show the change, as a peek does not show an enqueue. But whether a write is idle seldom depends on
// the order. So the writes that change the state in one legal order are presumed to do so in all, which makes the
// numbering hard order. That is a guess, and only a pass counts.

import (
	"slices"

	"pinyon/engine"
	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/witness"
)

// fitByNumbers reports whether accept has taken a legal order that obeys hard order. ops is such an order, but may break
// the conditions. Operations are positions in r.View.
func (c *checker) fitByNumbers(b budget.Budget, r *order.Rules, ops []int32, accept func([]int32) bool) bool {
	strict := c.withNumbersAsHardOrder(b, r, ops)
	if strict == nil {
		return false
	}
	numbered := c.orderUnder(b, strict)
	if numbered == nil {
		return false
	}
	if accept(numbered) {
		return true
	}
	if !hasGaps(strict) {
		return false
	}
	fitted, err := c.fitIntoLog(b, strict, numbered, accept)
	return err == nil && fitted.Kind == spec.Consistent
}

// withNumbersAsHardOrder returns r with the order that its numberings require if the same writes are idle as in the
// legal order ops. It returns nil if ops obeys that order already, or if the guess does not apply.
func (c *checker) withNumbersAsHardOrder(b budget.Budget, r *order.Rules, ops []int32) *order.Rules {
	if c.engine != plan.Auto || len(r.Numberings) == 0 || !c.oneOrder() {
		return nil
	}
	v := r.View
	changes := c.changingWrites(b, r, ops)
	var added []order.Source
	for _, n := range r.Numberings {
		if n.Restarts || n.MayBeIdle == nil || n.RecordedKey != nil {
			continue
		}
		clock := &order.Clock{In: slices.Clone(n.Place), Out: slices.Clone(n.Place)}
		if !n.AllKeys {
			clock.Within = v.Key
		}
		for op := range int32(v.N) {
			isIdle := n.MayBeIdle[op] && (!changes[op] || n.CountsAsIdle != nil && n.CountsAsIdle(op))
			if isIdle || v.Info[op] || n.Place[op] == order.InNever {
				clock.In[op] = order.InNever
				clock.Out[op] = order.OutNever
			}
		}
		added = append(added, order.Source{
			Relation: clock, Name: "numbering", Hint: true, PerKey: !n.AllKeys, CrossKey: n.AllKeys,
		})
	}
	if witness.Obeys(b, v, added, ops) == nil {
		return nil
	}
	strict := *r
	strict.Hard = slices.Concat(r.Hard, added)
	strict.Logs = withOccupiedPositions(r, changes)
	return &strict
}

// withOccupiedPositions returns the logs of r, in which the writes that changes marks cannot be idle. If keys share a
// log, the walk of one key then no longer takes the positions of such writes to other keys for free.
func withOccupiedPositions(r *order.Rules, changes []bool) []order.Log {
	// The log of a subhistory has no MayBeIdle, and cannot be made anew.
	if len(r.Logs) != 1 || !r.Logs[0].AllKeys() || r.Logs[0].MayBeIdle == nil {
		return r.Logs
	}
	old := &r.Logs[0]
	log := order.Log{
		Position: old.Position, OwnPositions: old.OwnPositions, NoBatches: old.NoBatches,
		Exempt: old.Exempt, MayShare: old.MayShare, Describe: old.Describe,
		MayBeIdle: algo.Map(r.View.Positions(), func(op int32) bool { return old.MayBeIdle[op] && !changes[op] }),
	}
	// Applying an oracle is what works out the free positions.
	oracle := order.Oracle{Name: "numbering", AllKeys: true, Order: func(_ *history.View, r *order.Rules) error {
		r.Logs = append(r.Logs, log)
		return nil
	}}
	fresh := order.NewRules(r.View)
	if oracle.Apply(fresh) != nil {
		return r.Logs
	}
	return fresh.Logs
}

// changingWrites marks the writes that change the state of their key in the legal order ops.
func (c *checker) changingWrites(b budget.Budget, r *order.Rules, ops []int32) []bool {
	v := r.View
	replay := c.question.PlainReplay(b.Context(), v)
	changes := make([]bool, v.N)
	for _, op := range ops {
		before, after, _ := replay.Step(op) // it is illegal if the level lets a read see another state
		changes[op] = !v.Read[op] && after != before
	}
	return changes
}

// orderUnder briefly looks for a legal order of a subhistory under stricter rules than its own. It returns positions in
// r.View, or nil.
func (c *checker) orderUnder(b budget.Budget, r *order.Rules) []int32 {
	b = b.Share(statesForAttempt(r.View.N))
	var o plan.Outcome
	var err error
	if r.View.N == c.view.N && c.question.SeveralKeys() {
		strict := c.brieflyAsking(c.question.Variant(c.level, r))
		strict.budget = b
		strict.opts.NoSplit = true
		strict.acyclic = false
		strict.passed = nil
		o, err = strict.run()
	} else {
		var job engine.Task
		if job, err = c.engineTask(b, r); err == nil {
			job.Mute = true
			o, err = engine.Run(job)
		}
	}
	// An error may be due to the stricter rules. If it is not, the search for the conditions meets it again.
	if err != nil || o.Kind != spec.Consistent {
		return nil
	}
	return o.Witness
}
