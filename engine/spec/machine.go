package spec

// This file implements Machine for a single model. To take a step, a machine loads the numbered state into its
// cursor, calls the model, and numbers the resulting state. The search takes the same steps many times, so results
// are cached by state and class of the operation.
//
// A panic in the model is turned into a StepError that names the operation.

import (
	"context"
	"fmt"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/govalue"
)

// newMachine is Subject.Machine. It picks a type that has the methods of those optional interfaces that the model
// supports, and no others, since callers find capabilities by type assertions.
func (e *erased) newMachine(ctx context.Context, v *history.View, debug bool) Machine {
	t := &machine{
		erased: e,
		ctx:    ctx,
		view:   v,
		index:  e.index(v),
		cursor: e.model.newCursor(),
		debug:  debug,
		memo:   &transitions{},
	}
	t.cursor.followCapacityGuess(ctx)
	// The decoded operations are stored in rows that are grouped by key, and e.row has the row of each.
	if e.row != nil {
		t.rows = algo.Map(t.index, func(i int32) int32 { return e.row[i] })
	}
	switch m := e.model; {
	case m.keyed != nil:
		return newKeyedMachine(t)
	case m.steps != nil:
		return &branching{machine: t, nextStates: map[uint64][]int32{}}
	// A queue, stack, priority queue or log.
	case m.access != nil:
		return contained{replaying{t}}
	// A lock, a set or a counter.
	case m.lockUse != nil || m.memberUse != nil || m.countUse != nil:
		return effective{replaying{t}}
	// A register, which may also have appends.
	case m.holds != nil && m.demands != nil && m.writes != nil:
		k := &tokened{replaying: replaying{t}}
		if m.texts.Piece != nil { // the model says what an append adds
			return appending{k}
		}
		return k
	// The model describes nothing, so it offers steps without the cache.
	case t.hasCheapSteps():
		return trying{t}
	}
	return t
}

// machine is a model's own Machine, or the part of it that all models have in common. The types for one kind of model,
// such as tokened and branching, embed it and add their capabilities.
type machine struct {
	*erased
	ctx  context.Context
	view *history.View
	// index maps a position in view to the position in the whole View.
	index []int32
	// rows maps a position in view to the row of erased.decoded that has the operation. It is nil if erased.row is
	// nil.
	rows   []int32
	cursor cursor
	start  *any // if not nil, the state in which every key starts; StartAt sets it
	debug  bool
	// stateCount is how many states the steps so far have numbered, for Bytes.
	stateCount int32
	// memo caches steps. It maps a state and a class to the next state, or to -1 if the step is illegal.
	memo *transitions
	// results is nil until stepCount is high enough. See results.go.
	results   *resultCache
	stepCount int
	// scratch holds the variables into which an operation is decoded, if the operations are not kept in decoded
	// form.
	scratch call

	// stopped reports whether the check must stop. It is nil unless the machine is Interruptible.
	stopped    func() bool
	stateMeter stateMeter
	// fingerprints has, with debug, a hash of each state as it was first seen. See debug.go.
	fingerprints map[int32]uint64
}

func (t *machine) Init(key int32) int32 {
	t.restart(key)
	return t.cursor.number()
}

// restart moves the cursor to the initial state of a key.
func (t *machine) restart(key int32) { t.model.init(t.cursor.state, t.start, t.view.KeyName, key) }

// load moves the cursor to a state and returns a pointer to the state, which is valid until the cursor moves
// again.
func (t *machine) load(state int32) any {
	t.cursor.load(state)
	return t.cursor.state
}

// call returns the input and output of op, which are valid until call is used again. The output is nil if op is
// pending in this View.
func (t *machine) call(op int32) (c call) {
	t.checkInterrupt() // panics if the check must stop
	// The operations may have been decoded once and for all. Otherwise at decodes this one into scratch.
	if t.rows != nil {
		c = t.decoded.Load().at(t.rows[op])
	} else {
		c = t.at(t.index[op], &t.scratch)
	}
	if t.view.Info[op] {
		// The whole history may have an output that this View hides, because it was cut off before the return
		// (Subject.Cut).
		c.out = nil
	}
	return c
}

// Class implements Classer: it returns the class of op. Ordinary classes, which classOf gives, depend on the
// output, and are less than the number of operations. So an operation whose output this View hides (Subject.Cut)
// gets a class of its own, above those.
func (t *machine) Class(op int32) int32 {
	i := t.index[op]
	if t.view.Info[op] && !t.whole.Info[i] && t.at(i, &t.scratch).out != nil {
		return int32(t.whole.N) + i
	}
	return t.classOf(i, &t.scratch)
}

// Describe implements Describer.
func (t *machine) Describe(state int32) string {
	if t.model.describe != nil {
		// A panic of the model's Describe becomes part of the text.
		return t.describeOrShowPanic(state)
	}
	return fmt.Sprint(deref(t.load(state)))
}

// stateBytes estimates what a numbered state costs beyond its own size: entries of a map and a list, and for a
// state behind a pointer a small object.
const stateBytes = 120

// Bytes implements Sizer. It counts each state twice, for the map and the list, and only guesses what lies behind
// the pointers in a state.
func (t *machine) Bytes() int64 {
	return t.memo.bytes() + t.stateMeter.asked.bytes() +
		int64(t.stateCount)*(stateBytes+2*int64(t.model.state.Size()))
}

// transition is the key under which a step is memoized.
func transition(state, class int32) uint64 { return uint64(uint32(state))<<32 | uint64(uint32(class)) }

func (t *machine) Step(state, op int32) (int32, bool) {
	key := transition(state, t.Class(op))
	next, ok := t.memo.get(key)
	if !ok {
		next = t.step(state, op)
		t.memo.put(key, next)
	}
	return next, next >= 0
}

// step is Step without the memo. It returns the state after op, or -1 if op is illegal.
func (t *machine) step(state, op int32) (next int32) {
	defer BlamePanicOn(op)
	t.noteStep(state, op)
	if t.results == nil {
		t.countStep()
	} else if slot, _ := t.slotFor(state, op); slot != nil {
		next = t.stepWithSlot(slot, state, op)
		t.stateMeter.isRepeat = false // a cached result is not charged, and would leave it set
		return next
	}
	t.cursor.load(state)
	next = -1
	if t.advance(op) {
		next = t.numberState()
	}
	if t.debug {
		t.checkStep(state, op, next) // no state was modified in place
	}
	return next
}

// numberState returns the number of the state in the cursor.
func (t *machine) numberState() int32 {
	state := t.cursor.number()
	t.stateCount = max(t.stateCount, state+1)
	return state
}

// advance applies op to the state in the cursor, and reports whether op was legal. If not, the cursor's state is
// undefined.
func (t *machine) advance(op int32) bool {
	var given any
	var before uint64
	if t.debug {
		given = deref(t.cursor.state)
		before = govalue.Fingerprint(given) // a deep hash
	}
	ok := t.model.step(t, t.call(op))
	if t.model.slow {
		// A StepContext whose context is done may return any result, which must not be used.
		t.checkInterrupt()
	}
	if t.debug && govalue.Fingerprint(given) != before {
		panic(errMutated)
	}
	t.chargeForStates(op, algo.OneIf(ok))
	return ok
}

// branching is the Machine of a nondeterministic model: one with Model.Steps.
type branching struct {
	*machine
	// nextStates caches Steps, by the key that transition gives.
	nextStates map[uint64][]int32
}

// Steps implements Nondeterministic.
func (b *branching) Steps(state, op int32) []int32 {
	key := transition(state, b.Class(op))
	if next, ok := b.nextStates[key]; ok {
		return next
	}
	next := b.steps(state, op)
	b.nextStates[key] = next
	return next
}

// steps is Steps without the cache.
func (b *branching) steps(state, op int32) []int32 {
	defer BlamePanicOn(op)
	b.checkUnchanged(state) // with debug, this panics if the state was modified in place
	b.cursor.load(state)
	numbers := b.model.steps(b.machine, b.call(op))
	b.chargeForStates(op, len(numbers))
	for _, n := range numbers {
		b.checkUnchanged(n)
		b.stateCount = max(b.stateCount, n+1)
	}
	b.checkUnchanged(state)
	return numbers
}

// StepError is a panic inside one of the model's functions, together with the operation that the function was
// called for. A Machine panics with it, and the engine recovers it and returns it as an error.
type StepError struct {
	Op    int32 // position in the Machine's View
	Cause any
}

func (e *StepError) Error() string { return fmt.Sprintf("the model failed: %v", e.Cause) }

// BlamePanicOn must be deferred. It turns a panic of the model into a StepError for op.
func BlamePanicOn(op int32) {
	if r := recover(); r != nil {
		panic(asStepError(op, r))
	}
}

// blamePanicOnCurrent is BlamePanicOn for a loop over operations. cur points to the loop's variable.
func (t *machine) blamePanicOnCurrent(cur *int32) {
	if r := recover(); r != nil {
		panic(asStepError(*cur, r))
	}
}

// asStepError wraps the cause of a panic in a StepError, unless it is one already or is ErrInterrupted.
func asStepError(op int32, cause any) any {
	if _, named := cause.(*StepError); named || cause == any(ErrInterrupted) {
		return cause
	}
	return &StepError{Op: op, Cause: cause}
}
