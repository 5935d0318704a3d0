package walk

// This file lets tests run the parts of the walk that only large problems reach.
//
// It is an ordinary file, and not export_test.go, because the tests import packages that depend on this one. With a
// test file inside this package, Go would compile all of those again.

import "pinyon/engine/budget"

// RefutesWhenRelaxed runs the relaxed search alone, which Run starts only on large problems.
func RefutesWhenRelaxed(p Problem) bool {
	m := New(p).mover
	return refutesFrom(m, m.start())
}

// RefutesFromTheMiddle starts a relaxed search at every stride-th stage that the exact search passes, where it can. It
// returns how often it could, and whether one of those searches has refuted the problem.
func RefutesFromTheMiddle(p Problem, stride int) (starts int, refutes bool) {
	w := New(p)
	longest := w.Run(budget.Budget{}).Order
	for stage := 0; stage < int(w.exact.furthest.stage); stage += stride {
		if from := w.mover.startsInTheMiddle(longest, stage); from != nil {
			starts++
			refutes = refutes || refutesFrom(w.mover, from...)
		}
	}
	return starts, refutes
}

func refutesFrom(m *mover, starts ...configuration) bool {
	s := newSearch(m, nil, starts...)
	for !s.complete && !s.isExhausted() {
		s.tryNext()
	}
	return !s.complete
}

// The cursors of an operation that nothing bounds.
const BeforeLog, AfterLog = beforeLog, afterLog

// RefutesByCells runs the sweep alone, which Run starts only on hard problems.
func RefutesByCells(p Problem) bool {
	w := New(p)
	return w.maySweep && w.mover.refuteByCells(budget.Budget{}) != nil
}
