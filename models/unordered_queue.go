package models

import (
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/traits"
)

// UnorderedQueue hands out its elements in any order, and starts with the given
// ones; Enqueue, Dequeue and Peek make its inputs. A dequeue takes any element,
// and a peek shows any; either answers null exactly when there is none. A
// dequeue whose answer is not known may have taken any, so its step yields a
// state for each.
func UnorderedQueue(initial ...history.Value) spec.Model[Tree[Pile], QueueIn, history.Value] {
	ops := elementOps[QueueIn]{"enqueue", "dequeue"}
	var first Tree[Pile]
	for _, v := range initial {
		first = pile(first, v, v, 1)
	}
	return spec.Model[Tree[Pile], QueueIn, history.Value]{
		Name: "unordered-queue", Family: traits.Container,
		Init:     func() Tree[Pile] { return first },
		Steps:    unorderedSteps,
		ReadOnly: ops.readOnly,
		Text:     ops.text,
		Describe: describePiles,
		Elements: describeElements(initial, ops.access),

		Refusable: func(in QueueIn, out *history.Value) bool { return out != nil && in.F != "enqueue" },
		Why:       unorderedWhy,
	}.Sealed()
}

func unorderedSteps(s Tree[Pile], in QueueIn, out *history.Value) []Tree[Pile] {
	switch in.F {
	case "enqueue":
		if in.Elem == history.Null {
			panic("cannot enqueue null: it means that the queue is empty")
		}
		return []Tree[Pile]{pile(s, in.Elem, in.Elem, 1)}
	case "peek", "dequeue":
	default:
		panic(noSuch("unordered-queue", in.F))
	}
	switch {
	case s.empty() && (out == nil || *out == history.Null), in.F == "peek" && out == nil:
		return []Tree[Pile]{s}
	case out == nil:
		var next []Tree[Pile]
		for v := range s.All() {
			next = append(next, pile(s, v, v, -1))
		}
		return next
	case !s.has(*out):
		return nil
	case in.F == "peek":
		return []Tree[Pile]{s}
	}
	return []Tree[Pile]{pile(s, *out, *out, -1)}
}

func unorderedQueueEntry() Entry {
	e := Entry{
		Name:    "unordered-queue",
		Doc:     "A queue that returns its elements in any order, also in batches. Many pending dequeues make the check slow. With unordered-queue:capacity=8 it can be full.",
		Initial: "The queue starts empty. To change that, give --init an array of elements.",
		Traits:  traits.Of{Family: traits.Container},
	}
	e.options = []option{capacityOption(e, queueOps(), UnorderedQueue, countPiles)}
	return batchingEntry(e, UnorderedQueue, unorderedQueueWithPendingBatches)
}
