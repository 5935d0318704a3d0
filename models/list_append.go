package models

import (
	"cmp"
	"fmt"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

// ListStep is one step of a list-append transaction.
type ListStep struct {
	Append bool
	Key    history.Value
	Elem   history.Value       // of an append
	List   List[history.Value] // of a read: what it saw, in an output
}

// SawList is the read of a list as it stands in an output: it saw vs.
func SawList(key history.Value, vs ...history.Value) ListStep {
	return ListStep{Key: key, List: ListOf(vs...)}
}

// ListAppend is a set of lists, appended to and read by transactions: all steps
// of one, in order, are a single atomic step, so that linearizable means
// strictly serializable. A read sees what the same transaction appended before
// it. initial is an object or map of arrays by key; other lists are empty. An
// array is the start of all lists. The input is a list of appends and reads, and the output the same with SawList.
func ListAppend(initial history.Value) spec.Model[Tree[List[history.Value]], List[ListStep], List[ListStep]] {
	l := lists{initialsOf(initial)}
	return spec.Model[Tree[List[history.Value]], List[ListStep], List[ListStep]]{
		Name: "list-append", Family: traits.List,
		Init:  func() Tree[List[history.Value]] { return Tree[List[history.Value]]{} },
		Apply: l.apply,
		ReadOnly: func(in List[ListStep], _ *List[ListStep]) bool {
			return !slices.ContainsFunc(in.Slice(), func(s ListStep) bool { return s.Append })
		},
		Cells:    l.cells(),
		Text:     listAppendText,
		Describe: l.describe,

		Refusable: func(in List[ListStep], out *List[ListStep]) bool {
			return out != nil && slices.ContainsFunc(in.Slice(), func(s ListStep) bool { return !s.Append })
		},
		Why: l.why,
	}.Sealed()
}

// lists holds the initial lists; a state holds those that were appended to.
type lists struct{ initials }

func (l lists) get(s Tree[List[history.Value]], key history.Value) List[history.Value] {
	if s.has(key) {
		return s.Get(key)
	}
	elems, _ := l.initialValue(key).Elems()
	return ListOf(elems...)
}

func (l lists) apply(s Tree[List[history.Value]], in List[ListStep]) (next Tree[List[history.Value]], out List[ListStep], ok bool) {
	for _, step := range in.Slice() {
		if step.Append {
			s = s.put(step.Key, l.get(s, step.Key).push(step.Elem))
		} else {
			step.List = l.get(s, step.Key)
		}
		out = out.push(step)
	}
	return s, out, true
}

func (l lists) describe(s Tree[List[history.Value]]) string {
	for _, m := range unnamed(l.initial, s) {
		elems, _ := m.Value.Elems()
		s = s.put(m.Key, ListOf(elems...))
	}
	return listed("{", s.Len(), pairLabels(s), ", ", "}")
}

func listAppendText(in List[ListStep], out *List[ListStep]) string {
	return txnText(cmp.Or(out, &in).Slice(), out != nil, func(s ListStep) (words string, reads bool) {
		return listStepText(s.Append, s.Key, s.Elem, s.List.Slice(), out != nil), !s.Append
	})
}

// recordedListText is listAppendText without the cost of making a List of each result. A proof needs the text of every
// operation.
func recordedListText(in history.Literal, out *history.Literal) string {
	steps := listFormat.parse(nil, *cmp.Or(out, &in), out != nil)
	return txnText(steps, out != nil, func(s spec.CellStep) (words string, reads bool) {
		return listStepText(s.Kind.Updates(), s.Key, s.Value, s.List, out != nil), !s.Kind.Updates()
	})
}

func listStepText(isAppend bool, key, elem history.Value, result []history.Value, isAnswered bool) string {
	switch {
	case isAppend:
		return "append " + elem.Label() + " to " + key.Label()
	case isAnswered:
		labels := algo.Map(result[:min(len(result), maxShown+1)], history.Value.Label)
		return "read " + key.Label() + " = " + listed("[", len(result), slices.Values(labels), " ", "]")
	}
	return "read " + key.Label()
}

func listAppendEntry() Entry {
	type state = Tree[List[history.Value]]
	return entry(Entry{
		Name: "list-append",
		Doc:  "Atomic transactions that append to lists and read them. Linearizable here means strictly serializable.",
		Initial: "Every list starts empty. " +
			"To change that, give --init an object with an array for each key, or one array for all keys.",
		Traits: traits.Of{Family: traits.List, Retention: traits.KeepsElements,
			Workload: traits.Workload{WriteStep: "append"}},
		NeverSplit: true,
	}, listFormat.operationTable(", null for an empty list", "append"), func(initial history.Value) (m spec.Model[state, history.Literal, history.Literal], err error) {
		ms, ok := initial.Members()
		if !ok && !decode.IsNil(initial) && initial.Kind() != history.KindArray {
			return m, fmt.Errorf("want an object of arrays by key, or one array for all keys, got %s", decode.Brief(initial))
		}
		for _, list := range ms {
			if list.Value.Kind() != history.KindArray {
				return m, fmt.Errorf("want an array under %s, got %s", list.Key.Label(), decode.Brief(list.Value))
			}
		}
		m = asRecorded(listFormat, ListAppend(initial), func(s spec.CellStep, _ bool) ListStep {
			return ListStep{Append: s.Kind.Updates(), Key: s.Key, Elem: s.Value, List: ListOf(s.List...)}
		})
		m.Text = recordedListText
		return m, nil
	})
}
