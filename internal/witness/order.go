package witness

import (
	"errors"
	"fmt"
	"slices"

	"github.com/bits-and-blooms/bitset"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
)

// Check returns nil if ops is complete, obeys the hard order of r, and is legal in m, unless m is nil.
func Check(b budget.Budget, r *order.Rules, m spec.Machine, ops []int32) error {
	if err := Complete(r.View, ops); err != nil {
		return err
	}
	if err := Obeys(b, r.View, r.Hard, ops); err != nil || m == nil {
		return err
	}
	// This comes last, because a model need not expect the states of an impossible order.
	return Legal(b, r.View, m, ops)
}

// Complete returns nil if ops has every completed operation of v, and no operation twice.
func Complete(v *history.View, ops []int32) error {
	seen := bitset.New(uint(v.N))
	for _, x := range ops {
		if x < 0 || int(x) >= v.N {
			return fmt.Errorf("operation %d does not exist", x)
		}
		if seen.Test(uint(x)) {
			return fmt.Errorf("operation %d appears twice", x)
		}
		seen.Set(uint(x))
	}
	for x, pending := range v.Info {
		if !pending && !seen.Test(uint(x)) {
			return fmt.Errorf("operation %d is missing", x)
		}
	}
	return nil
}

// Obeys returns nil if ops obeys each of the sources. A pending operation that it leaves out constrains nothing, so
// there is no more to hard order than that.
func Obeys(b budget.Budget, v *history.View, sources []order.Source, ops []int32) error {
	for _, source := range sources {
		if !obeysRelation(b, v.N, ops, source.Relation) {
			return errors.New("hard order is violated")
		}
	}
	return nil
}

// obeysRelation reports whether no operation in ops stands before one that precedes it. The view has n operations.
func obeysRelation(b budget.Budget, n int, ops []int32, relation order.Relation) bool {
	switch r := relation.(type) {
	case *order.Clock:
		return r.Obeyed(ops)
	case *order.Edges:
		// Edges take the place of each operation, rather than the list.
		return r.Obeyed(order.Places(ops, n))
	// The relation has an index. last(x, from) is the last place in ops, at or after from, of a predecessor of x,
	// or negative.
	case order.Indexed:
		if order.SurelyObeyed(r, ops) { // much cheaper than building the index
			return true
		}
		last := r.Index(ops)
		for at, x := range ops {
			b.Check()
			if last(x, int32(at)+1) >= 0 {
				return false
			}
		}
		return true
	}
	// Any other relation can only be asked about every pair.
	for at, x := range ops {
		b.Check()
		if slices.ContainsFunc(ops[at+1:], func(y int32) bool { return relation.Precedes(y, x) }) {
			return false
		}
	}
	return true
}
