package brute

import (
	"slices"

	"pinyon/engine/spec"
	"pinyon/engine/verify"
)

// judge reports whether operation x may follow order, beyond what the model
// says.
type judge func(order []int32, x int32) bool

// judgeFor is what a level asks of a read beyond the state: how many writes it
// misses. nil: nothing.
func judgeFor(d verify.Definition, s *spec.Subject) judge {
	if d.Missing == 0 {
		return nil
	}
	return func(order []int32, x int32) bool {
		return !d.Misses(s.View, x, func(w int32) bool { return !slices.Contains(order, w) })
	}
}
