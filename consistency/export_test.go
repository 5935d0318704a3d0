package consistency

import (
	"pinyon/engine/plan"
	"pinyon/internal/threshold"
)

// Strategies returns the table of strategies for a whole history.
func Strategies() []plan.Strategy[*checker] { return strategies }

// OrderStep returns the step that looks for contradictions in hard order before those strategies run.
func OrderStep() *plan.Strategy[*checker] { return orderStep }

// SetTiny sets the number of operations above which a level without a single order is first checked for
// linearizability (stronger.go). Tests lower it, to try that shortcut on small histories.
func SetTiny(n int) (restore func()) {
	old := threshold.Linearize
	threshold.Linearize = n
	return func() { threshold.Linearize = old }
}
