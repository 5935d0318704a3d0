package spec

// This file supports a model whose steps another process takes. Such a step may have to be interrupted, and it is
// cheaper to ask for many steps at once than for each by itself.

import (
	"context"
	"iter"
	"reflect"

	"pinyon/engine/history"
	"pinyon/internal/ondemand"
)

// Remote takes the place of Model.Steps and Model.Why for a model in another process. Its states are texts.
type Remote struct {
	// Step returns the states that may follow, or why there are none. It returns an error only if it has given up
	// because ctx is done. For any other failure it panics, as a model does.
	Step func(ctx context.Context, step RemoteStep) (next []string, why string, err error)
	// Prefetch announces calls of Step, and leaves it to them to report any failure. It may be nil.
	Prefetch func(ctx context.Context, steps []RemoteStep)

	// Apply is set, besides Step, if the state and the input determine the next state and the result. It returns those,
	// and fails as Step does. Step then only has to say why a step is illegal.
	Apply func(ctx context.Context, step RemoteStep) (next string, result history.Value, err error)
	// Input and Output are required with Apply, and divide the RemoteStep.In of a completed operation. Input returns the
	// part that Apply uses. Output returns what the result must be, or Absent if it may be anything.
	Input  func(in any) any
	Output func(in any) history.Value

	// OnDemand takes the place of Step and Apply for a model that asks for its keys, and fails as Step does. The model's
	// states are then JSON objects. If it computes results, Output must be set too. The type of the reply is not public,
	// and may change.
	OnDemand func(ctx context.Context, step RemoteStep) (ondemand.Reply, error)
}

// RemoteStep is an operation in a state.
type RemoteStep struct {
	State     string
	In        any  // a pointer to the operation's input
	Completed bool // false if the operation is pending
	// HasAllKeys is for Remote.OnDemand. Unless it is set, State has only the keys that the step has asked for.
	HasAllKeys bool
}

// EraseRemote is EraseOperations for a model that leaves its steps to remote.
func EraseRemote[In, Out any](
	h *history.About, v *history.View, from *Decoded[In, Out], m Model[string, In, Out], remote Remote,
) (*Subject, error) {
	u := eraseModel(&m)
	u.remote = remote
	if remote.Apply == nil && (remote.OnDemand == nil || remote.Output == nil) {
		u.steps = (*machine).remoteSteps
	} else {
		u.setRemoteApply()
	}
	if remote.OnDemand != nil {
		u.keyed = &keyedFunctions{keyedStates: keyedStates{
			split: func(state any) iter.Seq2[string, any] { return ondemand.SplitObject(*state.(*string)) },
			join:  func(state any, keys iter.Seq2[string, any]) { *state.(*string) = ondemand.JoinObject(keys) },
		}}
	}
	return erase(h, v, u, eraseSource(from, nil))
}

// setRemoteApply makes u a deterministic model whose steps Remote.Apply takes.
func (u *untyped) setRemoteApply() {
	fits := func(result history.Value, c call) bool {
		recorded := u.remote.Output(c.in)
		return c.out == nil || recorded == history.Absent || recorded == result
	}
	u.step = func(t *machine, c call) bool { return fits(t.applyRemote(c), c) }
	u.resultType = reflect.TypeFor[history.Value]()
	u.inputOf = u.remote.Input
	u.fits = func(result any, c call) bool { return fits(*result.(*history.Value), c) }
	u.stepAndKeep = func(t *machine, c call, result any) (legal, isKept bool) {
		*result.(*history.Value) = t.applyRemote(c)
		return u.fits(result, c), true
	}
}

// applyRemote moves the cursor to the state after c, and returns the model's result.
func (t *machine) applyRemote(c call) history.Value {
	next, result, err := t.model.remote.Apply(t.ctx, t.remoteStep(c))
	t.panicIfGivenUp(err)
	*t.cursor.state.(*string) = next
	return result
}

// remoteStep returns the step of c in the state of the cursor.
func (t *machine) remoteStep(c call) RemoteStep {
	return RemoteStep{State: *t.cursor.state.(*string), In: c.in, Completed: c.out != nil}
}

// askRemote takes the step of c in the state of the cursor.
func (t *machine) askRemote(c call) (next []string, why string) {
	next, why, err := t.model.remote.Step(t.ctx, t.remoteStep(c))
	t.panicIfGivenUp(err)
	return next, why
}

// panicIfGivenUp handles the error of a remote step.
func (t *machine) panicIfGivenUp(err error) {
	if err != nil {
		t.checkInterrupt()
		// The machine is not Interruptible, as in an explanation. Its user expects only that the model may fail.
		panic(err)
	}
}

// remoteSteps returns the numbers of the states that c may lead to from the state of the cursor.
func (t *machine) remoteSteps(c call) (numbers []int32) {
	next, _ := t.askRemote(c)
	for _, state := range next {
		*t.cursor.state.(*string) = state
		numbers = append(numbers, t.cursor.number())
	}
	return numbers
}

// Move is a step that a Machine can be asked for.
type Move struct{ State, Op int32 }

// Prefetcher returns a function that tells the model of m which steps will be asked for, or nil if the model gains
// nothing from that. m is a Machine that Subject.Machine returned, or Deterministic of one.
//
// The moves may repeat, and the function does not keep them. It changes no result and numbers no state. If the model
// fails at one of the steps, that shows only when the step is taken. Like a step, it may panic with ErrInterrupted.
func Prefetcher(m Machine) func(moves []Move) {
	switch m := m.(type) {
	case *sets:
		return m.prefetcher()
	case *keyedMachine, keyedBranching:
		return keyedMachineOf(m).prefetcher()
	case *branching:
		return m.prefetcher(func(move Move) bool {
			_, known := m.nextStates[transition(move.State, m.Class(move.Op))]
			return !known
		})
	}
	if t := baseMachine(m); t != nil {
		return t.prefetcher(func(move Move) bool {
			slot, isNew := t.slotFor(move.State, move.Op)
			return slot == nil || isNew
		})
	}
	return nil
}

func (s *sets) prefetcher() func([]Move) {
	prefetch := Prefetcher(s.base)
	if prefetch == nil {
		return nil
	}
	var ofMembers []Move
	return func(moves []Move) {
		ofMembers = ofMembers[:0]
		for _, move := range moves {
			for _, state := range s.lists[move.State] {
				ofMembers = append(ofMembers, Move{State: state, Op: move.Op})
			}
		}
		prefetch(ofMembers)
	}
}

// prefetcher returns a function that passes on the moves for which isNew reports true.
func (t *machine) prefetcher(isNew func(Move) bool) func([]Move) {
	if t.model.remote.Prefetch == nil {
		return nil
	}
	var steps []RemoteStep
	return func(moves []Move) {
		steps = steps[:0]
		for _, move := range moves {
			if isNew(move) {
				t.cursor.load(move.State)
				// EraseRemote takes decoded operations, so the pointer to each input stays valid.
				steps = append(steps, t.remoteStep(t.call(move.Op)))
			}
		}
		if len(steps) > 1 {
			t.model.remote.Prefetch(t.ctx, steps)
			t.stateMeter.announced = len(steps) - 1 // the first pays for the round trip
		}
	}
}
