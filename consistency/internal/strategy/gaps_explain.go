package strategy

// This file finds out whether a violation rests on the gaps of a log, and then names the timed-out write that has no
// room there.

import (
	"slices"

	"pinyon/engine"
	"pinyon/engine/order"
	"pinyon/engine/solver/walk"
	"pinyon/engine/spec"
)

// explainLackOfRoom adds a Finding to the verdict p of t, if it is a violation that the walk has found, and if the same
// operations pass where pending writes need no free position.
func (c *checker) explainLackOfRoom(p *spec.Part, t task) {
	if p.Kind != spec.Violation || !hasGaps(c.rules) {
		return
	}
	p.MayRestOnGaps = p.Engine == engine.WalkEngine || p.Engine == ConditionsEngine
	if p.Engine != engine.WalkEngine || p.Explain == nil || c.opts.Mute {
		return
	}
	sub := c.question.Subhistory(t.keep)
	rules := sub.Rules()
	stuck := c.positionsIn(t, []int32{p.Explain.Op})[0]
	ops := rules.View.Positions()
	if p.Culprit != "" {
		ops = rules.View.Keys()[c.view.Key[p.Explain.Op]]
	}
	b := c.budget.Renew().Share(statesToPassOnce(len(ops)))
	var proof *spec.Proof
	// The verdict stands without this explanation, and the model need not expect an order that the log forbids.
	b.Run(func() {
		spec.Speculate(func() {
			lenient, err := c.walk(b, rules, ops, func(p *walk.Problem) { p.IgnoreGaps = true })
			p.MayRestOnGaps = err != nil || lenient.Kind != spec.Violation
			if err == nil && lenient.Kind == spec.Consistent {
				log := walk.LogOf(rules)
				proof = sub.LastOverflow(b.Context(), log, throughPositionOf(stuck, log, lenient.Witness))
			}
		})
	})
	if proof != nil {
		proof.Translate(func(x int32) int32 { return t.keep[x] })
		p.Proof = proof
	}
}

// throughPositionOf returns the start of an order, up to op and the operations that share its position. Those may come
// in any order, so the write that has no room may precede any of them.
func throughPositionOf(op int32, log *order.Log, ops []int32) []int32 {
	end := slices.Index(ops, op) + 1
	for i := end; end > 0 && i < len(ops); i++ {
		if log.Position[op] != order.InNever && log.Position[ops[i]] == log.Position[op] {
			end = i + 1
		}
	}
	return ops[:end]
}

// statesToPassOnce returns enough states for a walk over n operations that seldom goes back.
func statesToPassOnce(n int) int64 { return 1000 + int64(n)/5 }
