package strategy

import (
	"pinyon/engine/plan"
	"pinyon/engine/spec"
)

// byEveryLevel decides a level that is several levels at once: each must allow
// the history, with an order of its own. The first that forbids it decides; an
// undecided one leaves the verdict open unless a later one forbids.
func (c *checker) byEveryLevel() (plan.Outcome, error) {
	whole := spec.Part{Kind: spec.Vacuous}
	for _, q := range c.question.Each {
		l := q.Level
		k := c.asking(q)
		k.keepsToLevel = c.keepsToLevel
		k.budget = c.budget.Renew()
		one, err := k.runWithConditions()
		if err != nil {
			return plan.Outcome{}, err
		}
		c.gaveUp = c.gaveUp || k.gaveUp
		c.strongerFailure = k.strongerFailure
		p := one.Part
		p.States, p.Plan = p.States+whole.States, append(whole.Plan, one.Plan...)
		switch {
		case p.Kind == spec.Violation:
			p.Level = l.Name
			return plan.Outcome{Part: p}, nil
		case len(p.Witness) > 0 && whole.Kind != spec.Unknown: // consistent, or vacuous with an order
			p.Orders = append(whole.Orders, spec.LevelOrder{Level: l.Name, Order: p.Witness})
			p.Witness = nil
			whole = p
		case whole.Kind == spec.Unknown:
			whole.States, whole.Plan = p.States, p.Plan
		default: // unknown, or vacuous as all of them will be
			p.Orders, p.Level = nil, l.Name
			whole = p
		}
	}
	return plan.Outcome{Part: whole}, nil
}
