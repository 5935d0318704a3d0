package porcupine

// This file has the entry points of a check, and the types of the histories that they take. Their names
// and meanings are Porcupine's. Each splits the history into partitions and passes them to check.go.

import "time"

// An Operation is a call with its result. [Call, Return] is a closed interval on
// any clock: operations that share an instant are concurrent.
type Operation struct {
	ClientId int // for display only
	Input    any
	Call     int64
	Output   any
	Return   int64
	Metadata any // for display, and for Model.Order

	_ struct{} // forces keyed literals, so that fields can be added
}

// EventKind tells calls from returns.
type EventKind bool

// The kinds of event.
const (
	CallEvent   EventKind = false
	ReturnEvent EventKind = true
)

// An Event is a call or a return. It has no time: the order of the events in the slice is the order
// in which they happened.
type Event struct {
	ClientId int // for display only
	Kind     EventKind
	Value    any // the input or the output
	Id       int // pairs a call with its return
	Metadata any // for display, and for Model.Order; the return's overrides the call's

	_ struct{} // forces keyed literals, so that fields can be added
}

// CheckResult is a verdict.
type CheckResult string

// The verdicts.
const (
	Unknown CheckResult = "Unknown" // time or memory ran out
	Ok      CheckResult = "Ok"
	Illegal CheckResult = "Illegal"
)

// CheckOperations reports whether history is linearizable. It panics if memory
// runs out first.
func CheckOperations(model Model, history []Operation) bool {
	return CheckOperationsTimeout(model, history, 0) == Ok
}

// CheckOperationsTimeout checks whether history is linearizable, and returns Unknown if time or memory
// runs out. With a timeout of 0 it is like CheckOperations, and never returns Unknown.
func CheckOperationsTimeout(model Model, history []Operation, timeout time.Duration) CheckResult {
	return checkPartitions(model, splitOperations(model, history), timeout, false /* verbose */)
}

// CheckOperationsVerbose is CheckOperationsTimeout, but goes on to check every partition after one
// is found illegal, and returns the details.
func CheckOperationsVerbose(model Model, history []Operation, timeout time.Duration) (CheckResult, LinearizationInfo) {
	return checkVerbose(model, splitOperations(model, history), timeout)
}

// CheckEvents is [CheckOperations] for events.
func CheckEvents(model Model, history []Event) bool {
	return CheckEventsTimeout(model, history, 0) == Ok
}

// CheckEventsTimeout is [CheckOperationsTimeout] for events.
func CheckEventsTimeout(model Model, history []Event, timeout time.Duration) CheckResult {
	return checkPartitions(model, splitEvents(model, history), timeout, false /* verbose */)
}

// CheckEventsVerbose is [CheckOperationsVerbose] for events.
func CheckEventsVerbose(model Model, history []Event, timeout time.Duration) (CheckResult, LinearizationInfo) {
	return checkVerbose(model, splitEvents(model, history), timeout)
}
