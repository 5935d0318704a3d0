package pinyon

// This file has the models of a whole service, which ask for keys on demand. Package spec does the work.

import "pinyon/engine/spec"

// Keys is the state of a service, as one step of its model sees it. Each key has a value of type V, or does not exist.
// Its methods are Get, Lookup, Set, Delete, All and Choose; see [spec.Keys].
type Keys[V any] = spec.Keys[V]

// ApplyOnDemand returns the model of a service that has many keys, of which one call may touch several. apply reads and
// changes the keys that a call touches, and returns the result. Pinyon notes which keys those are, so the cost of a
// check follows the conflicts between calls, and not the size of the service.
//
// The service starts without any key, unless you set the model's Init. Set ReadOnly too. An operation names its keys
// in its input: it is an error to give operations different keys of their own, as [Client.Key] does.
//
// Of the model's other fields, you may set Name, InitFor, Refusable, Equal, Effect, Text, Describe, Why and
// NamesAnomalies. Why gets a map of only those keys that the step has read.
func ApplyOnDemand[V, In, Out any](apply func(keys Keys[V], in In) Out) Model[map[string]V, In, Out] {
	return spec.ApplyOnDemand(apply)
}

// StepOnDemand is like [ApplyOnDemand], for a service whose results the model cannot compute, such as ids that the
// server chooses. step reports whether a call may return *out. out is nil if the result is not known, as after a
// timeout. If a call may have several effects, step picks one with keys.Choose, and Pinyon tries each.
func StepOnDemand[V, In, Out any](step func(keys Keys[V], in In, out *Out) bool) Model[map[string]V, In, Out] {
	return spec.StepOnDemand(step)
}
