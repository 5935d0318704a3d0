package consistency

// This file is about histories that have no times, such as those of some transaction checkers. Real time then
// orders nothing, so a pass at a level such as linearizable has not tested all of that level. After a check,
// markVacuous uses the functions here to turn such a pass into the verdict vacuous.

import (
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/solver/txn"
)

// noTimesReason is why a history without real time cannot test a level that needs it.
const noTimesReason = "the history has no times"

// lacksRealTime reports whether the level depends on real time, and the history has no times. A violation stands
// nevertheless, since real time could only have added order.
func (c *checker) lacksRealTime() bool {
	v := c.subject.View
	switch {
	case !v.NoRealTime():
		return false
	// The level promises different things to different operations, and entitled says what. It needs real time
	// unless all are exempt from it (Untimed).
	case c.level.entitled != nil:
		return slices.ContainsFunc(v.Positions(), func(x int32) bool { return !c.level.entitled(v, x).Untimed })
	}
	// The levels regular-weak and eventual have no single order, and so use real time without having it in their hard
	// order.
	return c.level.Name == "regular-weak" || c.level.IsEventual() ||
		slices.ContainsFunc(c.rules.Hard, func(s order.Source) bool { return s.Name == order.RealTimeName })
}

// whyNoRealTime returns the reason of a pass that is vacuous for lack of times. If it can, it names the weaker
// level that the pass does show.
func (c *checker) whyNoRealTime() string {
	why := "real time was not tested: " + noTimesReason
	iso := c.level.isolation
	if iso == nil {
		return why
	}
	// In txn.Levels, a level with real time is followed by the same level with only session order. Single is its
	// name for a model without transactions.
	rest := txn.Levels[slices.Index(txn.Levels, *iso)+1]
	if rest.Single != "" && !c.subject.Transactional {
		return why + "; it passes at level " + rest.Single
	}
	return why + "; it passes at level " + rest.Name
}
