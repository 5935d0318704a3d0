package models

import (
	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// containerOf is what a fast path needs to know of a container; nil for one
// that does not start empty.
func containerOf[In, Out any](d spec.Discipline, initial int, access func(in In, out *Out) spec.Access) *spec.Container[In, Out] {
	if initial > 0 {
		return nil
	}
	return &spec.Container[In, Out]{Discipline: d, Access: access}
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

// putting is the row of an operation that adds an element.
func putting[In element](f string, aliases ...string) operation[In, history.Value] {
	in := elementInput(func(v history.Value) In { return In(QueueIn{f, v}) })
	return operation[In, history.Value]{OpDoc: OpDoc{F: f, Aliases: aliases, In: "an element"}, in: in, out: noOutput[history.Value]}
}

// taking is the row of an operation that returns one; doc says which.
func taking[In element](doc, f string, aliases ...string) operation[In, history.Value] {
	return operation[In, history.Value]{OpDoc: OpDoc{F: f, Aliases: aliases, Out: doc}, in: noInput(In(QueueIn{F: f})), out: elementOutput}
}
