package spec

// This file has the checks of a Machine that was made with debug set. They catch the most common mistake in a
// custom model: a step that changes a state in place, for example by writing to a map, or by appending to a slice
// that another state shares. The search returns to earlier states, so such a step silently corrupts the verdict.
//
// Each state gets a fingerprint, which is a deep hash, when it is first seen. The fingerprint is compared whenever
// a step uses or reaches the state again. A failed check panics with a Misuse, a text that tells the user how the
// model breaks its contract.

import (
	"bytes"

	"pinyon/internal/govalue"
)

const errMutated Misuse = "the step changed the state that it was given; states must be immutable values"

// checkStep checks a step of op from state to next, which is -1 if op was illegal. Both states must be intact, and
// a read must not have changed the state, unless the model Learns from reads.
func (t *machine) checkStep(state, op, next int32) {
	t.checkUnchanged(state)
	if next < 0 {
		return
	}
	t.checkUnchanged(next)
	// View.Read marks the reads. It is nil if the model cannot tell them from updates.
	if next != state && t.view.Read != nil && t.view.Read[op] && !t.model.learns && !t.differOnlyInCapacity(state, next) {
		panic(Misuse("ReadOnly is true for this operation, but its step changed the state"))
	}
}

// differOnlyInCapacity reports whether two states would be the same if their slices had no spare capacity. Many steps begin
// with slices.Clone, which changes the capacity even in a read.
func (t *machine) differOnlyInCapacity(a, b int32) bool {
	key := func(state int32) []byte { return govalue.AppendKey(nil, govalue.CloneClipped(deref(t.load(state)))) }
	return bytes.Equal(key(a), key(b))
}

// checkUnchanged panics if a numbered state differs from what it was when first seen. Comparing a step's argument
// before and after would not suffice: two steps that append to one slice overwrite each other's results without
// changing their argument. It does nothing without debug.
func (t *machine) checkUnchanged(state int32) {
	if !t.debug {
		return
	}
	s := deref(t.load(state))
	// A state that has changed may no longer be found under its own number.
	if t.cursor.number() != state {
		panic(errMutated)
	}
	if t.fingerprints == nil {
		t.fingerprints = map[int32]uint64{}
	}
	now := govalue.Fingerprint(s)
	if first, seen := t.fingerprints[state]; seen && first != now {
		panic(Misuse("a step changed the state after it was first seen; " +
			"states must be immutable values and share no memory that is written"))
	}
	t.fingerprints[state] = now
}
