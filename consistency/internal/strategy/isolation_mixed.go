package strategy

// This file has the strategy each-model: an isolation level for a history with several models, such as SQL
// transactions together with a lock. The operations of one model are a group (spec.Group).
//
// An isolation level that allows a history also allows each group alone. So a violation in one group is a
// violation, even if the others stay undecided. If all groups pass, their commit orders can simply follow each
// other, unless hard order ties them together. In that case they are decided once more as one history, in which
// the models without transactions keep the serial orders that were found for them.

import (
	"slices"

	"pinyon/consistency/internal/question"
	"pinyon/engine/budget"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
)

// hasGroups reports whether the strategy each-model applies: the check looks for a commit order, hard order has no
// contradiction, and there are several models.
func (c *checker) hasGroups() bool {
	return c.checksIsolation() && c.acyclic && c.subject.Groups != nil
}

// byGroups decides an isolation level for a history with several models.
func (c *checker) byGroups() (plan.Outcome, error) {
	groups := c.subject.Groups(c.view)
	parts, err := c.decideEachGroup(groups)
	if err != nil {
		return plan.Outcome{}, err
	}
	// Take the worst verdict, with the work of all groups, and for a pass their commit orders one after the other.
	part := parts[0]
	for _, p := range parts[1:] {
		states := part.States + p.States
		witness := append(part.Witness, p.Witness...)
		attempts := append(part.Plan, p.Plan...)
		if spec.Worse(part.Kind, p.Kind) != part.Kind {
			part = p
		}
		part.States = states
		part.Plan = attempts
		if part.Kind == spec.Consistent {
			part.Witness = witness
		}
	}
	o := plan.Outcome{Part: part, Commits: true}
	if part.Kind == spec.Consistent && len(groups) > 1 && len(c.rules.Hard) > 0 {
		o = c.decideJointly(part.Witness)
		o.Plan = part.Plan
	}
	o.Serial = part.Witness
	if slices.ContainsFunc(parts, func(p spec.Part) bool { return p.Engine == question.ExhaustiveDecider }) {
		o.Decider = question.ExhaustiveDecider
	}
	return o, nil
}

// decideEachGroup returns the verdict of each group alone, or just the first violation. Every group first gets a
// small share of states, so that a hard group does not use up the time in which an easy one would show a
// violation.
func (c *checker) decideEachGroup(groups []spec.Group) ([]spec.Part, error) {
	// A part that has run out of states is tried again, so all begin as such.
	parts := slices.Repeat([]spec.Part{{Kind: spec.Unknown, Budget: budget.States}}, len(groups))
	for _, b := range []budget.Budget{c.budget.Share(20_000 + 40*int64(c.view.N)), c.budget} {
		for i, g := range groups {
			if parts[i].Kind != spec.Unknown || parts[i].Budget != budget.States {
				continue
			}
			var err error
			if parts[i], err = c.decideGroup(g, b); err != nil || parts[i].Kind == spec.Violation {
				return parts[i : i+1], err
			}
		}
	}
	return parts, nil
}

// checkerFor returns a checker for the operations of g alone, which must all be of one model. Its positions are
// the indexes in g.Ops.
func (c *checker) checkerFor(g spec.Group) *checker {
	sub := &checker{budget: c.budget.Renew(), opts: c.opts, engine: c.engine, progress: c.progress, acyclic: c.acyclic}
	sub.ask(c.question.OfGroup(g))
	sub.opts.HasOnlyKey = false
	sub.opts.OnlyKey = ""
	return sub
}

// decideGroup decides one group with the budget b. The verdict has positions in the view of c.
func (c *checker) decideGroup(g spec.Group, b budget.Budget) (spec.Part, error) {
	groupChecker := c.checkerFor(g)
	groupChecker.budget = b.Renew()
	// With this, a model without transactions does not pass by a commit order that may not be serial.
	groupChecker.isOneOfSeveralModels = true
	o, err := groupChecker.run()
	if err != nil {
		return o.Part, err
	}
	// For a model without transactions, transactional-causal has a second definition, as causal-convergence, which
	// ForSubject selects. A violation of that counts. A pass does not, because it comes with no commit order.
	groupChecker.ask(groupChecker.question.Variant(c.level.ForSubject(groupChecker.subject), groupChecker.rules))
	if o.Kind == spec.Unknown && groupChecker.level.Views != nil && c.opts.Oracles == nil {
		if single, err := groupChecker.run(); err == nil && single.Kind == spec.Violation {
			o = single
		}
	}
	if o.Kind == spec.Consistent {
		c.warnings = append(c.warnings, groupChecker.warnings...)
	}
	// The verdict can name the key that is to blame.
	if o.Kind == spec.Violation && !groupChecker.question.SeveralKeys() {
		o.Culprit = groupChecker.view.KeyName[groupChecker.view.Key[0]]
	}
	o.Translate(func(x int32) int32 { return g.Ops[x] })
	return o.Part, nil
}

// decideJointly has package txn decide all groups as one history. serial has the commit orders of the groups, one
// after the other. leaveUndecided returns "cannot tell" with a reason, and lets the later strategies look for a
// serial order.
func (c *checker) decideJointly(serial []int32) plan.Outcome {
	// p is the input of package txn. err only says why that package cannot decide this history.
	p, err := c.question.IsolationProblem(c.budget, serial)
	if err != nil {
		return c.leaveUndecided(err.Error())
	}
	// A violation counts only if nothing was made stricter: neither the level, nor a group by fixing its serial
	// order. TransactionalFor says that all the models have transactions, so that no order was fixed.
	exact := p.Strength == c.level.Isolation.Strength && c.subject.TransactionalFor(c.view)
	// The second argument asks for an explanation of a violation.
	o := c.runIsolationChecker(p, exact && !c.opts.Mute)
	if o.Kind == spec.Violation && !exact {
		return c.leaveUndecided(
			"the operations of each model pass on their own, but no order was found for all of them together")
	}
	return o
}
