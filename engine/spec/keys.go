package spec

// This file lets a model in Go ask for keys on demand. keys_machine.go has its Machine.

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
// must not modify anything behind a pointer.
type Keys[V any] struct {
	access      *ondemand.Access
	needsCopies bool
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
	return k.copyOf(stored.(storedValue[V]).value), true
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
			if !yield(key, k.copyOf(stored.(storedValue[V]).value)) {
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
	if k.needsCopies {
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
// The check then takes time only for the calls that touch the same keys at the same time. That advantage is lost if the
// model's Apply is replaced.
func ApplyOnDemand[V, In, Out any](apply func(keys Keys[V], in In) Out) Model[map[string]V, In, Out] {
	needsCopies := govalue.PartsOf[V]()&govalue.Collections != 0
	keyed := &keyedModel[In, Out]{keyedStates: mapStates[V]()}
	keyed.apply = func(access *ondemand.Access, in In) Out { return apply(Keys[V]{access, needsCopies}, in) }
	m := Model[map[string]V, In, Out]{Init: func() map[string]V { return map[string]V{} }, keyed: keyed}
	m.Apply = func(state map[string]V, in In) (map[string]V, Out, bool) {
		var out Out
		next := stepWholeMap(state, func(access *ondemand.Access) bool {
			out = keyed.apply(access, in)
			return true
		})
		if len(next) > 1 {
			panic(errChoiceInApply)
		}
		return next[0], out, true
	}
	keyed.of = stepsOf(&m)
	return m
}

const errChoiceInApply = Misuse("a model from ApplyOnDemand has called Choose; use StepOnDemand for a model with choices")

// StepOnDemand is like [ApplyOnDemand], for a service whose results the model cannot compute, such as ids that the
// server chooses. step reports whether a call may return *out. out is nil if the result is not known.
func StepOnDemand[V, In, Out any](step func(keys Keys[V], in In, out *Out) bool) Model[map[string]V, In, Out] {
	needsCopies := govalue.PartsOf[V]()&govalue.Collections != 0
	keyed := &keyedModel[In, Out]{keyedStates: mapStates[V]()}
	keyed.step = func(access *ondemand.Access, in In, out *Out) bool {
		return step(Keys[V]{access, needsCopies}, in, out)
	}
	m := Model[map[string]V, In, Out]{Init: func() map[string]V { return map[string]V{} }, keyed: keyed}
	m.Steps = func(state map[string]V, in In, out *Out) []map[string]V {
		return stepWholeMap(state, func(access *ondemand.Access) bool { return keyed.step(access, in, out) })
	}
	keyed.of = stepsOf(&m)
	return m
}

// mapStates returns the conversions for states of type map[string]V.
func mapStates[V any]() keyedStates {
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
				values[key] = stored.(storedValue[V]).value
			}
			*state.(*map[string]V) = values
		},
	}
	if govalue.PartsOf[V]() != 0 {
		states.identity = func(stored any) any { return string(govalue.Content(stored.(storedValue[V]).value)) }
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

// keyedFunctions is a keyedModel without its type parameters. The functions are nil for a model program.
type keyedFunctions struct {
	keyedStates
	isLegal func(*ondemand.Access, call) bool
	result  func(*ondemand.Access, call) any // nil unless the model computes results
}

// eraseKeyed wraps the description of m, or returns nil if it has none that holds for its steps.
func eraseKeyed[S, In, Out any](m *Model[S, In, Out]) *keyedFunctions {
	keyed := m.keyed
	if keyed == nil || *keyed.of != *stepsOf(m) {
		return nil
	}
	f := &keyedFunctions{keyedStates: keyed.keyedStates}
	f.result = provided(keyed.apply != nil, func(access *ondemand.Access, c call) any {
		return keyed.apply(access, *c.in.(*In))
	})
	f.isLegal = func(access *ondemand.Access, c call) bool {
		in, out := unpack[In, Out](c)
		if keyed.apply == nil {
			return keyed.step(access, in, out)
		}
		switch result := keyed.apply(access, in); {
		case out == nil:
			return true
		case m.Equal != nil:
			return m.Equal(result, *out)
		default:
			return any(result) == any(*out)
		}
	}
	return f
}
