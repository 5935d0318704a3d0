package simulated

// This file defines a Store, and the helpers with which the other files describe their stores.

import (
	"cmp"
	"slices"
	"strings"

	"pinyon/internal/govalue"
)

// Store is a correct implementation of a model.
type Store struct {
	Model   string // as in the header of a history, such as "lease:ttl=9ms"
	Variant string // tells the stores of one model apart; may be empty
	Initial string // the header's initial value, as JSON; "" leaves the model's default
	Answers string // the header's answers, for a store whose faults would otherwise look like another client's results

	// UnknownStart says that the model can start from an unknown state, so a recording may begin after
	// the first calls.
	UnknownStart bool
	// InfersFormat says that the model works out from the whole file how to read the values of this store.
	// A history that is recorded in Go would have to state that explicitly.
	InfersFormat bool
	// ObservedFailures lists the operations whose failure the model treats as an observation, so that a
	// test must not remove their failed calls from a history.
	ObservedFailures []string

	uniqueValues     bool            // the model needs values that never repeat
	timeoutsAreNoOps bool            // no call that times out takes effect
	finalCalls       []finalCall     // made one by one when the clients are done, such as a drain of a queue
	violation        []Op            // impossible, whatever came before; see History.WithViolation
	start            func() instance // makes a running store with an empty state
}

// Name is unique among the stores of All.
func (s *Store) Name() string {
	if s.Variant == "" {
		return s.Model
	}
	return s.Model + "," + s.Variant
}

// All returns every store.
func All() []*Store {
	all := slices.Concat(registerStores(), terseStores(), cacheStores(), containerStores(), lockStores(),
		transactionStores(), fileSystemStores(), streamStores())
	for _, s := range all {
		// A fault in a short history may look like a client that means false the other way round, or like one whose
		// offsets are only statuses.
		if s.Model == "stream" || s.Model == "watch" {
			s.Answers = cmp.Or(s.Answers, "*:*=value")
		}
		s.Answers = cmp.Or(s.Answers, "*:false=value")
	}
	return all
}

// finalCall is the name and key of an operation that ends every history of a store.
type finalCall struct{ f, key string }

// onBothKeys ends a history with the operation f on each of the two keys that random calls use.
func onBothKeys(f string) []finalCall { return []finalCall{{f: f, key: keyX}, {f: f, key: keyY}} }

// chooser draws the next call of a client of a store whose state has the type S. It must not apply the call. The
// simulation runs call.apply if and when the request reaches the store, and other calls may have changed the state by
// then. The values that clients write are positive, so states use 0 for "absent".
type chooser[S any] = func(state *S, c *client) call

// instance is a running store. Its functions hide the type of the state.
type instance struct {
	choose func(*client) call
	// save copies the state, and returns a function that puts the copy back.
	save func() (restore func())
}

// newStore completes s with a chooser that works on a single state.
func newStore[S any](s Store, choose chooser[S]) *Store {
	s.start = func() instance {
		state := govalue.Empty[S]() // the zero value, except that maps are ready for use
		return instance{
			choose: func(c *client) call { return choose(&state, c) },
			save: func() func() {
				old := govalue.Clone(state)
				return func() { state = govalue.Clone(old) }
			},
		}
	}
	return &s
}

// newKeyedStore is newStore for a store that has a separate state for each of keyX and keyY. It draws the
// key of each call, so the chooser sees only the state of that key.
func newKeyedStore[S any](s Store, choose chooser[S]) *Store {
	return newStore(s, func(states *[2]S, c *client) call {
		key := c.key()
		state := &states[0]
		if key == keyY {
			state = &states[1]
		}
		chosen := choose(state, c)
		chosen.key = key
		return chosen
	})
}

// scripted is one operation of a script: its name, its input and its output. The last two may be left out.
type scripted = [3]string

// script makes the operations of a Store's violation, all on one key. One client performs them, except
// that a second client performs those whose name has the prefix +. They run one after the other, and have no key if
// key is "". Where earlier calls could explain the operations, they must use values (901, 902, ...) or a key (keyZ)
// that random calls do not.
func script(key string, steps ...scripted) (ops []Op) {
	for _, step := range steps {
		f, bySecondClient := strings.CutPrefix(step[0], "+")
		op := Op{Client: firstScriptedClient, F: f, Key: key, In: step[1], Out: step[2]}
		if bySecondClient {
			op.Client++
		}
		ops = append(ops, op)
	}
	return ops
}
