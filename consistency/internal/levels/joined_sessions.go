package levels

// This file tells whether a level asks more of a history once its sessions go on after timeouts.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
)

// OrdersAcrossProcesses reports whether l may require more of joined than of recorded, which has the same operations
// in shorter sessions. It does not if l ignores sessions, or if real time gives the same order.
func (l Level) OrdersAcrossProcesses(recorded, joined *history.View) bool {
	switch {
	case l.All != nil:
		return slices.ContainsFunc(l.All, func(part Level) bool { return part.OrdersAcrossProcesses(recorded, joined) })
	case l.FollowsFromSequential():
		return true
	case l.Order == nil:
		return false
	}
	rules := order.NewRules(joined)
	if l.Order(joined, rules) != nil { // the check will report the error
		return true
	}
	isSession := func(s order.Source) bool { return s.Name == order.SessionName }
	others := slices.DeleteFunc(slices.Clone(rules.Hard), isSession)
	return slices.ContainsFunc(rules.Hard, func(s order.Source) bool {
		session, isClock := s.Relation.(*order.Clock)
		return isSession(s) && (!isClock || addsEdge(session, others, recorded, joined))
	})
}

// addsEdge reports whether session, which is about joined, orders two neighbors that belong to different processes of
// recorded, and that none of the other sources orders. All its other edges follow from those between neighbors.
func addsEdge(session *order.Clock, others []order.Source, recorded, joined *history.View) bool {
	latest := map[int32]int32{} // by group of the clock: the last operation so far that precedes the later ones
	for _, x := range SortedBySession(joined, session) {
		group := session.GroupOf(x)
		before, hasBefore := latest[group]
		if hasBefore && recorded.Process[before] != recorded.Process[x] && session.Precedes(before, x) {
			if _, isImplied := Edge(others, before, x); !isImplied {
				return true
			}
		}
		if session.Out[x] != order.OutNever {
			latest[group] = x
		}
	}
	return false
}
