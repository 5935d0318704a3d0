package verify

// This file confirms a violation of a model with keys on demand, for which the sweep has too many configurations. It
// goes through the history in the same way, but keeps what is possible for each key by itself. A step may combine any
// possible values of its keys, even those that no single order gives them together.
//
// That allows more than the history does. If there is a legal order, then after each return, every key has the state
// that the shortest sufficient beginning of that order gives it. So if a key has no state left, or a completed operation
// was never legal, there is no such order. Otherwise this proves nothing.

import (
	"context"
	"maps"
	"slices"

	"pinyon/engine/spec"
	"pinyon/internal/leveldef"
	"pinyon/internal/ondemand"
)

// An operation beyond these limits is not followed. A read is then left out, and a write ends the sweep.
const (
	maxKeysOfStep   = 64
	maxCombinations = 256
)

// keyState is a value that a key may have, with the open operations that have touched the key on the way to it.
type keyState struct {
	value     int32
	touchedBy []int32 // ascending
}

// attempts is what the steps of one open operation have shown so far.
type attempts struct {
	isCurrent bool           // none of its keys has gained a state since its last steps
	isLeftOut bool           // it is a read that could not be followed
	keys      map[int32]bool // that some step has touched
	// alwaysTouched has the keys that all legal steps have touched. It is nil if there has been no legal step.
	alwaysTouched map[int32]bool
}

// keySweep is one such pass.
type keySweep struct {
	*window
	service    *ondemand.Service
	states     map[int32][]keyState // by key; see statesOf
	attemptsOf map[int32]*attempts  // by open operation
}

// refutesByKeys reports whether the states of single keys show that the members have no legal order.
func (c *checker) refutesByKeys(members []int32) (refutes bool) {
	defer func() { refutes = caught(recover(), nil) == nil && refutes }()
	v := c.subject.View
	if !v.OnDemand || c.LogVersions > 0 {
		return false
	}
	if c.Kind() != leveldef.Linearizable && v.Read != nil { // a read that may be stale would be open from the start
		members = slices.DeleteFunc(slices.Clone(members), func(op int32) bool { return v.Read[op] })
	}
	w := &keySweep{
		window:     newWindow(newPiece(c.Definition, c.subject, c.extra, members)),
		states:     map[int32][]keyState{},
		attemptsOf: map[int32]*attempts{},
	}
	w.service = spec.ServiceOf(c.subject.Machine(context.Background(), w.view, false))
	if w.service == nil { // the level has replaced the model's steps
		return false
	}
	for _, op := range w.completedByReturn() {
		w.advanceTo(op)
		if !w.addAllStates() {
			return false
		}
		if !w.complete(op) {
			return true
		}
	}
	return false
}

func (w *keySweep) statesOf(key int32) []keyState {
	if states, isKnown := w.states[key]; isKnown {
		return states
	}
	return []keyState{{value: w.service.Initial(key)}}
}

// addAllStates steps the open operations until no key gains a state. It reports false if it has to give up.
func (w *keySweep) addAllStates() bool {
	for hasStepped := true; hasStepped && w.credit >= 0; {
		hasStepped = false
		for _, o := range w.open {
			if w.attemptsOf[o.op] == nil {
				w.attemptsOf[o.op] = &attempts{keys: map[int32]bool{}}
			}
			a := w.attemptsOf[o.op]
			if a.isCurrent || a.isLeftOut {
				continue
			}
			a.isCurrent = true
			hasStepped = true
			a.isLeftOut = !w.stepInAllCombinations(o.op)
			if a.isLeftOut && (w.view.Read == nil || !w.view.Read[o.op]) {
				return false
			}
		}
	}
	return w.credit >= 0
}

// valuesBefore returns the values that a key may have before op touches it.
func (w *keySweep) valuesBefore(op, key int32) (values []int32) {
	for _, s := range w.statesOf(key) {
		w.credit--
		if !isMember(s.touchedBy, op) && !slices.Contains(values, s.value) {
			values = append(values, s.value)
		}
	}
	return values
}

// stepInAllCombinations steps op with each combination of values of the keys that it reads, and reports whether it
// could. The model may fail on a combination that no order leads to.
func (w *keySweep) stepInAllCombinations(op int32) bool {
	todo := []map[int32]int32{{}} // each has the values of some keys
	for count := 0; len(todo) > 0; count++ {
		chosen := todo[len(todo)-1]
		todo = todo[:len(todo)-1]
		isPossible := true
		valueOf := func(key int32) int32 {
			if value, isChosen := chosen[key]; isChosen {
				return value
			}
			w.attemptsOf[op].keys[key] = true
			values := w.valuesBefore(op, key)
			if len(values) == 0 { // op has touched this key already, however the history went
				isPossible = false
				values = []int32{w.statesOf(key)[0].value}
			}
			for i := 1; i < len(values) && len(chosen) <= maxKeysOfStep; i++ {
				other := maps.Clone(chosen)
				other[key] = values[i]
				todo = append(todo, other)
			}
			chosen[key] = values[0]
			return values[0]
		}
		var step *ondemand.Step
		w.credit -= costOfModelStep
		spec.Speculate(func() {
			if !w.service.ReadsMoreThan(maxKeysOfStep, valueOf, op) {
				step = w.service.Step(valueOf, op)
			}
		})
		if step == nil || len(chosen) > maxKeysOfStep || count >= maxCombinations || w.credit < 0 {
			return false
		}
		for i := 0; i < len(step.Next) && isPossible; i++ {
			w.addOutcome(op, chosen, step.Next[i])
		}
	}
	return true
}

// addOutcome adds the states to which a legal step of op leads. read has the values that it has read.
func (w *keySweep) addOutcome(op int32, read map[int32]int32, changes []ondemand.Change) {
	after := maps.Clone(read)
	for _, c := range changes {
		after[c.Key] = c.Value
	}
	a := w.attemptsOf[op]
	touched := map[int32]bool{}
	for key, value := range after {
		a.keys[key] = true
		if a.alwaysTouched == nil || a.alwaysTouched[key] {
			touched[key] = true
		}
		before, wasRead := read[key]
		for _, s := range w.statesOf(key) {
			if i, hasTouched := slices.BinarySearch(s.touchedBy, op); !hasTouched && (!wasRead || s.value == before) {
				w.addState(key, keyState{value, slices.Insert(slices.Clone(s.touchedBy), i, op)})
			}
		}
	}
	a.alwaysTouched = touched
}

func (w *keySweep) addState(key int32, added keyState) {
	states := w.statesOf(key)
	w.credit -= costOfKeyState + len(states)
	if slices.ContainsFunc(states, added.equals) {
		return
	}
	w.states[key] = append(states, added)
	for op, a := range w.attemptsOf {
		if a.keys[key] && !isMember(added.touchedBy, op) {
			a.isCurrent = false
		}
	}
}

func (s keyState) equals(other keyState) bool {
	return s.value == other.value && slices.Equal(s.touchedBy, other.touchedBy)
}

// complete keeps the states in which op has taken effect, and reports whether that is possible.
func (w *keySweep) complete(op int32) bool {
	returned := w.find(op)
	if returned == nil {
		return true
	}
	if a := w.attemptsOf[op]; !a.isLeftOut {
		if a.alwaysTouched == nil {
			return false
		}
		for key := range a.alwaysTouched {
			w.states[key] = slices.DeleteFunc(w.statesOf(key), func(s keyState) bool { return !isMember(s.touchedBy, op) })
			if len(w.states[key]) == 0 {
				return false
			}
		}
	}
	// A pending predecessor that has not taken effect by now never will.
	closed := slices.Clone(returned.predecessors)
	closed.keepOnly(w.pending)
	closed.add(returned.slot)
	for _, o := range w.open {
		if closed.has(o.slot) {
			w.forget(o.op)
		}
	}
	w.closeAll(closed)
	return true
}

// forget removes the traces of an operation that can no longer take effect.
func (w *keySweep) forget(op int32) {
	for key := range w.attemptsOf[op].keys {
		var kept []keyState
		for _, s := range w.statesOf(key) {
			s.touchedBy = slices.DeleteFunc(s.touchedBy, func(other int32) bool { return other == op })
			w.credit -= len(kept)
			if !slices.ContainsFunc(kept, s.equals) {
				kept = append(kept, s)
			}
		}
		w.states[key] = kept
	}
	delete(w.attemptsOf, op)
}
