package models

import (
	"fmt"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/models/internal/decode"
)

// containerOf is what a fast path needs to know of a container; nil for one
// that does not start empty.
func containerOf[In, Out any](d spec.Discipline, initial int, access func(in In, out *Out) spec.Access) *spec.Container[In, Out] {
	if initial > 0 {
		return nil
	}
	return &spec.Container[In, Out]{Discipline: d, Access: access}
}

// describeElements returns the Elements of a container with the given initial elements. The model must then be sealed.
func describeElements[In any](
	initial []history.Value, access func(in In, out *history.Value) spec.Access,
) *spec.Elements[In, history.Value] {
	return &spec.Elements[In, history.Value]{Initial: asAny(initial), Access: access}
}

func asAny(elements []history.Value) []any {
	return algo.Map(elements, func(v history.Value) any { return v })
}

// elementOps names the operations of a queue, stack or priority queue: add adds an
// element, take takes out the next one, and "peek" sees it. An answer of null says
// that there was none.
type elementOps[In element] struct{ add, take string }

func (o elementOps[In]) readOnly(in In, out *history.Value) bool {
	f := QueueIn(in).F
	return f == "peek" || f == o.take && out != nil && *out == history.Null
}

func (o elementOps[In]) text(in In, out *history.Value) string {
	op := QueueIn(in)
	if op.F == o.add {
		return op.F + " " + op.Elem.Label()
	}
	return answered(op.F, out, "empty")
}

func (o elementOps[In]) access(in In, out *history.Value) spec.Access {
	switch f, elem := QueueIn(in).F, QueueIn(in).Elem; {
	case f == o.add && (elem == history.Null || out != nil && *out != history.Absent):
		return spec.Access{} // the step refuses it
	case f == o.add:
		return spec.Access{Kind: spec.AccessAdd, Value: elem}
	case out == nil && f == "peek":
		return spec.Access{Kind: spec.AccessNothing}
	case out == nil:
		return spec.Access{Kind: spec.AccessUnknown}
	case *out == history.Null:
		return spec.Access{Kind: spec.AccessEmpty}
	case f == "peek":
		return spec.Access{Kind: spec.AccessPeek, Value: *out}
	}
	return spec.Access{Kind: spec.AccessTake, Value: *out}
}

// element are the inputs of the containers.
type element interface {
	QueueIn | StackIn | PriorityIn | DequeIn
}

// elementsOf returns the elements of an initial list: none for null.
func elementsOf(initial history.Value) ([]history.Value, error) {
	if decode.IsNil(initial) {
		return nil, nil
	}
	if !decode.IsList(initial) {
		return nil, fmt.Errorf("want an array of elements, got %s", decode.Brief(initial))
	}
	elems, _ := initial.Elems()
	return elems, nil
}

// containerElements is elementsOf for containers whose empty answer has names.
func containerElements(initial history.Value) ([]history.Value, error) {
	elems, err := elementsOf(initial)
	if i := slices.IndexFunc(elems, history.IsEmptyName); i >= 0 {
		return nil, fmt.Errorf("%s cannot be an element: it means empty", decode.Brief(elems[i]))
	}
	return elems, err
}

// startingWith makes a container's model from the elements of its initial value.
func startingWith[M any](model func(elems ...history.Value) M) func(initial history.Value) (M, error) {
	return func(initial history.Value) (M, error) {
		elems, err := containerElements(initial)
		return model(elems...), err
	}
}
