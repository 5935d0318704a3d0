package exhaustive

// This file has the rule of read uncommitted for an object that is one cell (objects.go). An
// operation may see any state that other operations produce, each at most once, in any order and
// whatever their results. Failed operations count too. For example, a dequeue may return an element
// whose enqueue failed.
//
// So each result is checked by itself, with a search of the states that the others can reach, and
// the commit order plays no part. That search is exponential in the number of operations at worst.

import (
	"slices"

	"pinyon/engine/spec"
	"pinyon/internal/traits"
)

// stepFunction performs one operation on the state of a machine.
type stepFunction = func(state int32) (next int32, ok bool)

// failedStepper is implemented by the machines of deterministic models. FailedSteps returns the
// steps of the failed operations on an object; known is false if it cannot tell them.
type failedStepper interface {
	FailedSteps(key string) (steps []stepFunction, known bool)
}

// maxDirtyUpdates is the most operations on one object, failed ones included. A set of them must
// fit in a uint64.
const maxDirtyUpdates = 64

// listDirtyUpdates sets dirtyUpdates, which has for each machine the steps that a read may have seen. It sets
// lacksFailedUpdates if the history has failed operations whose steps are missing there.
func (t *objectTranslator) listDirtyUpdates() {
	for _, machine := range t.machines {
		var steps []stepFunction
		for op := range int32(len(t.txns)) {
			steps = append(steps, func(state int32) (int32, bool) {
				return machine.Step(state, t.copyWithoutResult(op))
			})
		}
		var failed []stepFunction
		known := false
		if stepper, ok := machine.(failedStepper); ok {
			failed, known = stepper.FailedSteps(t.name)
		}
		// The input of a failed operation on a lock lacks the owner that the model derives from its
		// client.
		lacksOwners := len(failed) > 0 && t.hasOwners(machine)
		if !known || lacksOwners || len(steps)+len(failed) > maxDirtyUpdates {
			failed = nil
			t.lacksFailedUpdates = t.Subject.Failed > 0
		}
		for _, step := range failed {
			steps = append(steps, t.guarded(step))
		}
		t.dirtyUpdates = append(t.dirtyUpdates, steps)
	}
}

// hasOwners reports whether the object is a lock or a semaphore that may know who holds it. A lock that anyone may
// release describes itself as a set with one member.
func (t *objectTranslator) hasOwners(machine spec.Machine) bool {
	if t.family != traits.Lock && t.family != traits.Semaphore {
		return false
	}
	effects := spec.CapabilitiesOf(machine).Effects
	return effects == nil || effects.Members() == nil
}

// guarded catches a panic in the step of a failed operation. No other check performs these, so a
// model need not be ready for their inputs.
func (t *objectTranslator) guarded(step stepFunction) stepFunction {
	return func(state int32) (next int32, ok bool) {
		defer func() {
			if recover() != nil {
				t.lacksFailedUpdates = true
			}
		}()
		return step(state)
	}
}

// dirtyStarts returns the initial values from which other operations lead to a state that gives op
// its result.
func (t *objectTranslator) dirtyStarts(op int32) startSet {
	starts := noStart
	for k := range t.machines {
		if t.reachesAcceptingState(k, op, t.initial[k]) {
			starts = starts.with(k)
		}
	}
	return starts
}

// reachesAcceptingState reports whether the other operations can take machine k from the state
// initial to a state in which op gets its result. It searches breadth first, and skips a state that
// was already reached with a subset of the operations.
func (t *objectTranslator) reachesAcceptingState(k int, op, initial int32) bool {
	type configuration struct {
		state int32
		used  uint64 // a bit for each operation that led to the state, and for op
	}
	queue := []configuration{{state: initial, used: 1 << op}}
	reachedBy := map[int32][]uint64{initial: {1 << op}}
	for ; len(queue) > 0; queue = queue[1:] {
		from := queue[0]
		if _, ok := t.machines[k].Step(from.state, op); ok {
			return true
		}
		for other, step := range t.dirtyUpdates[k] {
			used := from.used | 1<<other
			if used == from.used {
				continue
			}
			t.work.count()
			next, ok := step(from.state)
			isSubset := func(earlier uint64) bool { return earlier&^used == 0 }
			if ok && !slices.ContainsFunc(reachedBy[next], isSubset) {
				reachedBy[next] = append(reachedBy[next], used)
				queue = append(queue, configuration{state: next, used: used})
			}
		}
	}
	return false
}
