package consistency

import (
	"context"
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
	case iso == nil || iso.Single == "":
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
	}
	return c.subject.Transactional && c.auto() && (IsIsolation(c.level.Name) || len(c.view.KeyName) == 1)
}

// byIsolation decides an isolation level.
func (c *checker) byIsolation(v *spec.Verdict) error {
	iso, start := c.level.isolation, time.Now()
	if !c.auto() {
		return fmt.Errorf("%w: level %s needs --engine auto", ErrOptions, c.level.Name)
	}
	if iso.Binding == txn.RealTime && c.view.NoRealTime() {
		v.Notices = append(v.Notices, "the history has no times, so the level that was checked amounts to "+txn.Levels[slices.Index(txn.Levels, *iso)+1].Name)
	}
	if part, err := c.circle(task{keep: c.all()}); part != nil || err != nil || c.answered() == 0 {
		return c.inOneOrder(v)
	}
	part := spec.Part{Kind: spec.Unknown}
	if p, exact, err := c.problem(); err != nil {
		part.Reason = err.Error()
	} else if part = p.Decide(!c.opts.Mute); part.Kind == spec.Unknown && part.Reason == "" {
		part.Budget = c.spentBudget(part.States)
	} else if !exact.passes && part.Kind == spec.Consistent || !exact.fails && part.Kind == spec.Violation {
		part.Kind, part.Reason = spec.Unknown, "the order of additions to its counters cannot be inferred at this level"
	} else if part.Proof != nil && exact.rewritten {
		part.Proof.Transactions = false
	}
	if part.Kind == spec.Unknown && part.Budget == "" {
		return c.asSerializable(v, part.Reason)
	}
	if part.Key = c.opts.OnlyKey; c.split && !c.opts.NoSplit && len(c.view.KeyName) == 1 {
		v.Split, c.keys, part.Key = true, c.tasks(), c.view.KeyName[0]
	}
	part.Engine, part.Ops, part.Elapsed = "transactions", c.view.N, time.Since(start)
	part.Translate(func(x int32) int32 { return c.whole[x] })
	finishPart(&part)
	v.Parts = []spec.Part{part}
	return nil
}

// exactness says which verdicts on a txn.Problem carry over to the history.
type exactness struct{ passes, fails, rewritten bool }

// problem prepares the isolation checker. The error says why it does not apply.
func (c *checker) problem() (p txn.Problem, exact exactness, err error) {
	p = txn.Problem{Strength: c.level.isolation.Strength, Rules: c.rules, Spent: func(states, bytes int64) bool {
		c.live.States.Store(states)
		return c.opts.MaxStates > 0 && states > c.opts.MaxStates || bytes > c.opts.MaxMemory || c.ctx.Err() != nil
	}}
	if c.subject.Transactional {
		p.Uses = spec.CellsOf(c.subject.Machine(c.ctx, c.view, false))
	}
	if exact = (exactness{passes: true, fails: true}); p.Uses != nil && p.Uses.Numbers {
		p.Uses, exact.passes = txn.AsRegisters(p.Uses)
		p.Strength, exact.fails, exact.rewritten = max(p.Strength, txn.Snapshot), p.Strength >= txn.Snapshot, true
	}
	if p.Uses == nil {
		return p, exact, fmt.Errorf("model %s does not show which version each read saw", c.subject.Model)
	}
	if slices.ContainsFunc(c.rules.Hard, isGeneral) {
		sparse, ok := *c.rules, false
		if g := order.NewGraph(c.view.N, c.rules.Hard, c.view.Info, c.view.Call, c.cancelled.Load); g != nil {
			sparse.Hard, ok = g.Sparse()
		}
		if p.Rules = &sparse; !ok {
			return p, exact, errors.New("a pairwise oracle orders a pending transaction")
		}
	}
	return p, exact, nil
}

// isGeneral reports whether a source is neither a clock nor explicit edges.
func isGeneral(s order.Source) bool {
	_, clock := s.Relation.(*order.Clock)
	_, edges := s.Relation.(*order.Edges)
	return !clock && !edges
}

// spentBudget names the budget that stopped the isolation checker.
func (c *checker) spentBudget(states int64) string {
	switch err := c.ctx.Err(); {
	case errors.Is(err, context.DeadlineExceeded):
		return "time"
	case err != nil:
		return "cancelled"
	case c.opts.MaxStates > 0 && states > c.opts.MaxStates:
		return "states"
	}
	return "memory"
}

// asSerializable looks for a serial order, which every isolation level allows. If there
// is none, a weaker level stays undecided for the reason why.
func (c *checker) asSerializable(v *spec.Verdict, why string) error {
	if err := c.inOneOrder(v); err != nil || c.needsSerialOrder() {
		return err
	}
	for i, p := range v.Parts {
		if p.Kind == spec.Violation {
			v.Parts[i] = spec.Part{Key: p.Key, Ops: p.Ops, Kind: spec.Unknown, Engine: p.Engine, States: p.States,
				Reason: "the history is not " + c.level.isolation.Serial().Name + ", and " + why}
		}
	}
	return nil
}

// needsSerialOrder reports whether the level equals serializability on this history.
// From Prefix on, a transaction that only reads can move to its snapshot, and one that
// only writes to its commit. At Snapshot, so can one that writes all that it reads.
func (c *checker) needsSerialOrder() bool {
	strength := c.level.isolation.Strength
	if strength == txn.Serializable || strength < txn.Prefix || c.opts.Oracles != nil {
		return strength == txn.Serializable
	}
	m := c.subject.Machine(c.ctx, c.view, false)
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
