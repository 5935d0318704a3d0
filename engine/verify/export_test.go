package verify

import (
	"context"

	"pinyon/engine/spec"
	"pinyon/internal/leveldef"
)

// SetClosureLimit lets a test take the way of large histories on small ones.
func SetClosureLimit(n int) (restore func()) {
	old := closureLimit
	closureLimit = n
	return func() { closureLimit = old }
}

// AllowsBySweep lets a test sweep a history that is small enough to try every order.
var AllowsBySweep = allowsBySweep

// CheckWitness lets a test check a witness at a level that has no name.
var CheckWitness = checkWitness

// RefutesByKeys lets a test try the sweep of single keys alone.
func RefutesByKeys(d leveldef.Definition, s *spec.Subject, extra func(a, b int32) bool) bool {
	c := &checker{Definition: leveldef.ForHistory(d, s.View), subject: s, extra: extra}
	return c.refutesByKeys(s.View.Positions())
}

// RefutesWithRepeats is RefutesByKeys for the second attempt alone, which a small history seldom needs.
func RefutesWithRepeats(d leveldef.Definition, s *spec.Subject, extra func(a, b int32) bool) bool {
	c := &checker{Definition: leveldef.ForHistory(d, s.View), subject: s, extra: extra}
	refutes, _ := c.sweepKeys(s.View.Positions(), true /* repeatsPending */)
	return refutes
}

// Cycle checks that edges refute s at the level with this full name, joined
// with extra (nil: none): each holds by the definition directly, they chain
// into a circle, and every operation on it completed (a pending one may never
// have happened). Sources and reasons are words and are not checked.
func Cycle(s *spec.Subject, level string, extra func(a, b int32) bool, edges []spec.Edge) error {
	d, err := leveldef.Define(level)
	if err != nil {
		return err
	}
	return checkCycle(d, s, extra, edges)
}

// QuestionsForCommitOrder checks a commit order at snapshot isolation, and counts how often that asks the level about a
// pair of transactions.
func QuestionsForCommitOrder(s *spec.Subject, order []int32) (r Result, questions int) {
	f := &File{Level: "snapshot-isolation"}
	level, _ := f.isolation()
	d, _ := f.define()
	c := &checker{Definition: d, file: f, subject: s}
	e := c.newExecution(s.Transactions(context.Background(), s.View, order), level.rule, spec.Consistent)
	levelOrders := e.levelOrders
	e.levelOrders = func(a, b int32) bool {
		questions++
		return levelOrders(a, b)
	}
	r = e.checkCommitOrder("", order)
	return r, questions
}
