package report

// This file has the verdicts that a command can end with, and their exit statuses.

import (
	"cmp"

	"pinyon/engine/spec"
)

// An Outcome is the verdict of a history, a run or a sweep, as it is printed and stored.
type Outcome string

// The first four are those of spec.Kind.
const (
	Consistent  Outcome = "consistent"
	Violation   Outcome = "violation"
	Unknown     Outcome = "unknown"
	Vacuous     Outcome = "vacuous"
	Crashed     Outcome = "crash"       // a node exited by itself
	Unavailable Outcome = "unavailable" // the store did not recover from the faults in time
	Failed      Outcome = "error"       // the harness or the adapter failed
	// NotCompleted stands for a run that a sweep planned and has no result for.
	NotCompleted Outcome = "not completed"
)

// OutcomeOf returns the outcome of a history.
func OutcomeOf(k spec.Kind) Outcome { return Outcome(k.String()) }

// Status returns the exit status. expected is the value of --expect, where "" means Consistent.
func (o Outcome) Status(expected Outcome) int {
	switch o {
	case cmp.Or(expected, Consistent):
		return 0
	case Unknown, NotCompleted:
		return 2
	case Vacuous:
		return 3
	case Failed:
		return 70
	}
	return 1 // the store is at fault, or has passed although it was expected not to
}

// blamesStore reports whether something was found against the store.
func (o Outcome) blamesStore() bool { return o == Violation || o == Crashed || o == Unavailable }

// Kind returns the verdict of a history in whose color o is shown.
func (o Outcome) Kind() spec.Kind {
	switch o {
	case Consistent:
		return spec.Consistent
	case Unknown, NotCompleted:
		return spec.Unknown
	case Vacuous:
		return spec.Vacuous
	}
	return spec.Violation
}

// Status returns the exit status of the check, or of the whole run if in.Run is set.
func (in *Input) Status(expected Outcome) int {
	if in.Err != nil {
		return cmp.Or(in.ErrCode, Failed.Status(expected))
	}
	return in.verdict().Status(expected)
}
