package anomaly

import (
	"fmt"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// elements says which element of a queue, stack or set each operation is about.
// Leave out every operation on one element, and a linearization stays one.
type elements struct {
	of     []int32           // -1: none, or not known
	access []spec.AccessKind // nil for a set
	opaque []bool            // it may see or change every element
}

func newElements(m spec.Machine, v *history.View) *elements {
	switch can := spec.CapabilitiesOf(m); {
	case can.Containers != nil:
		a := can.Containers.Accesses()
		el := &elements{of: a.Value, access: a.Kind, opaque: make([]bool, v.N)}
		for x, kind := range a.Kind {
			el.opaque[x] = a.Discipline == spec.ByIndex || kind == spec.AccessOther || kind == spec.AccessUnknown && !v.Info[x]
		}
		return el
	case can.Effects != nil:
		if members := can.Effects.Members(); members != nil {
			el := &elements{of: members.Member, opaque: make([]bool, v.N)}
			for x, kind := range members.Kind {
				el.opaque[x] = kind == spec.MemberOther
			}
			return el
		}
	}
	return nil
}

func (el *elements) does(x int32, kind spec.AccessKind) bool {
	return el != nil && el.access != nil && el.access[x] == kind
}

// withElements adds the updates of the elements that the seeds name. It adds the
// pending takes, too, if there is an element left for them to have taken.
func (e *explainer) withElements(seeds []int32) []int32 {
	el, all := e.elements, e.withUpdates(seeds)
	e.work -= len(all) / 8
	if slices.ContainsFunc(all, func(x int32) bool { return el.opaque[x] }) {
		return all
	}
	named := map[int32]bool{}
	for _, x := range seeds {
		named[el.of[x]] = el.of[x] >= 0
	}
	ops := union(seeds, filter(all, func(x int32) bool { return named[el.of[x]] }))
	left := map[[2]int32]int{} // by key and element
	for _, x := range ops {
		if id := [2]int32{e.v.Key[x], el.of[x]}; el.does(x, spec.AccessAdd) {
			left[id]++
		} else if el.does(x, spec.AccessTake) {
			left[id]--
		}
	}
	for _, n := range left {
		if n > 0 {
			return union(ops, filter(all, func(x int32) bool { return el.does(x, spec.AccessUnknown) }))
		}
	}
	return ops
}

// sameElement lists the updates of one kind on the element of x, by call.
func (e *explainer) sameElement(x int32, kind spec.AccessKind) []int32 {
	el := e.elements
	return filter(e.updates[e.v.Key[x]], func(y int32) bool { return el.of[y] == el.of[x] && el.does(y, kind) })
}

// duplicate fits an element that was added once and taken twice.
func (e *explainer) duplicate() *story {
	for _, x := range e.culprits() {
		if !e.elements.does(x, spec.AccessTake) {
			continue
		}
		adds, takes := e.sameElement(x, spec.AccessAdd), e.returns(e.sameElement(x, spec.AccessTake))
		if len(adds) != 1 || len(takes) < 2 {
			continue
		}
		s := e.newStory(DuplicateElement, takes[1], adds[0], takes[0], takes[1])
		s.links = []link{
			valueLink(adds[0], takes[0]),
			closing(takes[1], takes[0], "but "+fromName+" took the same element as "+toName),
		}
		s.conclusion = fmt.Sprintf("%s and %s returned the same element, but it was added only once.", s.ref(takes[0]), s.ref(takes[1]))
		return s
	}
	return nil
}
