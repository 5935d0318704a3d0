package verify

// This file confirms a violation of a model with keys on demand, for which the sweep has too many configurations. It
// goes through the history in the same way, but keeps what is possible for each key by itself. A step may combine any
// possible values of its keys, even those that no single order gives them together.
//
// That allows more than the history does. If there is a legal order, then after each return, every key has the state
// that the shortest sufficient beginning of that order gives it. So if a key has no state left, or a completed operation
// was never legal, there is no such order. Otherwise this proves nothing.
//
// Below linearizable a read may be stale, and so says nothing about the present state. sweep_stale.go tests those reads.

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

// creditOfLastAttempt is the creditFactor of the sweep that repeats pending writes. Those writes stay open, and are
// stepped again and again. That takes time, but little memory.
const creditOfLastAttempt = 10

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
	// alwaysTouched has the keys that all legal steps have touched, and says whether all have changed them. It is nil if
	// there has been no legal step.
	alwaysTouched map[int32]bool
}

// keySweep is one such pass.
type keySweep struct {
	*window
	service    *ondemand.Service
	states     map[int32][]keyState // by key; see statesOf
	attemptsOf map[int32]*attempts  // by open operation
	versions   map[int32]*versions  // by key; nil unless reads may be stale
	// repeatsPending lets a pending write take effect any number of times. A state then need not say which of those
	// writes it has used up, so if a key has few values, it has few states however many writes are pending.
	repeatsPending bool
}

// refutesByKeys reports whether the states of single keys show that the members have no legal order.
func (c *checker) refutesByKeys(members []int32) bool {
	hasPending := slices.ContainsFunc(members, func(op int32) bool { return c.subject.View.Info[op] })
	refutes, isOutOfCredit := c.sweepKeys(members, false /* repeatsPending */)
	if isOutOfCredit && hasPending {
		refutes, _ = c.sweepKeys(members, true /* repeatsPending */)
	}
	return refutes
}

// sweepKeys is one attempt of refutesByKeys.
func (c *checker) sweepKeys(members []int32, repeatsPending bool) (refutes, isOutOfCredit bool) {
	defer func() { refutes = caught(recover(), nil) == nil && refutes }()
	v := c.subject.View
	if !v.OnDemand || c.LogVersions > 0 {
		return false, false
	}
	w := &keySweep{
		window:         newWindow(newPiece(c.Definition, c.subject, c.extra, members)),
		states:         map[int32][]keyState{},
		attemptsOf:     map[int32]*attempts{},
		repeatsPending: repeatsPending,
	}
	w.service = spec.ServiceOf(c.subject.Machine(context.Background(), w.view, false))
	if w.service == nil { // the level has replaced the model's steps
		return false, false
	}
	if repeatsPending {
		w.creditFactor = creditOfLastAttempt
	}
	if c.Kind() != leveldef.Linearizable && v.Read != nil {
		w.letReadsBeStale()
	}
	for _, op := range slices.DeleteFunc(w.completedByReturn(), w.maySeeFarAhead()) {
		w.advanceTo(op)
		if !w.addAllStates() {
			return false, w.credit < 0
		}
		if w.mayBeStale(op) && w.fitsNoVersions(op) || !w.complete(op) {
			return true, false
		}
	}
	return false, false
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
			a.isLeftOut = !w.addOutcomes(o.op)
			if a.isLeftOut && !w.isRead(o.op) {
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
		if w.canFollow(op, s) && !slices.Contains(values, s.value) {
			values = append(values, s.value)
		}
	}
	return values
}

// addOutcomes adds the states to which an open operation can lead, and reports whether it could follow that operation.
func (w *keySweep) addOutcomes(op int32) bool {
	valuesOf := func(key int32) []int32 {
		w.attemptsOf[op].keys[key] = true
		return w.valuesBefore(op, key)
	}
	return w.stepInAllCombinations(op, valuesOf, func(read map[int32]int32, changes []ondemand.Change) bool {
		w.addOutcome(op, read, changes)
		return true
	})
}

// stepInAllCombinations steps op with each combination of the valuesOf the keys that it reads. It calls visit for each
// legal outcome, with the values that were read. It reports whether it came to the end, which it does not if visit
// returns false, or if there are too many combinations. The model may also fail on one that no order leads to.
func (w *keySweep) stepInAllCombinations(
	op int32, valuesOf func(key int32) []int32, visit func(read map[int32]int32, changes []ondemand.Change) bool,
) bool {
	todo := []map[int32]int32{{}} // each has the values of some keys
	for count := 0; len(todo) > 0; count++ {
		chosen := todo[len(todo)-1]
		todo = todo[:len(todo)-1]
		isPossible := true
		valueOf := func(key int32) int32 {
			if value, isChosen := chosen[key]; isChosen {
				return value
			}
			values := valuesOf(key)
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
			if !visit(chosen, step.Next[i]) {
				return false
			}
		}
	}
	return true
}

// addOutcome adds the states to which a legal step of op leads. read has the values that it has read.
func (w *keySweep) addOutcome(op int32, read map[int32]int32, changes []ondemand.Change) {
	after := maps.Clone(read)
	isChanged := map[int32]bool{}
	for _, c := range changes {
		after[c.Key] = c.Value
		isChanged[c.Key] = true
	}
	a := w.attemptsOf[op]
	touched := map[int32]bool{}
	for _, key := range slices.Sorted(maps.Keys(after)) {
		a.keys[key] = true
		if a.alwaysTouched == nil {
			touched[key] = isChanged[key]
		} else if wasChanged, wasTouched := a.alwaysTouched[key]; wasTouched {
			touched[key] = wasChanged && isChanged[key]
		}
		before, wasRead := read[key]
		for _, s := range w.statesOf(key) {
			i, hasTouched := slices.BinarySearch(s.touchedBy, op)
			if hasTouched || wasRead && s.value != before {
				continue
			}
			next := keyState{value: after[key], touchedBy: s.touchedBy}
			if !w.repeatsPending || !w.view.Info[op] {
				next.touchedBy = slices.Insert(slices.Clone(s.touchedBy), i, op)
			}
			w.addState(key, next)
		}
	}
	a.alwaysTouched = touched
}

func (w *keySweep) addState(key int32, added keyState) {
	w.credit -= costOfKeyState
	states, isNew := w.withState(w.statesOf(key), added)
	if !isNew {
		return
	}
	w.states[key] = states
	w.addVersion(key, added)
	for op, a := range w.attemptsOf {
		if a.keys[key] && w.canFollow(op, added) {
			a.isCurrent = false
		}
	}
}

// withState returns states with one more, and without those that it covers. isNew is false, and the list is the same,
// if one of them covers the added state. The elements of states stay as they are.
func (w *keySweep) withState(states []keyState, added keyState) (_ []keyState, isNew bool) {
	w.credit -= len(states)
	if slices.ContainsFunc(states, func(s keyState) bool { return w.covers(s, added) }) {
		return states, false
	}
	isCovered := func(s keyState) bool { return w.covers(added, s) }
	if slices.ContainsFunc(states, isCovered) {
		states = slices.DeleteFunc(slices.Clone(states), isCovered)
	}
	return append(states, added), true
}

// covers reports whether s equals other, except that more reads may have touched it. Whatever can follow other can
// then follow s too, since a read changes nothing, and may be repeated.
func (w *keySweep) covers(s, other keyState) bool {
	if s.value != other.value {
		return false
	}
	rest := other.touchedBy
	for _, op := range s.touchedBy {
		if len(rest) > 0 && rest[0] == op {
			rest = rest[1:]
		} else if !w.isRead(op) {
			return false
		}
	}
	return len(rest) == 0
}

func (w *keySweep) isRead(op int32) bool { return w.view.Read != nil && w.view.Read[op] }

// canFollow reports whether op can touch a key that is in the state s.
func (w *keySweep) canFollow(op int32, s keyState) bool {
	return w.isRead(op) || !isMember(s.touchedBy, op)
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
		for key, isChanged := range a.alwaysTouched {
			if isChanged {
				w.outdateVersions(key, op)
			}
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
		w.states[key] = w.withoutTraces(w.statesOf(key), op)
		if past := w.versions[key]; past != nil {
			past.recent = w.withoutTraces(past.recent, op)
		}
	}
	delete(w.attemptsOf, op)
}

func (w *keySweep) withoutTraces(states []keyState, op int32) (kept []keyState) {
	for _, s := range states {
		if i, hasTouched := slices.BinarySearch(s.touchedBy, op); hasTouched {
			s.touchedBy = slices.Concat(s.touchedBy[:i], s.touchedBy[i+1:])
		}
		kept, _ = w.withState(kept, s)
	}
	return kept
}
