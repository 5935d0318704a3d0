package consistency

// An isolation level that allows a history allows the operations of each model alone.
// So one model can convict, whatever becomes of the others. If all pass, their commit
// orders can follow each other, unless hard order ties them together. They are then
// decided once more as one history, in which the models without transactions keep the
// serial orders that were found.

import (
	"cmp"
	"slices"

	"pinyon/engine/spec"
	"pinyon/engine/txn"
)

// byGroups decides an isolation level for a history with several models.
func (c *checker) byGroups(v *spec.Verdict) error {
	groups := c.subject.Groups(c.view)
	parts, err := c.eachGroup(groups)
	if err != nil {
		return err
	}
	part := parts[0]
	for _, p := range parts[1:] {
		states, witness := part.States+p.States, append(part.Witness, p.Witness...)
		if spec.Worse(part.Kind, p.Kind) != part.Kind {
			part = p
		}
		if part.States = states; part.Kind == spec.Consistent {
			part.Witness = witness
		}
	}
	if part.Kind == spec.Consistent && len(groups) > 1 && len(c.rules.Hard) > 0 {
		part = c.jointly(part.Witness)
		if part.Kind == spec.Unknown && part.Budget == "" {
			return c.asSerializable(v, part.Reason)
		}
	}
	c.conclude(v, part)
	return nil
}

// eachGroup decides the groups alone, up to the first violation. All get a little work
// first, so that a hard one does not use up the time of an easy one.
func (c *checker) eachGroup(groups []spec.Group) ([]spec.Part, error) {
	parts := slices.Repeat([]spec.Part{{Kind: spec.Unknown, Budget: "states"}}, len(groups))
	little := 20_000 + 40*int64(c.view.N)
	for _, states := range []int64{min(little, cmp.Or(c.opts.MaxStates, little)), c.opts.MaxStates} {
		for i, g := range groups {
			if parts[i].Kind != spec.Unknown || parts[i].Budget != "states" {
				continue
			}
			var err error
			if parts[i], err = c.oneGroup(g, states); err != nil || parts[i].Kind == spec.Violation {
				return parts[i : i+1], err
			}
		}
	}
	return parts, nil
}

// of returns a checker for the operations of one model, or a part of them.
func (c *checker) of(g spec.Group) *checker {
	s := *c.subject
	s.View, s.Groups, s.Transactional = c.view.Slice(g.Ops), nil, g.Transactional
	s.Where = func(x int32) string { return c.subject.Where(c.whole[g.Ops[x]]) }
	s.Model = s.ModelFor(s.View)
	k := &checker{budget: c.budget.Renew(), subject: &s, level: c.level, opts: c.opts,
		view: s.View, whole: s.View.Positions(), rules: c.rules.Slice(g.Ops, s.View)}
	k.opts.HasOnlyKey, k.opts.OnlyKey = false, ""
	return k
}

// oneGroup decides a group. The part has positions in the view of c.
func (c *checker) oneGroup(g spec.Group, states int64) (spec.Part, error) {
	k, v := c.of(g), &spec.Verdict{}
	k.budget.States = states
	if err := k.byIsolation(v); err != nil {
		return spec.Part{}, err
	}
	part := v.Parts[0]
	if k.level = k.level.forSubject(k.subject); part.Kind == spec.Unknown && k.level.views != nil && c.opts.Oracles == nil {
		// The same level for single operations can convict, but its pass has no commit order.
		if v = (&spec.Verdict{}); k.byViews(v) == nil && v.Parts[0].Kind == spec.Violation {
			part = v.Parts[0]
		}
	}
	if part.Kind == spec.Violation && !k.severalKeys() {
		part.Culprit = k.view.KeyName[k.view.Key[0]]
	}
	part.Translate(func(x int32) int32 { return g.Ops[x] })
	return part, nil
}

// jointly decides all groups as one history. serial has a commit order for each.
func (c *checker) jointly(serial []int32) spec.Part {
	p, err := c.problem(serial)
	if err != nil {
		return spec.Part{Kind: spec.Unknown, Reason: err.Error()}
	}
	p.Strength = max(p.Strength, txn.ReadCommitted) // below that, reads do not keep the serial orders
	exact := p.Strength == c.level.isolation.Strength && c.subject.TransactionalFor(c.view)
	part := c.solve(p, exact && !c.opts.Mute)
	if part.Kind == spec.Violation && !exact {
		return spec.Part{Kind: spec.Unknown, Reason: "each of its models passes alone, but no order was found for all together"}
	}
	return part
}
