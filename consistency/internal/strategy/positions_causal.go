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
	ordered := c.question.Ordered
	// An order that keeps every session satisfies each causal level, whichever pending writes it uses.
	rules := *ordered.Rules
	rules.Hard = append(slices.Clip(rules.Hard), order.Session(c.view, nil, false))
	sequential := c.brieflyAsking(ordered.Variant(ordered.Level, &rules))
	if o, err := sequential.runWithConditions(); err == nil && o.Kind == spec.Consistent {
		part := convert(o.Witness)
		part.States = o.States
		return plan.Outcome{Part: part, Serial: o.Witness}, nil
	}
	o, err := c.asking(ordered).runWithConditions()
	if err != nil || o.Kind != spec.Consistent {
		return o, err
	}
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
