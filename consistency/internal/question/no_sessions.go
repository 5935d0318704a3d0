package question

// This file is about histories in which each operation has a process of its own, as when a table has no column for it.

import (
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/remark"
)

// untestedSessions returns a reservation if the level rests on session order, and the history has none.
func (q *Question) untestedSessions() []Reservation {
	if !q.restsOnSessions() || hasSessionOrder(q.Subject.View) || q.Subject.OK < 2 {
		return nil
	}
	return []Reservation{{
		Warning: remark.SessionsUntested,
		Kind:    spec.ClauseOrder,
		What:    "the order within sessions was not tested",
		Why:     "no process has two operations",
		Advice:  "Record which client made each call, or name its column with --map process=COLUMN",
	}}
}

// restsOnSessions reports whether the level orders the operations of a process, and has no real time to do so anyway.
func (q *Question) restsOnSessions() bool {
	return q.Level.Evidence != 0 || q.Level.PromisesSessions(q.View) ||
		q.HasHardOrder(order.SessionName) && !q.HasHardOrder(order.RealTimeName)
}

// hasSessionOrder reports whether some process has made two calls, including those that failed.
func hasSessionOrder(v *history.View) bool {
	calls := v.N + v.Failed
	for op := int32(1); v.PartOf != nil && int(op) < v.N; op++ {
		if v.Siblings(op-1, op) {
			calls--
		}
	}
	return len(v.ProcessName) < calls
}
