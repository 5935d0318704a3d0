package models

// This file makes the entries of the models txn-set and txn-counter. Their transactions read keys and add to them: an
// element to a set, or an amount to a counter. They are the model multi-register, whose implementation is the type
// txns, with a write that combines the old value with the new one instead of replacing it.

import (
	"fmt"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

// addingTxns is how one of the two models differs from multi-register.
type addingTxns struct {
	txns              // its zero is what a key holds before any addition
	format *txnFormat // how its steps are recorded
	// add returns what a key that holds to holds once v has been added.
	add func(to, v history.Value) history.Value
	// initial validates the initial value of one key, and returns it in the form that states use.
	initial func(v history.Value) (history.Value, bool)
}

// sortedSet returns a set as states hold it: a sorted array without repetitions. A read that returned an element twice
// then equals no state.
func sortedSet(elems []history.Value) history.Value {
	algo.SortFunc(elems, history.Compare)
	return history.Array(slices.Compact(elems)...)
}

func txnSetEntry() Entry {
	sets := addingTxns{
		format: setFormat,
		txns:   txns{zero: history.Array()},
		add: func(set, v history.Value) history.Value {
			elems, _ := set.Elems()
			return sortedSet(append(elems, v))
		},
		initial: func(v history.Value) (history.Value, bool) {
			elems, _ := v.Elems()
			return sortedSet(elems), v.Kind() == history.KindArray || v.Kind() == history.KindSet
		},
	}
	return sets.entry("txn-set", traits.Set, "Transactions that add to sets and read them.", "arrays",
		", null for an empty set")
}

func txnCounterEntry() Entry {
	counters := addingTxns{
		format: counterFormat,
		txns:   txns{zero: history.Int(0)},
		add: func(count, amount history.Value) history.Value {
			sum, _ := decode.Sum(count, amount)
			return sum
		},
		initial: func(v history.Value) (history.Value, bool) { return v, decode.IsInt(v) },
	}
	return counters.entry("txn-counter", traits.Counter, "Transactions that add to counters and read them.", "integers",
		", null for 0")
}

// entry returns the entry called name. The last three arguments are texts for help: what the model is, what its initial
// values are, and the end of the description of its output.
func (a addingTxns) entry(name string, family traits.Family, doc, valuesDoc, resultDoc string) Entry {
	want := "an object of " + valuesDoc + " by key, or one for all keys"
	initialDoc := "The store starts empty. To change that, give --init " + want + "."
	e := Entry{Name: name, Doc: doc, Initial: initialDoc, NeverSplit: true, Traits: traits.Of{Family: family}}
	newModel := func(initial history.Value) (m spec.Model[Map, history.Literal, history.Literal], err error) {
		// first has either one value for all keys, or values by key, both as a list (initial) and as a map (byKey).
		first := initialsOf(initial)
		ok := true
		if first.all != history.Absent {
			first.all, ok = a.initial(first.all)
		}
		for i := 0; ok && i < len(first.initial); i++ {
			first.initial[i].Value, ok = a.initial(first.initial[i].Value)
			first.byKey[first.initial[i].Key] = first.initial[i].Value
		}
		if !ok {
			return m, fmt.Errorf("want %s, got %s", want, decode.Brief(initial))
		}
		store := a
		store.initials = first
		m = txnModel(name, a.format, store)
		m.Text = a.format.text(addingStepText)
		return m, nil
	}
	// The one operation, txn, may also be recorded under the name of an update, such as "add".
	return entry(e, a.format.operationTable(resultDoc, a.format.updateVerbs...), newModel)
}

// resultOf returns the result of a read in the form that states use.
func resultOf(read *spec.CellStep) history.Value {
	if read.Kind == spec.CellReadSet {
		return history.Array(read.List...)
	}
	return read.Value
}

func (a addingTxns) update(s Map, step *spec.CellStep) Map {
	return a.put(s, step.Key, a.add(a.get(s, step.Key), step.Value))
}

func (a addingTxns) fits(s Map, read *spec.CellStep) bool {
	return resultOf(read) == a.get(s, read.Key)
}

func addingStepText(s *spec.CellStep, answered bool) string {
	switch {
	case s.Kind.Updates():
		return "add " + s.Value.Label() + " to " + s.Key.Label()
	case answered:
		return "read " + s.Key.Label() + " = " + resultOf(s).Label()
	}
	return "read " + s.Key.Label()
}
