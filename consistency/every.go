package consistency

import (
	"fmt"

	"pinyon/engine/plan"
	"pinyon/engine/spec"
)

// byEveryLevel decides a level that is several levels at once: each must allow
// the history, with an order of its own. The first that forbids it decides; an
// undecided one leaves the verdict open unless a later one forbids.
func (c *checker) byEveryLevel() (plan.Outcome, error) {
	whole := spec.Part{Kind: spec.Vacuous}
	for _, l := range c.level.all {
		k, err := newChecker(c.subject, l.forSubject(c.subject), c.opts)
		if err != nil {
			return plan.Outcome{}, err
		}
		k.budget = c.budget.Renew()
		one, err := k.check()
		if err != nil {
			return plan.Outcome{}, err
		}
		c.ignoresGaps = c.ignoresGaps || k.ignoresGaps
		if len(one.Parts) != 1 {
			return plan.Outcome{}, fmt.Errorf("level %s: %s was decided in %d subhistories",
				c.level.Name, l.Name, len(one.Parts))
		}
		p := one.Parts[0]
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
	return plan.Outcome{Part: whole, Confirm: plan.Confirmed}, nil
}
