package verify

// This file applies exact positions to the session guarantees that come with a bound on staleness. As with a guarantee
// alone, a session may go back to a lower position if its key did not change in between. The level's definition would
// forbid that. So where it happens, the pairs of the guarantees are taken out of the definition, and given by
// positioned.ordersRead instead.

import (
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/leveldef"
)

// guaranteesOfReads returns, by operation, the session guarantees that come with its bound on staleness. It returns nil
// if there are none, or if an object has several keys, since the guarantees are about the key of a read.
func (f *File) guaranteesOfReads(v *history.View) []leveldef.Classes {
	d, err := f.define()
	if err != nil || v.OnDemand {
		return nil
	}
	guarantees := make([]leveldef.Classes, v.N)
	var all leveldef.Classes
	for x := range int32(v.N) {
		if own := d.ForOperation(v, x); v.Read[x] && own.Kind() == leveldef.MaxStale {
			guarantees[x] = own.SessionClasses() &^ leveldef.WriteWrite
			all |= guarantees[x]
		}
	}
	if all == 0 || hasObjectOfSeveralKeys(v) {
		return nil
	}
	return guarantees
}

func hasObjectOfSeveralKeys(v *history.View) bool {
	return slices.ContainsFunc(v.Positions(), func(x int32) bool {
		onKey := v.Effect(x).OnKey
		if onKey != nil && onKey.SpansKeys {
			return onKey.OnCells != nil
		}
		return onKey != nil && onKey.Key != v.KeyName[v.Key[x]]
	})
}

// replacesGuarantees reports whether a session may go back at a level whose definition forbids that. p may be nil.
func (p *positioned) replacesGuarantees() bool {
	return p != nil && p.ofRead != nil && (slices.Contains(p.isMixed, true) || slices.Contains(p.isAhead, true))
}

// hidesSetback reports whether the proof of a violation ignores exact positions that may let a session go back.
func (f *File) hidesSetback(s *spec.Subject) bool {
	if f.ExactPositions || f.Verdict != spec.Violation.String() {
		return false
	}
	exact := *f
	exact.ExactPositions = true
	return exact.positioned(s).replacesGuarantees()
}

// withoutGuarantees returns d, which is max-staleness or a level per operation, with only the bounds of its promises.
func withoutGuarantees(d leveldef.Definition) leveldef.Definition {
	if d.Kind() == leveldef.MaxStale {
		name, _, _ := strings.Cut(d.Name, "+")
		bound, _ := leveldef.Define(name) // it is a part of a valid name
		bound.Name = d.Name
		return bound
	}
	return leveldef.PerOperation(d.Name, func(v *history.View, x int32) spec.Entitlement {
		entitlement := d.Entitled(v, x)
		if promise, hasPromise := entitlement.Promised(); hasPromise {
			return spec.ReadPromise{Bound: promise.Bound}.Entitlement()
		}
		return entitlement
	})
}
