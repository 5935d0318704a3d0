package models

import (
	"fmt"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

// lists is the store of the model list-append. It holds the initial lists: an array for each of some keys, or one for
// all. Other lists start empty.
type lists struct{ initials }

// listsByKey is its state, which holds the lists that were appended to.
type listsByKey = Tree[List[history.Value]]

func (l lists) first(key history.Value) history.Value { return l.initialValue(key) }

func (l lists) get(s listsByKey, key history.Value) List[history.Value] {
	if s.has(key) {
		return s.Get(key)
	}
	elems, _ := l.initialValue(key).Elems()
	return ListOf(elems...)
}

func (l lists) update(s listsByKey, step *spec.CellStep) listsByKey {
	return s.put(step.Key, l.get(s, step.Key).push(step.Value))
}

func (l lists) fits(s listsByKey, read *spec.CellStep) bool {
	return slices.Equal(l.get(s, read.Key).Slice(), read.List)
}

func (l lists) describe(s listsByKey) string {
	for _, m := range unnamed(l.initial, s) {
		elems, _ := m.Value.Elems()
		s = s.put(m.Key, ListOf(elems...))
	}
	return describePairs(s)
}

func listStepText(s *spec.CellStep, answered bool) string {
	switch {
	case s.Kind.Updates():
		return "append " + s.Value.Label() + " to " + s.Key.Label()
	case answered:
		labels := algo.Map(s.List[:min(len(s.List), maxShown+1)], history.Value.Label)
		return "read " + s.Key.Label() + " = " + listed("[", len(s.List), slices.Values(labels), " ", "]")
	}
	return "read " + s.Key.Label()
}

func listAppendEntry() Entry {
	return entry(Entry{
		Name: "list-append",
		Doc:  "Atomic transactions that append to lists and read them. Linearizable here means strictly serializable.",
		Initial: "Every list starts empty. " +
			"To change that, give --init an object with an array for each key, or one array for all keys.",
		Traits: traits.Of{Family: traits.List, Retention: traits.KeepsElements,
			Workload: traits.Workload{WriteStep: "append"}},
		NeverSplit: true,
	}, listFormat.operationTable(", null for an empty list", "append"), func(initial history.Value) (m spec.Model[listsByKey, history.Literal, history.Literal], err error) {
		ms, ok := initial.Members()
		if !ok && !decode.IsNil(initial) && initial.Kind() != history.KindArray {
			return m, fmt.Errorf("want an object of arrays by key, or one array for all keys, got %s", decode.Brief(initial))
		}
		for _, list := range ms {
			if list.Value.Kind() != history.KindArray {
				return m, fmt.Errorf("want an array under %s, got %s", list.Key.Label(), decode.Brief(list.Value))
			}
		}
		m = txnModel("list-append", listFormat, lists{initialsOf(initial)})
		m.Text = listFormat.text(listStepText)
		return m, nil
	})
}
