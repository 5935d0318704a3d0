package strategy

// This file decides a causal level if the reads have exact positions. A legal order that obeys the hints gives each
// read its source, and package views then says whether the level allows those sources. No assignment is searched for.

import (
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/solver/views"
	"pinyon/engine/spec"
)

// byPositions is the strategy "views" for a question that has an Ordered one.
func (c *checker) byPositions(p views.Problem) (plan.Outcome, error) {
	convert, err := p.Converter(c.level.Evidence)
	if err != nil {
		return plan.Outcome{}, err
	}
	// An order that keeps every session satisfies each causal level, whichever pending writes it uses.
	if o, found := c.orderThatKeeps(order.Session(c.view, nil, false)); found {
		part := convert(o.Witness)
		part.States = o.States
		return plan.Outcome{Part: part, Serial: o.Witness}, nil
	}
	o, err := c.asking(c.question.Ordered).runWithConditions()
	if err != nil || o.Kind != spec.Consistent {
		return o, err
	}
	o, err = c.causalAlong(p, o)
	if err != nil || o.Kind != spec.Unknown || o.Budget != "" {
		return o, err
	}
	// Where positions tie, that order may have put a read before an earlier write of its own process.
	if other, found := c.orderThatKeeps(order.Session(c.view, nil, true)); found {
		other.States += o.States
		return c.causalAlong(p, other)
	}
	return o, nil
}

// orderThatKeeps briefly looks for a legal order that obeys both the hints and sessions.
func (c *checker) orderThatKeeps(sessions order.Source) (_ plan.Outcome, found bool) {
	ordered := c.question.Ordered
	rules := *ordered.Rules
	rules.Hard = append(slices.Clip(rules.Hard), sessions)
	o, err := c.brieflyAsking(ordered.Variant(ordered.Level, &rules)).runWithConditions()
	return o, err == nil && o.Kind == spec.Consistent
}

// causalAlong decides the level with the sources that the witness of o gives the reads.
func (c *checker) causalAlong(p views.Problem, o plan.Outcome) (plan.Outcome, error) {
	part, err := views.CausalAlong(p, *c.level.Causal, o.Witness, c.leavesNoRoom)
	part.States += o.States
	return plan.Outcome{Part: part, Serial: o.Witness}, err
}

// leavesNoRoom reports whether the gaps of a log keep the pending write from coming between a completed write and a
// read.
func (c *checker) leavesNoRoom(write, pending, read int32) bool {
	return slices.ContainsFunc(c.rules.Logs, func(log order.Log) bool {
		return log.OwnPositions && log.Need(pending) == order.NeedsAny &&
			log.FreeUpTo(read) != order.InNever && log.FreeUpTo(read) == log.FreeUpTo(write)
	})
}
