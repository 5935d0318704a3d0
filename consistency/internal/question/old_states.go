package question

// This file applies oracles under a custom validity that lets reads see old states.
//
// Such a read stands at its place in real time, and looks back from there. An oracle instead puts it before the first
// write that it missed, which makes a cycle as soon as the read is stale. So the hints put nothing after a read here. They
// still order the writes, and a pass gets a reservation. A second check may remove it (strategy/read_hints.go).

import (
	"slices"

	"pinyon/consistency/internal/levels"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/remark"
)

// leavesOutReadHints reports whether l has such a validity, and the oracle may order some read of v.
func leavesOutReadHints(l levels.Level, v *history.View, oracles ...order.Oracle) bool {
	return l.Validity.OldStates && l.Window == nil && !l.KeepsHintedPlaces && v.Read != nil && mayOrderReads(v, oracles)
}

// LeavesOutReadHints reports whether q does not test which version a read saw by its hints.
func (q *Question) LeavesOutReadHints() bool {
	return leavesOutReadHints(q.Level, q.Subject.View, q.Oracles...)
}

// withoutOrderAfterReads returns the oracle without all that assumes that a read stands at the version which it saw.
func withoutOrderAfterReads(o *order.Oracle) *order.Oracle {
	adapted := *o
	adapted.Order = func(v *history.View, r *order.Rules) error {
		r.LevelOrder = nil // order that is derived from it could lead through a stale read
		err := o.Order(v, r)
		for i := range r.Hard {
			r.Hard[i].Relation = withoutEdgesFromReads(v, r.Hard[i].Relation)
			r.Hard[i].Positions = nil
		}
		r.Numberings = nil
		r.Logs = nil
		return err
	}
	return &adapted
}

func withoutEdgesFromReads(v *history.View, relation order.Relation) order.Relation {
	switch form := relation.(type) { // these forms need not be asked pair by pair
	case *order.Clock:
		weaker := *form
		weaker.Out = slices.Clone(form.Out)
		for x, isRead := range v.Read {
			if isRead {
				weaker.Out[x] = order.OutNever
			}
		}
		return &weaker
	case *order.Edges:
		if !slices.ContainsFunc(v.Positions(), func(x int32) bool { return v.Read[x] && len(form.To[x]) > 0 }) {
			return form
		}
	}
	before := func(a, b int32) bool { return !v.Read[a] && relation.Precedes(a, b) }
	return &order.Pair{Before: before, Reason: relation.Why}
}

// readHintsLeftOut returns the reservation of such a question, or nil.
func (q *Question) readHintsLeftOut() []Reservation {
	if !q.LeavesOutReadHints() {
		return nil
	}
	return []Reservation{{
		Warning: remark.ReadHintsUnchecked, Kind: spec.ClauseHints, What: readsNotHeldText,
		Why: "only the code of level " + q.Level.Name + " knows which old states a read may see. The hints have " +
			"ordered the writes, without regard to their numbering or to gaps in the log",
	}}
}
