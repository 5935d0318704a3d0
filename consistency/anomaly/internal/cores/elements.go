package cores

// This file makes the closure for queues, stacks and sets.

import (
	"slices"

	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// withElements adds the updates of the elements that the seeds name. It adds the
// pending takes, too, if there is an element left for them to have taken.
func (e *Explorer) withElements(seeds []int32) []int32 {
	el, all := e.Elements, e.withUpdates(seeds)
	e.Charge(int64(len(all)))
	if slices.ContainsFunc(all, func(x int32) bool { return el.Opaque[x] }) {
		return all
	}
	named := map[int32]bool{}
	for _, x := range seeds {
		named[el.Of[x]] = el.Of[x] >= 0
	}
	ops := opset.Union(seeds, algo.Filter(all, func(x int32) bool { return named[el.Of[x]] }))
	left := map[[2]int32]int{} // by key and element
	for _, x := range ops {
		if id := [2]int32{e.View.Key[x], el.Of[x]}; el.Does(x, spec.AccessAdd) {
			left[id]++
		} else if el.Does(x, spec.AccessTake) {
			left[id]--
		}
	}
	for _, n := range left {
		if n > 0 {
			return opset.Union(ops, algo.Filter(all, func(x int32) bool { return el.Does(x, spec.AccessUnknown) }))
		}
	}
	return ops
}

// SameElement lists the updates of one kind on the element of x, by call.
func (e *Explorer) SameElement(x int32, kind spec.AccessKind) []int32 {
	el := e.Elements
	return algo.Filter(e.Updates[e.View.Key[x]], func(y int32) bool { return el.Of[y] == el.Of[x] && el.Does(y, kind) })
}
