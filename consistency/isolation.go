package consistency

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/engine/txn"
)

// forSubject returns the level by which s is checked. Three levels have a name for
// transactions and one for single operations; the model decides which applies.
func (l Level) forSubject(s *spec.Subject) Level {
	switch iso := l.isolation; {
	case iso == nil || iso.Single == "", s.Groups != nil && iso.Strength < txn.Serializable:
		return l
	case !s.Transactional && l.Name == iso.Name:
		return l.as(iso.Single)
	case s.Transactional && l.Name == iso.Single && l.views != nil:
		return l.as(iso.Name)
	}
	return l
}

// as returns a built-in level under the name of l.
func (l Level) as(name string) Level {
	other, _ := LookupLevel(name)
	other.Name = l.Name
	return other
}

// isolates reports whether the check goes to byIsolation.
func (c *checker) isolates() bool {
	iso := c.level.isolation
	switch {
	case iso == nil || c.level.views != nil || c.level.Validity.Over != nil:
		return false
	case iso.Strength < txn.Serializable:
		return true
	case c.subject.Groups != nil:
		return c.auto() && IsIsolation(c.level.Name) && !c.split
	}
	return c.subject.Transactional && c.auto() && (IsIsolation(c.level.Name) || len(c.view.KeyName) == 1)
}

// byIsolation decides an isolation level.
func (c *checker) byIsolation(v *spec.Verdict) error {
	if !c.auto() {
		return fmt.Errorf("%w: level %s needs --engine auto", ErrOptions, c.level.Name)
	}
	if part, err := c.circle(task{keep: c.all()}); part != nil || err != nil || c.answered() == 0 {
		return c.inOneOrder(v)
	}
	if c.subject.Groups != nil {
		return c.byGroups(v)
	}
	p, err := c.problem(nil)
	if err != nil {
		return c.asSerializable(v, err.Error())
	}
	part := c.solve(p, !c.opts.Mute)
	if part.Kind == spec.Unknown && part.Budget == "" {
		return c.asSerializable(v, part.Reason)
	}
	c.conclude(v, part)
	return nil
}

// solve runs the isolation checker.
func (c *checker) solve(p txn.Problem, explain bool) spec.Part {
	start := time.Now()
	part := p.Decide(explain)
	if part.Kind == spec.Unknown && part.Reason == "" {
		part.Budget = c.budget.Why(part.States)
	}
	part.Engine, part.Elapsed = "transactions", time.Since(start)
	return part
}

// conclude makes part, which has positions in the view, the only one of v.
func (c *checker) conclude(v *spec.Verdict, part spec.Part) {
	if part.Key, part.Ops = c.opts.OnlyKey, c.view.N; c.split && !c.opts.NoSplit && len(c.view.KeyName) == 1 {
		v.Split, c.keys, part.Key = true, c.tasks(), c.view.KeyName[0]
	}
	part.Translate(func(x int32) int32 { return c.whole[x] })
	finishPart(&part)
	v.Parts = []spec.Part{part}
}

// problem prepares the isolation checker; for serial see spec.Subject.Transactions. The
// error says why it does not apply.
func (c *checker) problem(serial []int32) (p txn.Problem, err error) {
	p = txn.Problem{Strength: c.level.isolation.Strength, Rules: c.rules, Budget: c.budget}
	if p.Uses = c.subject.Transactions(c.budget.Context(), c.view, serial); p.Uses == nil {
		return p, fmt.Errorf("model %s does not show which version each read saw", c.subject.Model)
	}
	if slices.ContainsFunc(c.rules.Hard, isGeneral) {
		sparse, ok := *c.rules, false
		if g := order.NewGraph(c.view.N, c.rules.Hard, c.view.Info, c.view.Call, c.budget.Stopped); g != nil {
			sparse.Hard, ok = g.Sparse()
		}
		if p.Rules = &sparse; !ok {
			return p, errors.New("a pairwise oracle orders a pending transaction")
		}
	}
	return p, nil
}

// isGeneral reports whether a source is neither a clock nor explicit edges.
func isGeneral(s order.Source) bool {
	_, clock := s.Relation.(*order.Clock)
	_, edges := s.Relation.(*order.Edges)
	return !clock && !edges
}

// asSerializable looks for a serial order, which every isolation level allows. If there
// is none, a weaker level stays undecided for the reason why.
func (c *checker) asSerializable(v *spec.Verdict, why string) error {
	if err := c.inOneOrder(v); err != nil || c.needsSerialOrder() {
		return err
	}
	if slices.ContainsFunc(v.Parts, func(p spec.Part) bool { return p.Kind == spec.Violation }) {
		switch part, err := c.decidableKey(); {
		case err != nil:
			return err
		case part != nil:
			c.conclude(v, *part)
			return nil
		}
	}
	for i, p := range v.Parts {
		if p.Kind == spec.Violation {
			v.Parts[i] = spec.Part{Key: p.Key, Ops: p.Ops, Kind: spec.Unknown, Engine: p.Engine, States: p.States,
				Reason: "the history is not " + c.level.isolation.Serial().Name + ", and " + why}
		}
	}
	return nil
}

// decidableKey returns the violation of a key that needs a serial order and has none, or nil.
func (c *checker) decidableKey() (*spec.Part, error) {
	if !c.severalKeys() {
		return nil, nil
	}
	for _, t := range c.tasks() {
		if len(t.keep) == 0 || c.budget.Context().Err() != nil {
			continue
		}
		k := c.of(spec.Group{Ops: t.keep})
		if !k.needsSerialOrder() {
			continue
		}
		part, err := k.decide(c.budget, task{keep: k.all()})
		if err != nil || part.Kind == spec.Violation {
			part.Translate(func(x int32) int32 { return t.keep[x] })
			part.Culprit = t.key
			return &part, err
		}
	}
	return nil, nil
}

// needsSerialOrder reports whether the level equals serializability on this history.
// From Prefix on, a transaction that only reads can move to its snapshot, and one that
// only writes to its commit. At Snapshot, so can one that writes all that it reads.
// If nothing writes, all see the same at any level.
func (c *checker) needsSerialOrder() bool {
	strength := c.level.isolation.Strength
	if strength >= txn.ReadCommitted && c.view.Read != nil && !slices.ContainsFunc(c.all(), func(x int32) bool { return !c.view.Read[x] && !c.view.Idle[x] }) {
		return true
	}
	if strength == txn.Serializable || strength < txn.Prefix || c.opts.Oracles != nil {
		return strength == txn.Serializable
	}
	m := c.subject.Machine(c.budget.Context(), c.view, false)
	if t, ok := m.(spec.Tokens); ok {
		return strength == txn.Snapshot || c.view.Read != nil && !slices.ContainsFunc(c.all(), func(x int32) bool {
			return !c.view.Read[x] && !c.view.Idle[x] && (t.Want(x) >= 0 || t.Write(x) < 0)
		})
	}
	uses := spec.CellsOf(m)
	return uses != nil && !slices.ContainsFunc(uses.Steps, func(steps []spec.CellUse) bool {
		written := map[int32]bool{}
		for _, s := range steps {
			if s.Kind.Updates() {
				written[s.Cell] = true
			}
		}
		return len(written) > 0 && slices.ContainsFunc(steps, func(s spec.CellUse) bool {
			return !s.Kind.Updates() && (strength == txn.Prefix || !written[s.Cell])
		})
	})
}
