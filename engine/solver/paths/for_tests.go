package paths

// This file lets tests sort chains that come from no history.
//
// It is an ordinary file, and not export_test.go, because the tests import packages that depend on this one. With a
// test file inside this package, Go would compile all of those again.

import (
	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// SortByZone returns the chains in an order that c allows, or nil if there is none. Chain k consists of the operations
// from[k] to from[k+1]-1. If hasStart is set, chain 0 begins with the initial value, and so must come first.
func SortByZone(from []int32, hasStart bool, c *order.Clock) []int32 {
	b := &blocks{
		register: &register{readsFrom: readsFrom{p: &Problem{}}},
		members:  algo.Identity(len(c.In)),
		from:     from,
		start:    hasStart,
	}
	return b.sortByZone(c)
}
