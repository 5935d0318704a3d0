package spec

// This file tells a budget.Meter about the steps that take long because their states are large. A step that copies a map
// of a thousand entries takes a thousand times as long as one that adds two numbers.

import (
	"math/bits"
	"reflect"

	"pinyon/engine/history"
)

// StepWork is the work of one step of a model in Go, with what a search does around it, in the units of a budget.Meter.
const StepWork = 15

// programStepWork is the same for a model program, whose steps take a round trip through a pipe.
const programStepWork = 500

// repeatWork is the work of looking up a reply that a model program has already given.
const repeatWork = 3

// StepWork returns the work of one step of the model of s, apart from the size of its states. The unit is about a tenth
// of a microsecond.
func (s *Subject) StepWork() int64 {
	if s.Traits.IsProgram() {
		return programStepWork
	}
	return StepWork
}

// stateMeter charges for the steps of one machine.
type stateMeter struct {
	charge    func(work int64) // nil if the machine's context is not that of a budget
	stepWork  int64            // of one step in a small state
	announced int              // how many of the next steps have been sent to a model program in a batch
	asked     transitions      // the steps that a model program has been asked for
	isRepeat  bool             // the step under way is one of them
	made      int              // how many states so far
	work      int64            // of the state that was measured last
	// measureAt is the value of made at which a state is measured again.
	measureAt int
}

// chargeForStates tells the Meter of the check, if there is one, about a step of op that has just led to count states, of
// which the last is in the cursor.
func (t *machine) chargeForStates(op int32, count int) {
	m := &t.stateMeter
	if m.charge == nil {
		return
	}
	work := m.workOfStep()
	if m.isRepeat {
		m.isRepeat = false
		work = repeatWork
	}
	m.charge(work + t.workOfStates(op, count))
}

// workOfStep returns the work of the step that the model has just taken, apart from the size of its states.
func (m *stateMeter) workOfStep() int64 {
	const stepsPerRoundTrip = 8 // so many steps of a batch take as long as a single one
	if m.announced == 0 {
		return m.stepWork
	}
	m.announced--
	return max(m.stepWork/stepsPerRoundTrip, min(m.stepWork, StepWork))
}

// noteStep is called before a step from a numbered state. A model program is asked only once for each step, since its
// replies are kept. But all workers share those, so only the steps of this machine can be counted deterministically.
func (t *machine) noteStep(state, op int32) {
	m := &t.stateMeter
	if m.stepWork <= StepWork {
		return
	}
	key := transition(state, t.Class(op))
	_, m.isRepeat = m.asked.get(key)
	if !m.isRepeat {
		m.asked.put(key, 0)
	}
}

// workOfStates returns what the size of those states has added to the work of the step.
func (t *machine) workOfStates(op int32, count int) int64 {
	const statesPerMeasurement = 64
	m := &t.stateMeter
	if t.view.Read != nil && t.view.Read[op] {
		return 0
	}
	isLegal := count > 0
	changesPerState := int64(1)
	if t.model.cells.Transactions { // it changes several keys, and may do so before one of its reads turns out wrong
		count = max(count, 1)
		changesPerState = 3
	}
	m.made += count
	// It is free to find one order and to test it. Otherwise a search that never backtracks would use up its turns
	// and limits, which grow with the number of operations but not with the size of the states.
	if m.made <= 2*t.view.N {
		return 0
	}
	if isLegal && m.made >= m.measureAt {
		m.work = workOfChange(reflect.ValueOf(t.cursor.state).Elem(), maxMeasuredDepth)
		m.measureAt = m.made + statesPerMeasurement
	}
	return int64(count) * changesPerState * m.work
}

// maxMeasuredDepth is how many references workOfChange follows, since a state may refer to itself.
const maxMeasuredDepth = 3

// workOfChange estimates what it takes to make a changed copy of v and to number it, in the units of a budget.Meter.
func workOfChange(v reflect.Value, depth int) (work int64) {
	const perMapEntry, elementsPerUnit, bytesPerUnit, perInternedNode = 2, 4, 100, 12
	if !v.IsValid() || depth < 0 || v.Type() == reflect.TypeFor[history.Value]() {
		return 0
	}
	switch v.Kind() {
	case reflect.String:
		return int64(v.Len() / bytesPerUnit)
	case reflect.Pointer, reflect.Interface:
		return workOfChange(v.Elem(), depth-1)
	case reflect.Map:
		return int64(perMapEntry * v.Len())
	case reflect.Slice, reflect.Array:
		return int64(v.Len() / elementsPerUnit)
	case reflect.Struct:
		if v.Type().PkgPath() == "unique" {
			return int64(perInternedNode * nodesPerChange(v))
		}
		for i := range v.NumField() {
			work += workOfChange(v.Field(i), depth)
		}
	}
	return work
}

// nodesPerChange returns about how many nodes it takes to change an immutable collection, given the unique.Handle of its
// root. That is one for a list, and the depth for a balanced tree, whose nodes mark their count with the tag `tree:"size"`.
// The real depth will not do, since it may depend on a random seed.
func nodesPerChange(handle reflect.Value) int {
	root := reflect.Indirect(handle.Field(0))
	for i := 0; root.Kind() == reflect.Struct && i < root.NumField(); i++ {
		if root.Type().Field(i).Tag.Get("tree") == "size" && root.Field(i).CanInt() {
			return 1 + bits.Len64(uint64(root.Field(i).Int()))
		}
	}
	return 1
}
