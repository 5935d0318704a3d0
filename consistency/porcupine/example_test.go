package porcupine_test

import (
	"fmt"

	"pinyon/consistency/porcupine"
)

// The read returns the value of the write with the lower revision, although its own revision is the highest.
func ExampleModel_order() {
	model := porcupine.Model{
		Init: func() any { return 0 },
		Step: func(state, written, read any) (bool, any) {
			if written != nil {
				return true, written
			}
			return read == state, state
		},
	}
	history := []porcupine.Operation{
		{ClientId: 0, Input: 1, Call: 0, Return: 10, Metadata: 1},
		{ClientId: 1, Input: 2, Call: 0, Return: 10, Metadata: 2},
		{ClientId: 2, Output: 1, Call: 20, Return: 30, Metadata: 3},
	}
	fmt.Println(porcupine.CheckOperations(model, history))

	model.Order = func(a, b porcupine.Operation) porcupine.Ordering {
		x, hasX := a.Metadata.(int) // An operation that timed out has no revision.
		y, hasY := b.Metadata.(int)
		switch {
		case hasX && hasY && x < y:
			return porcupine.HardBefore
		case hasX && hasY && x > y:
			return porcupine.HardAfter
		}
		return porcupine.Unordered
	}
	model.Transitive = true // as any comparison of numbers is, which spares a test of all pairs
	fmt.Println(porcupine.CheckOperations(model, history))
	// Output:
	// true
	// false
}
