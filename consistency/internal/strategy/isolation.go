package strategy

// This file has the strategies for the isolation levels of transactions. The main one gives the history to the
// isolation checker, package txn, which looks for a commit order. That needs a model which shows which version
// each read saw.
//
// If the isolation checker cannot tell, the other strategies fall back on the engine, which can look for a serial
// order with any model: an order in which each transaction sees all earlier ones. A serial order satisfies every
// isolation level. If there is none, that is a violation only where the level demands one.
//
// The strengths, from weak to strong, are ReadUncommitted, ReadCommitted, MonotonicView, ReadAtomic, Causal,
// Parallel, Prefix, Snapshot, Repeatable and Serializable.

import (
	"slices"

	"pinyon/consistency/internal/levels"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
)

// checksIsolation reports whether the check looks for a commit order, with the strategies of this file. Levels
// below serializability always need that. Serializability can also be decided as a linearization by the engine,
// which the other values of --engine do.
func (c *checker) checksIsolation() bool {
	iso := c.level.Isolation
	auto := c.engine == plan.Auto
	switch {
	// Validity.Over is set if the level changes which sequences are legal, for example to allow stale reads.
	case iso == nil || c.serial || c.level.Views != nil || c.level.Validity.Over != nil:
		return false
	case !slices.Contains(c.view.Info, false): // nothing completed, which the engine reports as vacuous
		return false
	case iso.Strength < txn.Serializable:
		return true
	case c.subject.Groups != nil:
		return auto && levels.IsIsolation(c.level.Name) && !c.split
	}
	// Under the name linearizable or sequential, a history of several keys is left to the strategies that work by
	// key.
	return c.subject.Transactional && auto && (levels.IsIsolation(c.level.Name) || len(c.view.KeyName) == 1)
}

// hasOneModel reports whether the strategy "transactions" applies.
func (c *checker) hasOneModel() bool {
	return c.checksIsolation() && c.acyclic && c.subject.Groups == nil
}

// These say when the strategies "serializable", "serial-order" and "serial-key" apply.

func (c *checker) isolationUndecided() bool { return c.undecided != "" }
func (c *checker) onlySerialWillDo() bool   { return c.isolationUndecided() && c.needsSerialOrder() }
func (c *checker) mayHaveSerialKey() bool   { return c.unserial && c.question.SeveralKeys() }

// byTransactions gives the whole history to the isolation checker.
func (c *checker) byTransactions() (plan.Outcome, error) {
	p, err := c.question.IsolationProblem(c.budget, nil)
	if err != nil {
		return c.leaveUndecided(err.Error()), nil
	}
	o := c.runIsolationChecker(p, !c.opts.Mute)
	if o.Kind == spec.Consistent {
		return c.withStarts(p, c.withSharedSnapshots(o)), nil
	}
	if !slices.ContainsFunc(c.rules.Hard, order.IsExpiry) {
		return o, nil
	}
	// A violation that needs no deadlines says more, and is often easier to prove.
	p.Rules = new(*p.Rules)
	p.Rules.Hard = slices.DeleteFunc(slices.Clone(p.Rules.Hard), order.IsExpiry)
	c.budget.Run(func() {
		if plain := c.runIsolationChecker(p, !c.opts.Mute); plain.Kind == spec.Violation {
			o = plain
			o.NeedsNoExpiry = true
		}
	})
	return o, nil
}

// leaveUndecided returns "cannot tell", and records why, which enables the strategies that look for a serial
// order.
func (c *checker) leaveUndecided(why string) plan.Outcome {
	c.undecided = why
	return plan.CannotTell(why)
}

// runIsolationChecker decides p. With explain, the proof of a violation lists the few transactions that show it.
func (c *checker) runIsolationChecker(p txn.Problem, explain bool) plan.Outcome {
	if explain {
		p.OnFracture = c.warnOfFracture
	}
	return c.outcomeOfIsolationChecker(p.Decide(explain))
}

func (c *checker) outcomeOfIsolationChecker(part spec.Part) plan.Outcome {
	part.Engine = "transactions"
	switch {
	case part.Kind != spec.Unknown:
	case part.Reason != "":
		return c.leaveUndecided(part.Reason)
	default:
		part.Budget = c.budget.Why(part.States)
	}
	return plan.Outcome{Part: part, Commits: true}
}

// bySerialOrder looks for a serial order that obeys the hard order of the level.
func (c *checker) bySerialOrder() (plan.Outcome, error) {
	serialChecker := *c
	serialChecker.serial = true
	serialChecker.undecided = ""
	return serialChecker.run()
}

// asSerializable tries serializability as a stronger level. A serial order is a commit order at every isolation
// level, but its absence proves nothing.
func (c *checker) asSerializable() (plan.Outcome, error) {
	o, err := c.bySerialOrder()
	c.unserial = o.Kind == spec.Violation
	// A violation becomes an unknown verdict with this reason.
	return withoutViolations(o, "the history is not "+c.level.Isolation.Serial().Name+", and "+c.undecided), err
}

// bySerialKey looks for a key whose operations need a serial order by themselves, and have none.
func (c *checker) bySerialKey() (plan.Outcome, error) {
	for _, t := range c.tasks() {
		c.budget.Check()
		if len(t.keep) == 0 {
			continue
		}
		// This checker has only the operations of the key, and numbers them by their index in t.keep.
		keyChecker := c.checkerFor(spec.Group{Ops: t.keep})
		if !keyChecker.needsSerialOrder() {
			continue
		}
		// byWhole has the engine look for a serial order of these operations.
		if o, err := keyChecker.byWhole(); err != nil || o.Kind == spec.Violation {
			o.Translate(func(x int32) int32 { return t.keep[x] })
			o.Culprit = t.key
			return o, err
		}
	}
	return plan.CannotTell(""), nil
}

// needsSerialOrder reports whether the level equals serializability on this history. These cases are recognized:
//
//   - Nothing writes. From read committed on, all transactions then see the same.
//   - From Prefix on, each transaction reads one snapshot. A transaction that only reads can be moved to its
//     snapshot, and one that only writes to its commit. If all are like that, the result is a serial order.
//   - At Snapshot, a transaction that writes every key that it reads can be moved to its commit too, because
//     nobody else can have written these keys since its snapshot.
//
// With oracles the last two do not hold, because hints may forbid the moves.
func (c *checker) needsSerialOrder() bool {
	strength := c.level.Isolation.Strength
	isUpdate := func(x int32) bool { return !c.view.Read[x] && !c.view.Idle[x] }
	if strength >= txn.ReadCommitted && c.view.Read != nil && !slices.ContainsFunc(c.all(), isUpdate) {
		return true
	}
	if strength == txn.Serializable || strength < txn.Prefix || c.opts.Oracles != nil {
		return strength == txn.Serializable
	}
	m := spec.Interruptible(c.subject.Machine(c.budget.Context(), c.view, false))
	// Tokens is set for a register. An operation on it has only one key, so at Snapshot it always qualifies. At
	// Prefix, no update may depend on the value that it finds, as a compare-and-set does, which has a value that
	// it wants (Want), or an append, for which the model names no written value (Write).
	if t := spec.CapabilitiesOf(m).Tokens; t != nil {
		return strength == txn.Snapshot || c.view.Read != nil && !slices.ContainsFunc(c.all(), func(x int32) bool {
			return isUpdate(x) && (t.Want(x) >= 0 || t.Write(x) < 0)
		})
	}
	// Otherwise the model may list the steps of each transaction. A cell is one key.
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
