package scope

import (
	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// elements says which element of a queue, stack or set each operation is about.
// Leave out every operation on one element, and a linearization stays one.
type elements struct {
	Of     []int32           // by operation, the number of its element; -1 if none, or not known
	Access []spec.AccessKind // by operation, whether it adds, takes, peeks or finds nothing; nil for a set
	Opaque []bool            // by operation, whether it may see or change every element
}

func newElements(m spec.Machine, v *history.View) *elements {
	switch can := spec.CapabilitiesOf(m); {
	case can.Containers != nil:
		a := can.Containers.Accesses()
		el := &elements{Of: a.Value, Access: a.Kind, Opaque: make([]bool, v.N)}
		for x, kind := range a.Kind {
			el.Opaque[x] = a.Discipline == spec.ByIndex || kind == spec.AccessOther || kind == spec.AccessUnknown && !v.Info[x]
		}
		return el
	case can.Effects != nil:
		if members := can.Effects.Members(); members != nil {
			el := &elements{Of: members.Member, Opaque: make([]bool, v.N)}
			for x, kind := range members.Kind {
				el.Opaque[x] = kind == spec.MemberOther
			}
			return el
		}
	}
	return nil
}

// Does reports whether x is this kind of access to a queue or stack. el may be nil.
func (el *elements) Does(x int32, kind spec.AccessKind) bool {
	return el != nil && el.Access != nil && el.Access[x] == kind
}
