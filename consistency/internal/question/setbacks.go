package question

// This file keeps the promise monotonic-reads about one key, under an oracle that has no exact positions.
//
// Such an oracle may put a read at position 5 before one at position 9. If a client makes them in the other order, that is
// a cycle, even if the key did not change in between. So once a client has gone back, the hints put a read only before the
// writes of its key. Such a write between the two positions still makes the cycle. positions_sessions.go is for exact
// positions. An order that is no clock has no positions, and is taken as it is stated.

import (
	"pinyon/consistency/internal/levels"
	"pinyon/engine/history"
	"pinyon/engine/order"
)

// allowingSetbacks returns the oracle as it applies to the View original at l, which promises session guarantees.
func allowingSetbacks(l levels.Level, original *history.View, o *order.Oracle) *order.Oracle {
	adapted := *o
	adapted.Order = func(v *history.View, r *order.Rules) error {
		err := o.Order(v, r)
		use := oracleUse{Oracle: o, view: original}
		hasSetback := false
		for i, source := range r.Hard {
			clock, isClock := source.Relation.(*order.Clock)
			if !isClock || source.Positions != nil || !use.goesBack(l, source) {
				continue
			}
			hasSetback = true
			r.Hard[i].Relation = withoutEdgesFromReads(v, clock)
			source.Relation = edgesToWrites(v, clock)
			r.Hard = append(r.Hard, source)
		}
		if hasSetback {
			r.Logs = nil // a log orders its reads too
			r.Omit("a client went back by its hints, so these put a read only before the writes of its key; " +
				"if a read sees exactly the writes up to its position, state reads: exact")
		}
		return err
	}
	return &adapted
}

// goesBack reports whether the source puts a read that is promised monotonic-reads before an earlier read of its session
// and key.
func (u oracleUse) goesBack(l levels.Level, source order.Source) bool {
	v := u.view
	session := order.Session(v, nil, true /* perKey */).Relation.(*order.Clock)
	farthest := map[int32]int32{} // by session and key: a read that the source puts before no other read so far
	for _, x := range levels.SortedBySession(v, session) {
		if !v.Read[x] || !u.hasHint(x) {
			continue
		}
		earlier, hasEarlier := farthest[session.Within[x]]
		if !hasEarlier || !source.Precedes(x, earlier) {
			farthest[session.Within[x]] = x
		} else if promise, _ := l.PromiseOf(v, x); promise.MonotonicReads {
			return true
		}
	}
	return false
}

// edgesToWrites returns the edges of a clock that lead to a write of the same key.
func edgesToWrites(v *history.View, clock *order.Clock) order.Relation {
	oneKey := order.Oracle{Order: func(_ *history.View, r *order.Rules) error {
		r.AddHard("", withoutEdgesToReads(v, clock))
		return nil
	}}
	rules := order.NewRules(v)
	_ = oneKey.Apply(rules) // it cannot fail, and keeps only the pairs of one key
	return rules.Hard[0].Relation
}
