package models

import (
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

// StackIn is an input of stack.
type StackIn struct {
	F    string
	Elem history.Value
}

// Stack is last in, first out, and starts with the given elements, the top one
// last.
func Stack(initial ...history.Value) spec.Model[List[history.Value], StackIn, history.Value] {
	ops := elementOps[StackIn]{"push", "pop"}
	first := ListOf(initial...)
	return spec.Model[List[history.Value], StackIn, history.Value]{
		Name: "stack", Family: traits.Container,
		Init:      func() List[history.Value] { return first },
		Apply:     stackApply,
		ReadOnly:  ops.readOnly,
		Text:      ops.text,
		Describe:  label[List[history.Value]],
		Container: containerOf(spec.LIFO, len(initial), ops.access),
		Elements:  describeElements(initial, ops.access),

		Refusable: returnsValue[StackIn],
	}.Sealed()
}

func stackApply(s List[history.Value], in StackIn) (next List[history.Value], out history.Value, ok bool) {
	if in.F == "push" {
		if in.Elem == history.Null {
			panic("cannot push null: it means that the stack is empty")
		}
		return s.push(in.Elem), history.Absent, true
	}
	rest, top := s.pop()
	if s.Len() == 0 {
		top = history.Null
	}
	switch in.F {
	case "peek":
		return s, top, true
	case "pop":
		return rest, top, true
	}
	panic(noSuch("stack", in.F))
}

func stackEntry() Entry {
	ops := []decode.Operation[StackIn, history.Value]{
		decode.AddElementOp[StackIn]("push", "add", "offer"),
		decode.TakeElementOp[StackIn]("", "pop", "remove", "poll"),
		decode.TakeElementOp[StackIn]("", "peek", "top"),
	}
	return entry(Entry{
		Name:    "stack",
		Doc:     "Last in, first out.",
		Initial: "The stack starts empty. To change that, give --init an array of elements, top last.",
		Traits: traits.Of{
			Family: traits.Container, FromBack: []string{"pop", "peek"},
			Inference: traits.Inference{Rival: "queue"}, // which has push and pop in some languages
		},
	}, ops, startingWith(Stack))
}
