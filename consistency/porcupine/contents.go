package porcupine

// This file lets other code look inside the user's own values: states, inputs and outputs.
//
// One algorithm of the engine, the guided search, guesses an order of the operations from the integers
// and strings that appear in their outputs and in the states. It finds them by reflection, with a
// govalue.Scanner. This package wraps the user's values in the types state and engineInput, which add a
// hash that the scanner would mistake for data. The first two declarations here unwrap them.

import "pinyon/internal/govalue"

// A scanner that meets a state looks only at the user's value in it.
func init() { govalue.ScanAs(func(s state) any { return s.value }) }

// Recorded returns the user's input and output. spec.ContentsOf, through which the guided search gets
// the values of an operation, looks for a method with this name.
func (c *engineInput) Recorded() (in, out any) { return c.in, c.out }

// contentHash returns a hash of everything that x contains, or 0 and false if x is cyclic or too large. The
// table of states in states.go uses it when the model has no Hash.
func contentHash(x any) (hash uint64, ok bool) {
	const maxElements = 1 << 16
	// Only the hash is wanted, so the callbacks for integers and strings do nothing.
	s := govalue.Scanner{Int: func(int64) {}, String: func(string) {}, Limit: maxElements}
	return s.Scan(x)
}
