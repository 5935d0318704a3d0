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

// SetIn is an input of set.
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
		tree(out.Elems).walk(func(elem history.Value, _ any) bool { return yield(elem) })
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

// changeAnswer is the optional answer of an add or remove, which says whether the set changed. saysUnchanged
// recognizes the operation's "no". Of all successes only a bare yes, such as true or 1, says that it changed. "OK"
// merely acknowledges, unless the history shows otherwise (decode.WhetherChanged).
func changeAnswer(saysUnchanged func(decode.Recorded) bool) decode.Shape {
	return decode.Custom("true or false, or 1 or 0", func(r decode.Recorded) (history.Value, bool) {
		switch {
		case r.Out == history.Absent, r.Repeats(), r.Out == r.In && r.Out.Kind() != history.KindBool:
			return history.Absent, true
		case r.Result() == history.ResultSucceeded && history.WordOf(r.Out) == history.WordYes:
			return history.True, true
		case saysUnchanged(r):
			return history.False, true
		}
		return history.Absent, r.Acknowledges()
	})
}

func saysRefused(r decode.Recorded) bool { return r.Result() == history.ResultRefused }

// containsAnswer says whether an element is in the set.
var containsAnswer = decode.Custom("true or false, or 1 or 0", func(r decode.Recorded) (history.Value, bool) {
	// Some stores return the element that they found, so the 0 of "contains 0" need not mean no.
	if r.Out == r.In && r.Out.Kind() != history.KindBool {
		return history.Absent, false
	}
	isMember := r.Result() == history.ResultSucceeded
	return history.Bool(isMember), isMember || r.SaysAbsent()
})

func setEntry() Entry {
	element := decode.Anything.Called("an element")
	answer := decode.To(func(yes history.Value) SetOut { return SetOut{Answer: yes} })
	ops := []decode.Operation[SetIn, SetOut]{{
		OpDoc: OpDoc{F: "add", Aliases: []string{"insert", "put", "sadd"}},
		Takes: element, Input: decode.From(SetAdd),
		Returns: changeAnswer(saysRefused).Noting("whether it was new; optional"), Output: answer,
		Asks: decode.WhetherChanged, Completion: decode.CompletionIsInput,
	}, {
		OpDoc: OpDoc{F: "remove", Aliases: []string{"delete", "del", "erase", "srem"}},
		Takes: element, Input: decode.From(SetRemove),
		Returns: changeAnswer(decode.Recorded.SaysAbsent).Noting("whether it was there; optional"), Output: answer,
		Asks: decode.WhetherChanged, Completion: decode.CompletionIsInput,
	}, {
		OpDoc: OpDoc{F: "contains", Aliases: []string{"has", "member", "exists", "sismember"}},
		Takes: element, Input: decode.From(SetContains),
		Returns: containsAnswer, Output: answer, Asks: decode.WhetherChanged,
	}, {
		OpDoc: OpDoc{F: "read", Aliases: []string{"get", "members", "elements", "smembers"}},
		Takes: decode.Nothing, Input: decode.Always(SetIn{F: "read"}),
		Returns: decode.OpaqueSet.Noting("all of them, in any order"), NilRead: true,
		Output: decode.To(func(all history.Value) SetOut {
			elems, _ := all.Elems()
			return SetElements(elems...)
		}),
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
