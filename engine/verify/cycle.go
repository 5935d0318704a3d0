package verify

import (
	"errors"
	"fmt"
	"slices"

	"pinyon/engine/spec"
	"pinyon/internal/leveldef"
)

// errPendingOrder says that a proof has true edges, but needs the hints of an operation that may never have happened.
// The verdict may still be right, so such a proof is not checkable, rather than refused.
var errPendingOrder = errors.New("the order passes through a pending operation, which need not have taken effect")

// checkCycle is Cycle.
func checkCycle(d leveldef.Definition, s *spec.Subject, extra func(a, b int32) bool, edges []spec.Edge) error {
	if err := leveldef.Usable(d, s.View); err != nil {
		return err
	}
	if len(edges) == 0 {
		return errors.New("the cycle has no edges")
	}
	for i, e := range edges {
		if e.From < 0 || e.To < 0 || int(e.From) >= s.View.N || int(e.To) >= s.View.N {
			return fmt.Errorf("edge %d of the cycle names an operation that does not exist", i)
		}
		if !d.Holds(s.View, e.From, e.To) && (extra == nil || !extra(e.From, e.To)) {
			return fmt.Errorf("edge %d of the cycle does not hold: nothing puts %s before %s", i, name(s, e.From), name(s, e.To))
		}
		if next := edges[(i+1)%len(edges)]; e.To != next.From {
			return fmt.Errorf("the cycle is not closed: edge %d ends at %s, the next begins at %s", i, name(s, e.To), name(s, next.From))
		}
	}
	if slices.ContainsFunc(edges, func(e spec.Edge) bool { return s.View.Info[e.From] }) {
		return errPendingOrder
	}
	return nil
}
