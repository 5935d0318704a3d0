package question

// This file is about histories that have no times, such as those of some transaction checkers. Real time then
// orders nothing, so a pass at a level such as linearizable has not tested all of that level. After a check,
// markVacuous uses the functions here to turn such a pass into the verdict vacuous.

import (
	"fmt"
	"slices"

	"pinyon/consistency/internal/levels"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// NoTimesReason is why a history without real time cannot test a level that needs it.
const NoTimesReason = "the history has no times"

// lacksRealTime reports whether the level depends on real time, and the history has no times. A violation stands
// nevertheless, since real time could only have added order.
func (q *Question) lacksRealTime() bool {
	v := q.Subject.View
	switch {
	case !v.NoRealTime():
		return false
	case q.Each != nil:
		return slices.ContainsFunc(q.Each, (*Question).lacksRealTime)
	// The level promises different things to different operations, and entitled says what. It needs real time
	// unless all are exempt from it (Untimed).
	case q.Level.Entitled != nil:
		return slices.ContainsFunc(v.Positions(), func(x int32) bool { return !q.Level.Entitled(v, x).Untimed })
	}
	// The levels regular-weak and eventual have no single order, and so use real time without having it in their hard
	// order.
	return q.Level.Name == "regular-weak" || q.Level.IsEventual() || q.HasHardOrder(order.RealTimeName)
}

// whyNoRealTime returns the reason of a pass that is vacuous for lack of times. If it can, it names the weaker
// level that the pass does show.
func (q *Question) whyNoRealTime() string {
	why := "real time was not tested: " + NoTimesReason
	iso := q.Level.Isolation
	if iso == nil {
		return why
	}
	// In txn.Levels, a level with real time is followed by the same level with only session order. Single is its
	// name for a model without transactions.
	rest := txn.Levels[slices.Index(txn.Levels, *iso)+1]
	if rest.Single != "" && !q.Subject.Transactional {
		return why + "; it passes at level " + rest.Single
	}
	return why + "; it passes at level " + rest.Name
}

// usableTimes refuses a bound in time where there are no times to bound.
func usableTimes(s *spec.Subject, level levels.Level) error {
	switch {
	case s.View.Untimed:
		return &history.Error{Msg: "level " + level.Name + " has a time bound, but some events have no time"}
	case s.View.Order == history.ByLine:
		return TimesRunForwards(s)
	}
	return nil
}

// TimesRunForwards refuses a bound in time on a history whose times disagree
// with the order of its lines.
func TimesRunForwards(s *spec.Subject) error {
	v := s.View
	type event struct {
		seq, time int64
		op        int32
	}
	var events []event
	for i := range int32(v.N) {
		events = append(events, event{v.Call[i], v.Invoke[i], i})
		if !v.Info[i] {
			events = append(events, event{v.Ret[i], v.Return[i], i})
		}
	}
	algo.SortFunc(events, func(a, b event) int { return int(a.seq - b.seq) })
	for i := 1; i < len(events); i++ {
		if a, b := events[i-1], events[i]; b.time < a.time {
			return &history.Error{Msg: fmt.Sprintf("%s: an event at %s follows one at %s, of %s; a level with a time bound needs increasing times, or --order time",
				s.Where(b.op), order.At(b.time), order.At(a.time), s.Where(a.op))}
		}
	}
	return nil
}
