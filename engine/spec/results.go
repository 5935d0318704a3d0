package spec

// This file lets one call of a model serve all reads that have the same input. Under a bound on staleness, a search
// tries dozens of open reads in each state, and they differ only in what they returned. If the model computes the
// result, as Model.Apply does, the machine keeps that result, and only compares it with the output of each read.

import (
	"reflect"
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// resultFunctions are what the cache needs of a model. They are all nil if the model does not compute results.
type resultFunctions struct {
	resultType reflect.Type
	// stepAndKeep takes the step of c from the state in the cursor of t. If isKept, it has stored the model's result in
	// *result, and the step is legal for exactly those operations with this input whose output fits that result.
	stepAndKeep func(t *machine, c call, result any) (legal, isKept bool)
	// fits reports whether the output of c, which is known, agrees with *result.
	fits func(result any, c call) bool
	// inputOf returns all that the result depends on besides the state. in is a *In.
	inputOf func(in any) any
}

// valueInput is implemented by the *In of a model from a file, whose states and results are recorded values. Such a
// model cannot have Apply: computing the next state may fail, and so must wait until the output is known to fit.
type valueInput interface {
	// StepAndResult is Model.Step. It also returns the result for ResultFits, or Absent if there is no single result.
	StepAndResult(state history.Value, out any) (next, result history.Value, legal bool)
	ResultFits(result history.Value, out any) bool
}

// valueResults are the resultFunctions of a model whose input is a valueInput.
var valueResults = resultFunctions{
	resultType: reflect.TypeFor[history.Value](),
	inputOf:    deref,
	fits:       func(result any, c call) bool { return c.in.(valueInput).ResultFits(*result.(*history.Value), c.out) },
	stepAndKeep: func(t *machine, c call, result any) (legal, isKept bool) {
		state := t.cursor.state.(*history.Value)
		kept := result.(*history.Value)
		*state, *kept, legal = c.in.(valueInput).StepAndResult(*state, c.out)
		return legal, *kept != history.Absent
	},
}

const (
	resultSlotBits = 10
	resultSlots    = 1 << resultSlotBits
	// maxDeepInputs limits how many inputs that cannot be keys of a map are compared with a new one.
	maxDeepInputs = 16
	// notShared is the input number of an operation that does not use the cache.
	notShared = -1
)

// resultCache is a direct-mapped cache of results, by state and input.
type resultCache struct {
	slots [resultSlots]resultSlot
	// inputs has, by operation, a positive number that equal inputs share, or notShared, or 0 if that is not known yet.
	inputs []int32
	// numbers has the numbers of the comparable inputs, and deepInputs those of the latest others.
	numbers    map[any]int32
	deepInputs []numberedInput
}

type numberedInput struct {
	input  any
	number int32
}

// resultSlot is what is known of one input in one state.
type resultSlot struct {
	key    uint64 // see transition; 0 in a free slot
	result any    // a pointer, whose target is valid if isKept
	isKept bool
	next   int32 // the state that follows, or -1 until an output has fit
}

// countStep starts the cache once the machine has taken more steps than it needs to find one order and test it. A check
// that ends sooner would gain nothing from numbering its inputs.
func (t *machine) countStep() {
	t.stepCount++
	if t.stepCount == 2*t.view.N+resultSlots && t.model.stepAndKeep != nil && !t.debug {
		t.results = &resultCache{inputs: make([]int32, t.view.N), numbers: map[any]int32{}}
	}
}

// slotFor returns the slot for op in a state, or nil if op does not use the cache. isNew says that the slot had to be
// taken from another state or input.
func (t *machine) slotFor(state, op int32) (slot *resultSlot, isNew bool) {
	cache := t.results
	if cache == nil {
		return nil, false
	}
	if cache.inputs[op] == 0 {
		cache.inputs[op] = t.numberInput(op)
	}
	if cache.inputs[op] == notShared {
		return nil, false
	}
	key := transition(state, cache.inputs[op])
	slot = &cache.slots[key*0x9e3779b97f4a7c15>>(64-resultSlotBits)]
	isNew = slot.key != key
	if isNew {
		slot.key = key
		slot.isKept = false
	}
	return slot, isNew
}

// numberInput returns the entry of resultCache.inputs for op. Writes are left out, since few of them are open at once.
// So is an input that can be neither compared with == nor copied by detach.
func (t *machine) numberInput(op int32) int32 {
	c := t.call(op)
	if c.out == nil || t.view.Read != nil && !t.view.Read[op] {
		return notShared
	}
	cache := t.results
	input := t.model.inputOf(c.in)
	if input == nil || reflect.ValueOf(input).Comparable() {
		if number, isKnown := cache.numbers[input]; isKnown {
			return number
		}
		if len(cache.numbers) == resultSlots {
			clear(cache.numbers) // an input that comes again then gets a second number, which only costs a step
		}
		cache.numbers[input] = op + 1
		return op + 1
	}
	if !detach(reflect.ValueOf(&input).Elem()) {
		return notShared
	}
	for _, earlier := range cache.deepInputs {
		if reflect.DeepEqual(earlier.input, input) {
			return earlier.number
		}
	}
	if len(cache.deepInputs) == maxDeepInputs {
		cache.deepInputs = slices.Delete(cache.deepInputs, 0, 1)
	}
	cache.deepInputs = append(cache.deepInputs, numberedInput{input: input, number: op + 1})
	return op + 1
}

// stepWithSlot is machine.step for an operation that uses the cache.
func (t *machine) stepWithSlot(slot *resultSlot, state, op int32) int32 {
	c := t.call(op)
	if slot.isKept && !t.model.fits(slot.result, c) {
		return -1
	}
	if slot.isKept && slot.next >= 0 {
		return slot.next
	}
	if slot.result == nil {
		slot.result = reflect.New(t.model.resultType).Interface()
	}
	t.cursor.load(state)
	legal, isKept := t.model.stepAndKeep(t, c, slot.result)
	slot.isKept = isKept
	slot.next = -1
	t.chargeForStates(op, algo.OneIf(legal))
	// A state is numbered only if a legal step leads to it.
	if legal {
		slot.next = t.numberState()
	}
	return slot.next
}
