package decode

// This file has the rows that the models of queues, stacks and deques, and the queue analyses, share in their tables of
// operations. It also recognizes batches: a dequeue may return a list of the elements that it took in one step.

import (
	"pinyon/engine/history"
)

// ElementIn is the input of an operation on a queue, stack or deque: the operation's name, and the element that it
// adds, if any. Each model has a type of its own with these fields.
type ElementIn struct {
	F    string
	Elem history.Value
}

// elementIn is the constraint for the types that have the fields of ElementIn.
type elementIn interface {
	~struct {
		F    string
		Elem history.Value
	}
}

// Element is what is added to a container. It must not be a way to say "empty", from which it could not be told.
var Element = Anything.Where(`an element (not null, "empty", "EMPTY" or :empty, which mean empty)`,
	func(v history.Value) bool { return !history.IsEmptyName(v) })

// ElementOrEmpty is what is taken from a container. The normal form of every way to say "empty" is null.
var ElementOrEmpty = Custom("an element, or null for empty", func(r Recorded) (history.Value, bool) {
	if history.IsEmptyName(r.Out) {
		return history.Null, true
	}
	return r.Out, r.Out != history.Absent
})

// AddElementOp returns the operation f, which adds an element to a container and returns nothing.
func AddElementOp[In elementIn](f string, aliases ...string) Operation[In, history.Value] {
	return Operation[In, history.Value]{
		OpDoc:   OpDoc{F: f, Aliases: aliases},
		Takes:   Element,
		Input:   From(func(v history.Value) In { return In(ElementIn{F: f, Elem: v}) }),
		Returns: Done,
	}
}

// TakeElementOp returns the operation f, which has no input and returns an element of a container. which says which
// element that is, or is "".
func TakeElementOp[In elementIn](which, f string, aliases ...string) Operation[In, history.Value] {
	return Operation[In, history.Value]{
		OpDoc:   OpDoc{F: f, Aliases: aliases},
		Takes:   Nothing,
		Input:   Always(In(ElementIn{F: f})),
		Returns: ElementOrEmpty.Noting(which),
	}
}

// QueueOps returns enqueue, dequeue and peek, in that order.
func QueueOps[In elementIn]() []Operation[In, history.Value] {
	return []Operation[In, history.Value]{
		AddElementOp[In]("enqueue", "enq", "add", "offer", "push", "put", "send", "produce", "publish"),
		TakeElementOp[In]("", "dequeue", "deq", "remove", "poll", "pop", "take", "receive", "consume"),
		TakeElementOp[In]("", "peek", "front", "element"),
	}
}

// FindBatches returns the outputs of dequeues in h that are batches. A list is a batch unless that very list was
// enqueued, or was in the queue at the start, since an element may itself be a list.
func FindBatches(h *history.Raw, o Options) map[history.Value]bool {
	// turns an alias into the operation's own name
	nameOf := Namer(QueueOps[ElementIn]())
	batches := map[history.Value]bool{}
	for i := range h.Len() {
		if out := h.Out(i); IsList(out) && nameOf(h.F(i)) == "dequeue" {
			batches[out] = true
		}
	}
	// If h is only a part of the recording, an element may have been enqueued in the rest.
	for _, part := range []*history.Raw{h, o.Recording} {
		for i := 0; part != nil && len(batches) > 0 && i < part.Len(); i++ {
			if nameOf(part.F(i)) == "enqueue" {
				delete(batches, part.In(i))
				delete(batches, part.Out(i)) // a Jepsen enqueue may have its element only in its completion
			}
		}
	}
	for _, initial := range []history.Value{o.Initial, h.Header.Initial} {
		elems, _ := initial.Elems()
		for _, v := range elems {
			delete(batches, v)
		}
	}
	return batches
}

// IsList reports whether v is an array or a set.
func IsList(v history.Value) bool {
	return v.Kind() == history.KindArray || v.Kind() == history.KindSet
}
