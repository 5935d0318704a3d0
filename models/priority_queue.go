package models

import (
	"cmp"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

// PriorityIn is an input of priority-queue.
type PriorityIn struct {
	F    string
	Elem history.Value
}

// Pile is how often a container holds an element.
type Pile struct {
	Elem history.Value
	N    int
}

// PriorityQueue returns its greatest element first and starts with the given
// ones. Numbers are ordered by value, then come strings, then arrays element by
// element, so that [priority, element] works; everything else comes last. Among
// numbers of one value the decimal is the greater: 1.0 is above 1. The state
// holds each element with how often it is there, under a key that sorts.
func PriorityQueue(initial ...history.Value) spec.Model[Tree[Pile], PriorityIn, history.Value] {
	return priorityQueue(false, initial)
}

// priorityQueue is PriorityQueue, or with least one that returns its least element first.
func priorityQueue(least bool, initial []history.Value) spec.Model[Tree[Pile], PriorityIn, history.Value] {
	ops := elementOps[PriorityIn]{"insert", "poll"}
	var first Tree[Pile]
	for _, v := range initial {
		first = pile(first, priorityKey(v), v, 1)
	}
	elements := containerOf(spec.ByPriority, len(initial), ops.access)
	if elements != nil {
		elements.Compare = func(a, b any) int {
			if least {
				a, b = b, a
			}
			return comparePriorities(a.(history.Value), b.(history.Value))
		}
	}
	return spec.Model[Tree[Pile], PriorityIn, history.Value]{
		Name: "priority-queue", Family: traits.Container,
		Init: func() Tree[Pile] { return first },
		Apply: func(s Tree[Pile], in PriorityIn) (Tree[Pile], history.Value, bool) {
			return priorityApply(s, in, least)
		},
		ReadOnly:  ops.readOnly,
		Text:      ops.text,
		Describe:  describePiles,
		Container: elements,
		Elements:  describeElements(initial, ops.access),

		Refusable: returnsValue[PriorityIn],
	}.Sealed()
}

// comparePriorities orders two elements as their keys do.
func comparePriorities(a, b history.Value) int {
	if a.Kind() == history.KindInt && b.Kind() == history.KindInt {
		return decode.CompareNumbers(a, b)
	}
	return strings.Compare(a.SortKey()+a.Text(), b.SortKey()+b.Text())
}

// priorityKey sorts as v does; the text behind it tells apart what sorts alike.
func priorityKey(v history.Value) history.Value { return history.String(v.SortKey() + v.Text()) }

// pile returns s with n more (or fewer) of v.
func pile(s Tree[Pile], key, v history.Value, n int) Tree[Pile] {
	n += s.Get(key).N
	if n == 0 {
		return s.remove(key)
	}
	return s.put(key, Pile{v, n})
}

// describePiles writes the elements in the order of their keys.
func describePiles(s Tree[Pile]) string {
	return listed("{", countPiles(s), func(yield func(string) bool) {
		for _, p := range s.All() {
			for range p.N {
				if !yield(p.Elem.Label()) {
					return
				}
			}
		}
	}, " ", "}")
}

func priorityApply(s Tree[Pile], in PriorityIn, least bool) (next Tree[Pile], out history.Value, ok bool) {
	if in.F == "insert" {
		if in.Elem == history.Null {
			panic("cannot insert null: it means that the queue is empty")
		}
		return pile(s, priorityKey(in.Elem), in.Elem, 1), history.Absent, true
	}
	key, top := s.last()
	if least {
		for key, top = range s.All() {
			break
		}
	}
	out = cmp.Or(top.Elem, history.Null)
	switch {
	case in.F == "poll" && !s.empty():
		return pile(s, key, top.Elem, -1), out, true
	case in.F == "peek" || in.F == "poll":
		return s, out, true
	}
	panic(noSuch("priority-queue", in.F))
}

func priorityQueueEntry() Entry { return priorityQueueWith("priority-queue", false) }

func priorityQueueWith(name string, least bool) Entry {
	first, end := "the greatest", "max"
	if least {
		first, end = "the least", "min"
	}
	ops := []decode.Operation[PriorityIn, history.Value]{
		decode.AddElementOp[PriorityIn]("insert", "offer", "add", "enqueue", "push", "put"),
		decode.TakeElementOp[PriorityIn](first, "poll", "remove", "dequeue", "delete-"+end, "pop", "take", "extract-"+end),
		decode.TakeElementOp[PriorityIn](first, "peek", end, "top"),
	}
	e := Entry{
		Name: name,
		Doc: "Greatest element first: numbers by value, then strings, then arrays element by element, such as [priority, element]. " +
			"With priority-queue:min, least first. With priority-queue:capacity=8 it can be full.",
		Initial: "The queue starts empty. To change that, give --init an array of elements.",
		Traits:  traits.Of{Family: traits.Container},
		prepare: decode.IgnoreMessageIDs("insert"),
	}
	model := func(elems ...history.Value) spec.Model[Tree[Pile], PriorityIn, history.Value] {
		m := priorityQueue(least, elems)
		m.Name = name
		return m
	}
	e.options = []option{capacityOption(e, ops, model, countPiles)}
	if !least {
		e.options = append(e.options, wordOption("min", func(name string) Entry { return priorityQueueWith(name, true) }))
	}
	return entry(e, ops, startingWith(model))
}
