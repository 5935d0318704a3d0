package spec

// This file lets a model describe a container that the fast paths cannot decide, such as a deque or a bounded queue.
// The description says only which elements go in and come out. That is enough to notice an element that came out more
// often than it went in.

// Elements describes a container from which no element comes out unless it was there at the start or has been added,
// and from which each copy is removed at most once. It claims nothing about the order of the elements. A model with a
// Container needs none.
type Elements[In, Out any] struct {
	// Initial are the elements at the start, each as often as the container has it.
	Initial []any
	// Access is as in Container. An AccessTake that removes several elements has them in List, in place of a Value.
	Access func(in In, out *Out) Access

	of *behavior // see seal.go
}

// ElementsOf returns what the operations of m do according to the model's Elements. The result has no Discipline. It is
// nil if the model has no Elements, or if m is neither the model's own Machine nor Deterministic of that.
func ElementsOf(m Machine) *Accesses {
	t := baseMachine(WithoutSets(m))
	if t == nil || t.model.elementAccess == nil || t.start != nil {
		return nil
	}
	return t.accesses(&Container[any, any]{}, t.model.elementAccess, t.model.initialElements)
}
