package models

import (
	"cmp"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

// Micro is one step of a transaction.
type Micro struct {
	Write      bool
	Key, Value history.Value // Value of a read: what it saw, in an output
}

// Txn is the input or the output of multi-register.
func Txn(steps ...Micro) List[Micro] { return ListOf(steps...) }

// MultiRegister is a set of registers, read and written by transactions: all
// steps of one, in order, are a single atomic step. A read sees what the same
// transaction wrote before it. initial is an object or map of values by key;
// other keys hold null. Any other initial value is that of all keys. The state holds
// the keys that differ from that.
func MultiRegister(initial history.Value) spec.Model[Map, List[Micro], List[Micro]] {
	return txns{initials: initialsOf(initial)}.model("multi-register", traits.Register)
}

func (t txns) model(name string, family traits.Family) spec.Model[Map, List[Micro], List[Micro]] {
	return spec.Model[Map, List[Micro], List[Micro]]{
		Name: name, Family: family,
		Init:     func() Map { return Map{} },
		Apply:    t.apply,
		ReadOnly: txnReadOnly,
		Cells:    t.cells(),
		Text:     t.text,
		Describe: t.describe,

		Refusable: func(in List[Micro], out *List[Micro]) bool {
			return out != nil && slices.ContainsFunc(in.Slice(), func(m Micro) bool { return !m.Write })
		},
		Why: t.why,
	}.Sealed()
}

type txns struct {
	initials
	adding *addingTxns // nil for registers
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

// initialValue is initialUnder in constant time.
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

func (t txns) apply(s Map, in List[Micro]) (next Map, out List[Micro], ok bool) {
	for _, m := range in.Slice() {
		if m.Write && t.adding != nil {
			s = t.put(s, m.Key, t.adding.add(t.get(s, m.Key), m.Value))
		} else if m.Write {
			s = t.put(s, m.Key, m.Value)
		} else {
			m.Value = t.get(s, m.Key)
		}
		out = out.push(m)
	}
	return s, out, true
}

// txnReadOnly holds where nothing is written but what the transaction itself
// had read there before.
func txnReadOnly(in List[Micro], out *List[Micro]) bool {
	steps, ok := txns{}.cells().Steps(nil, in, out)
	return ok && restores(steps)
}

func (t txns) text(in List[Micro], out *List[Micro]) string {
	return txnText(cmp.Or(out, &in).Slice(), out != nil, func(m Micro) (words string, reads bool) {
		switch {
		case m.Write && t.adding != nil:
			return "add " + m.Value.Label() + " to " + m.Key.Label(), false
		case m.Write:
			return "write " + m.Key.Label() + " " + m.Value.Label(), false
		case out != nil:
			return "read " + m.Key.Label() + " = " + m.Value.Label(), true
		}
		return "read " + m.Key.Label(), true
	})
}

// txnText writes the steps of a transaction: those of out, if there is one.
func txnText[T any](steps []T, isAnswered bool, step func(T) (words string, reads bool)) string {
	var all []string
	end := ""
	for _, s := range steps {
		words, reads := step(s)
		if all = append(all, words); reads && !isAnswered {
			end = " (no answer)"
		}
	}
	return "txn " + strings.Join(all, ", ") + end
}

func (t txns) describe(s Map) string {
	for _, m := range unnamed(t.initial, s) {
		s = s.put(m.Key, m.Value)
	}
	return listed("{", s.Len(), pairLabels(s), ", ", "}")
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
			m, err := tableModel(h, initial)
			m.Name = name
			return m, err
		})
	}
	all := of(nil)
	all.Bind = func(h *history.Raw, o Options) (*spec.Subject, error) { return bindTable(of(h), h, o) }
	return all
}
