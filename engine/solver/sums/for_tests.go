package sums

// This file lets tests run the steps of the solver one by one.
//
// It is an ordinary file, and not export_test.go, because the tests import packages that depend on this one. With a
// test file inside this package, Go would compile all of those again.

import (
	"math"
	"math/rand/v2"

	"pinyon/engine/order"
	"pinyon/engine/spec"
)

// Steps is what each step of the solver makes of a history. Decide takes most of them
// only for a history that is too large for the reference.
type Steps struct {
	Bounds, Window []int32   // the reads that they refute; the window is tried only if the bounds hold
	Search         spec.Kind // with every pending addition spare
	Detour         []int32   // a linearization that begins with a detour, if there is one
	// Refutes reports whether the search refutes these reads alone.
	Refutes func(reads []int32) bool
}

// TakeSteps returns nil unless the history gets past the checks of single reads.
func TakeSteps(uses *spec.CellUses, r *order.Rules, random *rand.Rand) *Steps {
	p := &problem{v: r.View, keys: uses.Key, impossibleRead: -1, maxCellsPerOp: 1}
	if !p.computeEffects(uses) || p.impossibleRead >= 0 || !p.setHardOrder(r) || !p.resetsAlone() || p.findWrongTotal() != nil || p.findOutOfBounds(false) != nil {
		return nil
	}
	const enough = math.MaxInt32
	steps := &Steps{Refutes: func(reads []int32) bool { return p.newSearch(reads).run(enough) == spec.Violation }}
	if wrong := p.findOutOfBounds(true); wrong != nil {
		steps.Bounds = wrong.Ops
	}
	for g := range p.allCellBounds {
		if steps.Bounds == nil && steps.Window == nil && len(g.byOut) > 0 {
			g.firstOutOfBounds(true)
			steps.Window = g.refuteWindow(g.byOut[random.IntN(1+random.IntN(len(g.byOut)))], order.OutNever, enough)
		}
	}
	p.oldAfter = -1
	steps.Search = p.newSearch(p.v.Positions()).run(enough)
	s := p.newSearch(p.v.Positions())
	if p.oldAfter = 2 * p.v.N; s.tryDetours(1000, random) && s.run(enough) == spec.Consistent {
		steps.Detour = s.witness()
	}
	return steps
}

// ImpliedClock returns the interval order that the solver derives from the hard order of r.
func ImpliedClock(r *order.Rules) *order.Clock { return impliedClock(r) }

// DetourWork returns the work that is counted for an attempt at a detour from the start of a history.
func DetourWork(uses *spec.CellUses, r *order.Rules, limit int64) int64 {
	p := &problem{v: r.View, keys: uses.Key, impossibleRead: -1, maxCellsPerOp: 1}
	p.computeEffects(uses)
	p.setHardOrder(r)
	s := p.newSearch(p.v.Positions())
	before := p.work
	s.tryDetours(limit, rand.New(rand.NewPCG(1, 1)))
	return p.work - before
}
