package question

// This file tells whether a write can have been idle while the value of its key was still unknown. An idle write found
// the value that it left, so that value must fit what earlier operations saw. After a write that derives its value from
// the unknown one, such as an append, that test is incomplete, and a pass that needs it gets a reservation.

import (
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/remark"
)

// updateClues records what op, which found the key's value unknown, tells about it. isNews says that op changed the
// model's state.
func (f *numberingFacts) updateClues(key *numberedKey, op int32, effect history.Effect, isNews bool) {
	switch {
	case key.valueIsKnown, f.RecordedKey != nil: // in the second case, the writes of other keys change the state too
		key.clues = nil
	case !f.view.Read[op] && effect.Stores == history.Absent: // as after an append, the clues are about an old value
		key.clues = nil
		key.isDoubted = f.doubts
	case isNews:
		at, _ := slices.BinarySearch(key.clues, op)
		key.clues = slices.Insert(slices.Clip(key.clues), at, op)
	}
}

// ruleOut reports whether the clues show that the unknown value was not the state that a write with this effect left.
// If it was, each read among them must be legal in that state, and each pending write must have left it alone.
func (f *numberingFacts) ruleOut(clues []int32, state int32, effect history.Effect) bool {
	return slices.ContainsFunc(clues, func(clue int32) bool {
		next, legal := f.model.Step(state, clue)
		if f.view.Read[clue] {
			return !legal
		}
		return legal && effect.Stores != history.Absent && !spec.MayLeaveUnchanged(f.model, state, clue, next)
	})
}

// reservePresumedIdleness adds a reservation if the witness of the pass p of ops fits a Numbering only because a write
// is presumed idle where the clues are incomplete.
func (g *gate) reservePresumedIdleness(b budget.Budget, p *spec.Part, ops []int32) {
	if !g.Subject.Learns || len(g.Rules.Numberings) == 0 || !g.NeedsLegalOrder() {
		return
	}
	sub := g.Subhistory(ops)
	rules := sub.Rules()
	witness, _ := sub.Positions(p.Witness) // the gate has tested it
	for _, n := range rules.Numberings {
		fits := func(doubts bool) bool {
			m := newNumberingMonitor(n, rules, g.Subject, g.PlainMachines(b.Context(), rules.View)())
			m.doubts = doubts
			return algo.All(witness, Monitors{m}.Admit)
		}
		if n.MayBeIdle != nil && !fits(true) && fits(false) {
			g.reservations = algo.AppendNew(g.reservations, Reservation{
				Warning: remark.NumberingUnchecked,
				Kind:    spec.ClauseNumbering,
				What:    "a write without a new number was assumed to change nothing",
				Why:     "the value before it is not fully known",
				Advice:  "Give the initial value with --init, or read each key before its first write",
			})
		}
	}
}
