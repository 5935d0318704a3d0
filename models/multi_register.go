package models

import (
	"cmp"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

// txns reads and changes a set of registers. Its state is a Map of the keys that differ from their initial values.
type txns struct {
	initials
	zero history.Value // what a key holds in place of null; Absent for a plain register
}

// initials is what the keys of a transactional model hold at first.
type initials struct {
	initial []history.Member
	byKey   map[history.Value]history.Value // the same
	all     history.Value                   // in place of initial; Absent if there is none
	isEmpty bool                            // given as {}
}

// initialsOf takes an object or map by key, or one value for all keys.
func initialsOf(v history.Value) initials {
	if members, byKey := v.Members(); byKey || decode.IsNil(v) {
		i := initials{initial: members, byKey: make(map[history.Value]history.Value, len(members))}
		i.isEmpty = byKey && len(members) == 0
		for _, m := range members {
			i.byKey[m.Key] = m.Value
		}
		return i
	}
	return initials{all: v}
}

// initialValue is initialUnderLabel in constant time.
func (i initials) initialValue(key history.Value) history.Value {
	return cmp.Or(i.all, i.listedValue(key), history.Null)
}

// saysMissing reports whether the key is stated to have no row. A list of other keys may be incomplete.
func (i initials) saysMissing(key history.Value) bool {
	return i.isEmpty || i.listedValue(key) == history.Null
}

// listedValue returns Absent for a key that is not listed.
func (i initials) listedValue(key history.Value) history.Value {
	v, ok := i.byKey[key]
	if !ok && len(i.byKey) > 0 && (key.Kind() == history.KindKeyword || decode.IsInt(key)) {
		v = i.byKey[history.String(decode.BareName(key))]
	}
	return v
}

// first returns what a key holds at the start. Without an initial value, that is null for a register, and zero for a
// set or a counter.
func (t txns) first(key history.Value) history.Value {
	return replaceNull(t.initialValue(key), cmp.Or(t.zero, history.Null))
}

func (t txns) get(s Map, key history.Value) history.Value {
	if v := s.Get(key); v != history.Absent {
		return v
	}
	return t.first(key)
}

// put keeps states canonical: a key that holds its initial value is not there.
func (t txns) put(s Map, key, v history.Value) Map {
	if v == t.first(key) {
		return s.remove(key)
	}
	return s.put(key, v)
}

func (t txns) describe(s Map) string {
	for _, m := range unnamed(t.initial, s) {
		s = s.put(m.Key, m.Value)
	}
	return describePairs(s)
}

// unnamed returns the members whose name means no key of m.
func unnamed[V comparable](members []history.Member, m Tree[V]) []history.Member {
	return slices.DeleteFunc(slices.Clone(members), func(member history.Member) bool {
		return slices.ContainsFunc(meanings(member.Key), m.has)
	})
}

// meanings lists the keys that name means.
func meanings(name history.Value) []history.Value {
	word, _ := name.Str()
	return slices.DeleteFunc([]history.Value{history.ParseLabel(word), name, history.Keyword(word)}, func(key history.Value) bool { return !canMeanKey(name, key) })
}

func multiRegisterEntry() Entry {
	return txnEntry("multi-register", "Registers that are read and written by atomic transactions.", traits.Tie{YieldsTo: "rw-register"})
}

// rwRegisterEntry is the same under the name that transactional tests give it.
func rwRegisterEntry() Entry {
	return txnEntry("rw-register", "Atomic transactions that read, write and scan registers. Linearizable here means strictly serializable.")
}

func txnEntry(name, doc string, ties ...traits.Tie) Entry {
	e := Entry{
		Name: name,
		Doc:  doc,
		Initial: "The store starts empty. " +
			"To change that, give --init an object with the value of each key, or one value for all keys.",
		NeverSplit: true,
		Traits: traits.Of{Family: traits.Register, Retention: traits.KeepsLatest,
			Workload: traits.Workload{WriteStep: "w"}, Inference: traits.Inference{Ties: ties}},
	}
	ops := tableFormat.operationTable(", a scan with " + rowsDoc + ", and false for a delete that found no row")
	of := func(h *history.Raw) Entry {
		return entry(e, ops, func(initial history.Value) (spec.Model[Map, history.Literal, history.Literal], error) {
			return tableModel(name, h, initial)
		})
	}
	all := of(nil)
	all.Bind = func(h *history.Raw, o Options) (*spec.Subject, error) { return bindTable(of(h), h, o) }
	return all
}
