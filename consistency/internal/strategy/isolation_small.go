package strategy

// This file has the strategy commit-orders, the last resort at an isolation level. A history of a few transactions
// is decided by trying every commit order against the level's definition (package exhaustive). That works with any
// model. An operation of a model without transactions, such as acquiring a lock, counts as a transaction on its
// object.

import (
	"fmt"

	"pinyon/engine/plan"
	"pinyon/engine/solver/txn"
	"pinyon/engine/solver/txn/exhaustive"
	"pinyon/engine/spec"
	"pinyon/internal/remark"
	"pinyon/internal/traits"
)

// hasFewTransactions reports whether the strategy commit-orders applies: the check looks for a commit order, hard
// order has no contradiction, and the history is small.
func (c *checker) hasFewTransactions() bool {
	return c.checksIsolation() && c.acyclic && c.view.N <= exhaustive.MaxTransactions
}

func (c *checker) byEveryCommitOrder() (o plan.Outcome, err error) {
	defer c.question.Blame(c.all(), &err)
	o.Part = c.tryCommitOrders(c.level.Isolation.Strength)
	if o.Kind == spec.Consistent && c.isOneOfSeveralModels && !c.subject.Transactional {
		// This check is one step of the strategy each-model (isolation_mixed.go), which would take the commit
		// order of this model for a serial order.
		return plan.CannotTell(""), nil
	}
	if o.Kind == spec.Consistent && !c.opts.Mute {
		c.explainWeakPass()
		c.warnOfFracturedSum()
	}
	o.Commits = true
	return o, nil
}

// tryCommitOrders decides the history at the given strength, under the hard order of the level.
func (c *checker) tryCommitOrders(strength txn.Strength) spec.Part {
	p := exhaustive.Problem{Subject: c.subject, Ops: c.whole, Hard: c.rules.Hard, Strength: strength, Budget: c.budget}
	return p.Decide()
}

// effectOfLostUpdate says what a lost update does to the objects that exist to prevent it. A traits.Family is the
// kind of object that a model describes; a Container is a queue, for example.
var effectOfLostUpdate = map[traits.Family]string{
	traits.Lock:      "two clients hold the same lock",
	traits.Semaphore: "clients hold more permits than there are",
	traits.Container: "an element be lost or delivered twice",
}

// explainWeakPass tells the user if a model without transactions passes only because the level is
// weak. They may have meant the level for the transactions of another model, or may not know
// that it lets a lock have two holders.
func (c *checker) explainWeakPass() {
	// A group is the operations of one model.
	groups := []spec.Group{{Ops: c.view.Positions(), Transactional: c.subject.Transactional}}
	if c.subject.Groups != nil {
		groups = c.subject.Groups(c.view)
	}
	for _, g := range groups {
		if g.Transactional {
			continue
		}
		alone := c
		if c.subject.Groups != nil {
			alone = c.checkerFor(g)
		}
		if alone.tryCommitOrders(txn.Serializable).Kind != spec.Violation {
			continue
		}
		why := fmt.Sprintf("model %s has no transactions, so each operation counts as a transaction. No serial order "+
			"gives their results, but %s does not require a serial order", alone.subject.Model, c.level.Name)
		effect, surprising := effectOfLostUpdate[c.subject.TraitsFor(alone.view).Family]
		// KeepsUpdates says that the level forbids lost updates. A notice is a remark, whereas a warning is
		// printed even with --quiet.
		if !surprising || c.level.Isolation.Strength.KeepsUpdates() {
			c.rules.Notice("%s", why)
			continue
		}
		c.warnings = append(c.warnings, remark.LostUpdateAllowed.Warning(
			"this level lets "+effect,
			fmt.Sprintf("%s. That level allows lost updates, and so lets %s. "+
				"To rule that out, check this model with --level linearizable", why, effect)))
	}
}
