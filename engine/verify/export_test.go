package verify

import (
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
func RefutesByKeys(d Definition, s *spec.Subject, extra func(a, b int32) bool) bool {
	c := &checker{Detailed: leveldef.Detail(leveldef.ForHistory(d, s.View)), subject: s, extra: extra}
	return c.refutesByKeys(s.View.Positions())
}

// RefutesWithRepeats is RefutesByKeys for the second attempt alone, which a small history seldom needs.
func RefutesWithRepeats(d Definition, s *spec.Subject, extra func(a, b int32) bool) bool {
	c := &checker{Detailed: leveldef.Detail(leveldef.ForHistory(d, s.View)), subject: s, extra: extra}
	refutes, _ := c.sweepKeys(s.View.Positions(), true /* repeatsPending */)
	return refutes
}
