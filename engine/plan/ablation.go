package plan

// This file is the hook through which the command bench/ablation disables one strategy at a time, to
// measure what that strategy is good for. No flag, option or environment variable sets the hook, so
// the pinyon command and the public packages always run every strategy.

import (
	"fmt"
	"slices"
	"strings"
)

// Ablation observes the strategies of both tables, and may disable some of them. Its methods
// identify a table by the package that owns the table: "strategy" or "engine".
type Ablation interface {
	// Listed is called for every strategy of a table, in order, each time that the table is run.
	Listed(table, strategy string)
	// Enabled is called before each attempt of a strategy that applies. If it returns false, the
	// strategy does no work and reports that it cannot tell. A strategy is always allowed to report
	// that, so disabling one may leave a problem undecided, but must never change a verdict.
	Enabled(table, strategy string) bool
}

// TurnWatcher is an Ablation that also sets the length of all turns, and is told the work that each has really taken.
type TurnWatcher interface {
	Ablation
	TurnLength() int64
	TurnEnded(strategy string, work int64)
}

// ActiveAblation is nil except in bench/ablation. It must not be changed while a check is running.
var ActiveAblation Ablation

// withAblation returns the strategies unchanged if no ablation is active, and otherwise a copy in
// which each strategy asks ActiveAblation before it runs.
func withAblation[P Problem](strategies []Strategy[P]) []Strategy[P] {
	if ActiveAblation == nil {
		return strategies
	}
	// P is a pointer to a type of the package that owns the table, such as *engine.job.
	var none P
	table, _, _ := strings.Cut(strings.TrimPrefix(fmt.Sprintf("%T", none), "*"), ".")
	wrapped := slices.Clone(strategies)
	for i, strategy := range strategies {
		ActiveAblation.Listed(table, strategy.Name)
		wrapped[i].Run = func(problem P) (Outcome, error) {
			if !ActiveAblation.Enabled(table, strategy.Name) {
				return CannotTell(""), nil
			}
			return strategy.Run(problem)
		}
	}
	return wrapped
}
