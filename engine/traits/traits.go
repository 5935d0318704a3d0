// Package traits is what a model says about itself beyond its steps. Models declare
// their traits in their registry entry, and all other code asks these, never the
// model's name.
//
// No trait decides whether a history is consistent. Zero values are safe for any
// sequential specification, and are what models from YAML files and users' Go models have.
package traits

import "pinyon/engine/history"

// Of holds the traits of one model or analysis.
type Of struct {
	Family Family

	// Found lists the initial values that one of the first operations suggests, for a
	// model whose results are not simply its state. Each is checked before it is
	// proposed. It may be nil.
	Found func(in, out history.Value) []history.Value
	// FromBack lists the operations of a Container that see the last element of its
	// initial value first.
	FromBack []string
}

// Family is the kind of object that a model describes. It chooses the words of an
// explanation.
type Family uint8

// The families. The object may also be a store of many such, used by transactions.
const (
	Other     Family = iota
	Register         // results are values that were written
	Computed         // results are computed from the updates
	Counter          // results are sums of the updates
	Set              // results list or test the elements that were added ("add")
	List             // results show the elements in order ("append"; "get", "read", "trim" by position)
	Container        // elements are taken out one by one
	Lock             // each update acquires it, unless it is a "release"
	Semaphore        // a Lock with several permits
)

// Collects reports whether elements that were added stay to be read.
func (f Family) Collects() bool { return f == Set || f == List }
