package models

import (
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

// QueueIn is an input of queue.
type QueueIn struct {
	F    string
	Elem history.Value
}

// Enqueue adds v at the end. Null cannot be an element: it is the answer of an
// empty queue.
func Enqueue(v history.Value) QueueIn { return QueueIn{"enqueue", v} }

// Dequeue takes the first element; null when there is none.
func Dequeue() QueueIn { return QueueIn{F: "dequeue"} }

// Queue is first in, first out, and starts with the given elements, first one
// first.
func Queue(initial ...history.Value) spec.Model[Run, QueueIn, history.Value] {
	ops := elementOps[QueueIn]{"enqueue", "dequeue"}
	first := RunOf(initial...)
	return spec.Model[Run, QueueIn, history.Value]{
		Name: "queue", Family: traits.Container,
		Init:      func() Run { return first },
		Apply:     queueApply,
		States:    func() spec.States[Run] { return newByHash(Run.hash, sameRun) },
		ReadOnly:  ops.readOnly,
		Text:      ops.text,
		Describe:  func(s Run) string { return listed("[", s.n, s.words(), " ", "]") },
		Container: containerOf(spec.FIFO, len(initial), ops.access),
		Elements:  describeElements(initial, ops.access),

		Refusable: returnsValue[QueueIn],
	}.Sealed()
}

func queueApply(s Run, in QueueIn) (next Run, out history.Value, ok bool) {
	if in.F == "enqueue" {
		if in.Elem == history.Null {
			panic("cannot enqueue null: it means that the queue is empty")
		}
		return s.push(in.Elem), history.Absent, true
	}
	front := history.Null
	if s.n > 0 {
		front = s.At(0)
	}
	switch in.F {
	case "peek":
		return s, front, true
	case "dequeue":
		return s.drop(1), front, true
	}
	panic(noSuch("queue", in.F))
}

func queueOps() []decode.Operation[QueueIn, history.Value] { return decode.QueueOps[QueueIn]() }

func queueEntry() Entry {
	e := Entry{
		Name:    "queue",
		Doc:     "First in, first out. A dequeue may return a batch: a list of the elements that it took in one step. With queue:capacity=8 it can be full.",
		Initial: "The queue starts empty. To change that, give --init an array of elements, front first.",
		Traits:  traits.Of{Family: traits.Container},
	}
	e.options = []option{capacityOption(e, queueOps(), Queue, Run.Len)}
	return batchingEntry(e, Queue, queueWithPendingBatches)
}
