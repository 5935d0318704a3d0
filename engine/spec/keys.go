package spec

// This file lets a model in Go ask for keys on demand. keys_erase.go removes its types, and keys_machine.go has its
// Machine.

import (
	"fmt"
	"iter"
	"maps"

	"pinyon/internal/algo"
	"pinyon/internal/govalue"
	"pinyon/internal/ondemand"
)

// Keys is the state of a service, as one step of its model sees it. Each key has a value of type V, or does not exist.
// A step sees its own changes, which are dropped if it is illegal. Keys is valid only during that step.
//
// Get and All return copies of the slices and maps in a value, so a step may modify those and then Set the value. It
// must not modify anything behind a pointer. Pointers are compared by their addresses, so prefer values without them.
type Keys[V any] struct {
	access *ondemand.Access
	parts  govalue.Parts   // of V
	lent   *[]lentValue[V] // nil unless V may have pointers
}

// lentValue is a value that a step has seen, and its fingerprint at that time.
type lentValue[V any] struct {
	key         string
	value       V
	fingerprint uint64
}

// newKeys returns the Keys for one step, which must end with checkLentValues.
func newKeys[V any](access *ondemand.Access, parts govalue.Parts) Keys[V] {
	keys := Keys[V]{access: access, parts: parts}
	if parts&govalue.Pointers != 0 {
		keys.lent = new([]lentValue[V])
	}
	return keys
}

// lend returns the stored value of a key for the step to use.
func (k Keys[V]) lend(key string, stored any) V {
	value := stored.(storedValue[V]).value
	if k.lent != nil {
		*k.lent = append(*k.lent, lentValue[V]{key, value, govalue.FingerprintToCapacity(value)})
	}
	return k.copyOf(value)
}

// checkLentValues panics if the step has modified a stored value through a pointer. Earlier states share that value, so
// the verdict could be wrong.
func (k Keys[V]) checkLentValues() {
	if k.lent == nil {
		return
	}
	for _, lent := range *k.lent {
		if govalue.FingerprintToCapacity(lent.value) != lent.fingerprint {
			panic(Misuse(fmt.Sprintf("the step modified the value of the key %q through a pointer; "+
				"use values without pointers, or Set a modified copy", lent.key)))
		}
	}
}

// Get returns the value of a key, or the zero value if the key does not exist.
func (k Keys[V]) Get(key string) V {
	value, _ := k.Lookup(key)
	return value
}

// Lookup is like Get, and also reports whether the key exists.
func (k Keys[V]) Lookup(key string) (value V, exists bool) {
	stored := k.access.Get(key)
	if stored == nil {
		return value, false
	}
	return k.lend(key, stored), true
}

// Set creates a key or changes its value.
func (k Keys[V]) Set(key string, value V) { k.access.Set(key, storedValue[V]{k.copyOf(value)}) }

// Delete removes a key, if it exists.
func (k Keys[V]) Delete(key string) { k.access.Set(key, nil) }

// All yields every key with its value, sorted by key. A step that calls it depends on all other calls that overlap it,
// and so costs far more than one that names its keys.
func (k Keys[V]) All() iter.Seq2[string, V] {
	all := k.access.All()
	return func(yield func(string, V) bool) {
		for key, stored := range all {
			if !yield(key, k.lend(key, stored)) {
				return
			}
		}
	}
}

// Choose returns a number from 0 to n-1, for an operation that may have any of n effects. The step is taken once for
// each number. Only a model from [StepOnDemand] may call it.
func (k Keys[V]) Choose(n int) int {
	if n < 1 {
		panic(Misuse(fmt.Sprintf("Choose needs at least one choice, but got %d; if there is none, return false", n)))
	}
	return k.access.Choose(n)
}

func (k Keys[V]) copyOf(value V) V {
	if k.parts&govalue.Collections != 0 {
		return govalue.Clone(value)
	}
	return value
}

// storedValue is a value in an ondemand.Table. If V is an interface, its nil then still differs from an absent key.
type storedValue[V any] struct{ value V }

func (s storedValue[V]) String() string { return govalue.Text(s.value) }

// keyedModel is the description of a model that asks for its keys. It has either apply or step.
type keyedModel[In, Out any] struct {
	keyedStates
	apply func(*ondemand.Access, In) Out
	step  func(*ondemand.Access, In, *Out) bool
	of    *behavior // see stepsOf
}

// keyedStates converts between a whole state, which is a *S, and its keys.
type keyedStates struct {
	split func(state any) iter.Seq2[string, any]
	join  func(state any, keys iter.Seq2[string, any])
	// identity is the argument of ondemand.NewTable.
	identity func(value any) any
}

// ApplyOnDemand returns the model of a service whose results are a function of its keys. apply reads and changes the
// keys that a call touches, and returns the result. The model starts without any key, unless its Init is set.
//
// Of the model's other fields, Name, Init, InitFor, ReadOnly, Refusable, Equal, Effect, Text, Describe, Why and
// NamesAnomalies may be set. Why gets a map of only those keys that the step has read. It is an error to set any other
// field, or to replace Apply.
func ApplyOnDemand[V, In, Out any](apply func(keys Keys[V], in In) Out) Model[map[string]V, In, Out] {
	parts := govalue.PartsOf[V]()
	keyed := &keyedModel[In, Out]{keyedStates: mapStates[V]()}
	keyed.apply = func(access *ondemand.Access, in In) Out {
		keys := newKeys[V](access, parts)
		out := apply(keys, in)
		keys.checkLentValues()
		return out
	}
	m := Model[map[string]V, In, Out]{Init: func() map[string]V { return map[string]V{} }, keyed: keyed}
	m.Apply = func(state map[string]V, in In) (map[string]V, Out, bool) {
		var out Out
		next := stepWholeMap(state, func(access *ondemand.Access) bool {
			out = keyed.apply(access, in)
			if access.HasChosen() {
				panic(errChoiceInApply)
			}
			return true
		})
		return next[0], out, true
	}
	keyed.of = stepsOf(&m)
	return m
}

const errChoiceInApply = Misuse("a model from ApplyOnDemand has called Choose; use StepOnDemand for a model with choices")

// StepOnDemand is like [ApplyOnDemand], for a service whose results the model cannot compute, such as ids that the
// server chooses. step reports whether a call may return *out. out is nil if the result is not known.
func StepOnDemand[V, In, Out any](step func(keys Keys[V], in In, out *Out) bool) Model[map[string]V, In, Out] {
	parts := govalue.PartsOf[V]()
	keyed := &keyedModel[In, Out]{keyedStates: mapStates[V]()}
	keyed.step = func(access *ondemand.Access, in In, out *Out) bool {
		keys := newKeys[V](access, parts)
		isLegal := step(keys, in, out)
		keys.checkLentValues()
		return isLegal
	}
	m := Model[map[string]V, In, Out]{Init: func() map[string]V { return map[string]V{} }, keyed: keyed}
	m.Steps = func(state map[string]V, in In, out *Out) []map[string]V {
		return stepWholeMap(state, func(access *ondemand.Access) bool { return keyed.step(access, in, out) })
	}
	keyed.of = stepsOf(&m)
	return m
}

// HasKeysOnDemand reports whether m comes from [ApplyOnDemand] or [StepOnDemand].
func (m Model[S, In, Out]) HasKeysOnDemand() bool { return m.keyed != nil }

// ObserveResults returns m, but with a call of observe for each result that its Apply computes.
func ObserveResults[S, In, Out any](m Model[S, In, Out], observe func(In, Out)) Model[S, In, Out] {
	apply := m.Apply
	m = Wrap(m, func(m Model[S, In, Out]) Model[S, In, Out] {
		m.Apply = func(state S, in In) (S, Out, bool) {
			next, out, isPossible := apply(state, in)
			if isPossible {
				observe(in, out)
			}
			return next, out, isPossible
		}
		return m
	})
	if m.keyed != nil && m.keyed.apply != nil {
		applyToKeys := m.keyed.apply
		m.keyed.apply = func(access *ondemand.Access, in In) Out { // Wrap has copied m.keyed
			out := applyToKeys(access, in)
			observe(in, out)
			return out
		}
	}
	return m
}

// mapStates returns the conversions for states of type map[string]V.
func mapStates[V any]() keyedStates {
	copier := Keys[V]{parts: govalue.PartsOf[V]()}
	states := keyedStates{
		split: func(state any) iter.Seq2[string, any] {
			return func(yield func(string, any) bool) {
				values := *state.(*map[string]V)
				for _, key := range algo.SortedKeys(values) {
					if !yield(key, storedValue[V]{values[key]}) {
						return
					}
				}
			}
		},
		join: func(state any, keys iter.Seq2[string, any]) {
			values := map[string]V{}
			for key, stored := range keys {
				values[key] = copier.copyOf(stored.(storedValue[V]).value) // a user's Why may modify it
			}
			*state.(*map[string]V) = values
		},
	}
	if copier.parts&(govalue.Collections|govalue.Floats) != 0 {
		// A model can tell a nil slice from an empty one, and a pointer from another with the same content. So
		// govalue.Content, which cannot, would merge values that lead to different results.
		states.identity = func(stored any) any { return string(govalue.AppendKey(nil, stored.(storedValue[V]).value)) }
	}
	return states
}

// stepWholeMap takes a step in a whole state, for a caller that knows nothing of keys on demand. It returns the states
// that may follow.
func stepWholeMap[V any](state map[string]V, isLegal func(*ondemand.Access) bool) (next []map[string]V) {
	states := mapStates[V]()
	table := ondemand.NewTable(states.split(&state), states.identity)
	access := ondemand.NewAccess(table)
	for _, changes := range access.Run(table.Initial, func() bool { return isLegal(access) }).Next {
		changed := make(map[string]V, len(state))
		maps.Copy(changed, state)
		for _, c := range changes {
			if c.Value == ondemand.Absent {
				delete(changed, table.Name(c.Key))
			} else {
				changed[table.Name(c.Key)] = table.Value(c.Value).(storedValue[V]).value
			}
		}
		next = append(next, changed)
	}
	return next
}
