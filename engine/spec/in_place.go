package spec

// A step may modify the slices and maps of its state, so it normally gets a copy. But the replay of one order never
// returns to an earlier state, and needs only one copy at its start.
//
// One danger remains. A step may return a slice or a map that is not its own, such as a global variable or its input, and
// a later step may modify that. So the state is copied again whenever a step has replaced one. That is quick to see only
// if no slice or map holds another, so other states are copied at each step.

import (
	"hash/maphash"
	"reflect"
	"slices"
	"unsafe"

	"pinyon/internal/govalue"
)

// WithOwnCopies returns m, whose steps call those of direct on a copy of their state. A check may then call direct's
// where it needs no copy.
func WithOwnCopies[S, In, Out any](m, direct Model[S, In, Out]) Model[S, In, Out] {
	if govalue.IsShallow(reflect.TypeFor[S]()) {
		m.direct = &directSteps[S, In, Out]{model: &direct, of: stepsOf(&m)}
	}
	return m
}

// WithStateCheck returns m, whose subjects have check as their CheckStates.
func WithStateCheck[S, In, Out any](m Model[S, In, Out], check func() error) Model[S, In, Out] {
	m.checkStates = check
	return m
}

// directSteps has the model that WithOwnCopies was given, and the seal of the steps that stand for its own.
type directSteps[S, In, Out any] struct {
	model *Model[S, In, Out]
	of    *behavior
}

// inPlaceSteps moves the cursor of a machine without copying its state at each step.
type inPlaceSteps struct {
	machine     *machine
	state       reflect.Value    // the variable of the cursor
	collections []reflect.Value  // its slices and maps
	addresses   []unsafe.Pointer // of their contents before a step
	key         []byte           // a buffer for hashOfState
}

// newInPlaceSteps returns nil if the model has no direct steps.
func (t *machine) newInPlaceSteps() *inPlaceSteps {
	if t.model.directStep == nil || t.debug {
		return nil
	}
	s := &inPlaceSteps{machine: t, state: reflect.ValueOf(t.cursor.state).Elem()}
	s.collections = govalue.CollectionsIn(s.state)
	s.addresses = make([]unsafe.Pointer, len(s.collections))
	return s
}

// copyState gives the cursor a state that shares no memory with any other value.
func (s *inPlaceSteps) copyState() { govalue.Unshare(s.state) }

// hasSpareCapacity reports whether an append to a slice of the cursor's state would write to the array that it has now.
func (s *inPlaceSteps) hasSpareCapacity() bool {
	return slices.ContainsFunc(s.collections, func(c reflect.Value) bool { return c.Kind() == reflect.Slice && c.Len() < c.Cap() })
}

// hashOfState returns a hash of the content of the cursor's state.
func (s *inPlaceSteps) hashOfState() uint64 {
	s.key = govalue.AppendKeyOf(s.key[:0], s.state)
	return maphash.Bytes(stateSeed, s.key)
}

var stateSeed = maphash.MakeSeed()

// advance is machine.advance for a state that may be modified. It leaves such a state too. isReplaced says that the step
// has returned another slice or map than it got.
func (s *inPlaceSteps) advance(op int32) (isLegal, isReplaced bool) {
	t := s.machine
	for i, collection := range s.collections {
		s.addresses[i] = collection.UnsafePointer()
	}
	if !t.model.directStep(t, t.call(op)) {
		t.chargeForStates(op, 0)
		return false, false
	}
	t.chargeForStates(op, 1)
	for i, collection := range s.collections {
		if collection.UnsafePointer() != s.addresses[i] {
			s.copyState()
			return true, true
		}
	}
	return true, false
}
