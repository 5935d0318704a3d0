package models

import (
	"iter"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/traits"
	"pinyon/models/internal/analysis"
	"pinyon/models/internal/decode"
)

// SetIn is an input of set; SetAdd, SetRemove, SetContains and SetRead make
// one.
type SetIn struct {
	F    string
	Elem history.Value
}

// SetOut is an output of set; SetAnswer or SetElements makes one.
type SetOut struct {
	Answer history.Value // of add, remove and contains: true or false
	Elems  Map           // of read: the elements, as keys
}

// SetAdd adds v; the answer says whether it was new.
func SetAdd(v history.Value) SetIn { return SetIn{"add", v} }

// SetRemove removes v; the answer says whether it was there.
func SetRemove(v history.Value) SetIn { return SetIn{"remove", v} }

// SetContains asks whether v is there.
func SetContains(v history.Value) SetIn { return SetIn{"contains", v} }

// SetRead asks for all elements.
func SetRead() SetIn { return SetIn{F: "read"} }

// SetAnswer is the output of add, remove and contains.
func SetAnswer(yes bool) SetOut { return SetOut{Answer: history.Bool(yes)} }

// SetElements is the output of read. A set holds nothing twice, so no read can
// have returned a list with repetitions.
func SetElements(vs ...history.Value) SetOut {
	m := mapOf(vs)
	if m.Len() < len(vs) {
		return SetOut{Answer: history.Array(vs...)}
	}
	return SetOut{Elems: m}
}

func mapOf(vs []history.Value) Map {
	return mapFrom(algo.Map(vs, func(v history.Value) history.Member { return history.Member{Key: v, Value: history.True} }))
}

// Set is a set of values that starts with the given ones.
func Set(initial ...history.Value) spec.Model[Map, SetIn, SetOut] {
	first := mapOf(initial)
	return spec.Model[Map, SetIn, SetOut]{
		Name: "set", Family: traits.Set,
		Init:  func() Map { return first },
		Apply: setApply,
		ReadOnly: func(in SetIn, out *SetOut) bool {
			return in.F == "read" || in.F == "contains" || out != nil && out.Answer == history.False
		},
		Text: setText,
		Describe: func(s Map) string {
			return listed("{", s.Len(), keyLabels(s), " ", "}")
		},
		Members: &spec.Members[SetIn, SetOut]{Use: setUse, List: setList, Initial: func(member any) bool {
			return first.Get(member.(history.Value)) != history.Absent
		}},

		Refusable: hasOutput[SetIn, SetOut],
		Why:       setWhy,
	}
}

// setUse is what an operation does to one element of a set. A read of the whole
// set is about all of them.
func setUse(in SetIn, out *SetOut) spec.MemberUse {
	use := spec.MemberUse{Member: in.Elem}
	yes := out != nil && out.Answer == history.True
	switch {
	case out == nil && in.F == "add":
		use.Kind = spec.MemberPut
	case out == nil && in.F == "remove":
		use.Kind = spec.MemberDrop
	case out == nil:
		use.Kind = spec.MemberNothing
	case out.Elems != (Map{}) || !yes && out.Answer != history.False:
		// A read, or the step refuses it.
	case in.F == "add" && yes:
		use.Kind = spec.MemberEnter
	case in.F == "remove" && yes:
		use.Kind = spec.MemberLeave
	case in.F == "remove", in.F == "contains" && !yes:
		use.Kind = spec.MemberOut
	case in.F == "add", in.F == "contains":
		use.Kind = spec.MemberIn
	}
	return use
}

// setList yields the elements that a read returned.
func setList(in SetIn, out *SetOut) iter.Seq[any] {
	if in.F != "read" || out == nil || out.Answer != history.Absent {
		return nil
	}
	return func(yield func(any) bool) {
		for v := range out.Elems.All() {
			if !yield(v) {
				return
			}
		}
	}
}

func setApply(s Map, in SetIn) (next Map, out SetOut, ok bool) {
	has := s.Get(in.Elem) != history.Absent
	switch in.F {
	case "add":
		if has {
			return s, SetAnswer(false), true
		}
		return s.put(in.Elem, history.True), SetAnswer(true), true
	case "remove":
		return s.remove(in.Elem), SetAnswer(has), true
	case "contains":
		return s, SetAnswer(has), true
	case "read":
		return s, SetOut{Elems: s}, true
	}
	panic(noSuch("set", in.F))
}

// keyLabels yields the keys of m as people write them.
func keyLabels[V comparable](m Tree[V]) iter.Seq[string] {
	return func(yield func(string) bool) {
		tree(m).walk(func(key history.Value, _ any) bool { return yield(key.Label()) })
	}
}

func setText(in SetIn, out *SetOut) string {
	switch {
	case in.F != "read" && out == nil && in.F == "add":
		return "add " + in.Elem.Label() // most stores do not answer
	case in.F != "read" && out == nil:
		return answered(in.F+" "+in.Elem.Label(), nil, "")
	case in.F != "read":
		return answered(in.F+" "+in.Elem.Label(), &out.Answer, "null")
	case out == nil:
		return "read (no answer)"
	case out.Answer != history.Absent:
		return "read = " + out.Answer.Label()
	}
	return "read = " + listed("{", out.Elems.Len(), keyLabels(out.Elems), " ", "}")
}

// changeOutput decodes the optional answer of an add or remove, which says whether the set changed. saysUnchanged
// recognizes the operation's "no". Of all successes only true and 1 say that it changed; "OK" merely acknowledges.
//
//go:noinline
func changeOutput(saysUnchanged func(decode.Recorded) bool) func(decode.Recorded) (SetOut, bool, string) {
	return func(r decode.Recorded) (out SetOut, known bool, want string) {
		switch {
		case r.Repeats(), r.Out.Kind() != history.KindBool && r.Acknowledges():
			return out, false, ""
		case r.Result() == history.ResultSucceeded:
			return SetAnswer(true), true, ""
		case saysUnchanged(r):
			return SetAnswer(false), true, ""
		}
		return out, false, "true or false, or 1 or 0"
	}
}

func saysRefused(r decode.Recorded) bool { return r.Result() == history.ResultRefused }

func containsOutput(r decode.Recorded) (out SetOut, known bool, want string) {
	// Some stores return the element that they found, so the 0 of "contains 0" need not mean no.
	if r.Out == r.In && r.Out.Kind() != history.KindBool {
		return out, false, "true or false"
	}
	isMember := r.Result() == history.ResultSucceeded
	return SetAnswer(isMember), true, decode.Unless(isMember || r.SaysAbsent(), "true or false, or 1 or 0")
}

func setElementsOutput(r decode.Recorded) (out SetOut, known bool, want string) {
	if k := r.Out.Kind(); k != history.KindArray && k != history.KindSet && r.Out != history.Null {
		return out, false, "an array or set of the elements"
	}
	elems, _ := r.Out.Elems()
	return SetElements(elems...), true, ""
}

func setEntry() Entry {
	ops := []decode.Operation[SetIn, SetOut]{{
		OpDoc: OpDoc{F: "add", Aliases: []string{"insert", "put", "sadd"}, In: "an element", Out: "true or 1 when it was new, else false or 0; optional"},
		Input: decode.AnyInput(SetAdd), Output: changeOutput(saysRefused), Asks: decode.WhetherChanged, Completion: decode.CompletionIsInput,
	}, {
		OpDoc: OpDoc{F: "remove", Aliases: []string{"delete", "del", "erase", "srem"}, In: "an element", Out: "true or 1 when it was there, else false or 0; optional"},
		Input: decode.AnyInput(SetRemove), Output: changeOutput(decode.Recorded.SaysAbsent), Asks: decode.WhetherChanged, Completion: decode.CompletionIsInput,
	}, {
		OpDoc: OpDoc{F: "contains", Aliases: []string{"has", "member", "exists", "sismember"}, In: "an element", Out: "true or false, or 1 or 0"},
		Input: decode.AnyInput(SetContains), Output: containsOutput, Asks: decode.WhetherChanged,
	}, {
		OpDoc: OpDoc{F: "read", Aliases: []string{"get", "members", "elements", "smembers"}, Out: "all elements, in any order"},
		Input: decode.NoInput(SetRead()), Output: setElementsOutput, NilRead: true,
	}}
	return entry(Entry{
		Name:        "set",
		Doc:         "A set of values.",
		Initial:     "The set starts empty. To change that, give --init an array of elements.",
		fromUnknown: learning(learnSet),
		Traits: traits.Of{Family: traits.Set, Retention: traits.KeepsElements,
			Inference: traits.Inference{Ties: []traits.Tie{analysis.LikeSetFinal}}},
	}, ops, func(initial history.Value) (m spec.Model[Map, SetIn, SetOut], err error) {
		elems, err := elementsOf(initial)
		return Set(elems...), err
	})
}
