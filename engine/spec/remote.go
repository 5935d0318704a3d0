package spec

// This file supports a model whose steps another process takes. Such a step may have to be interrupted, and it is
// cheaper to ask for many steps at once than for each by itself.

import (
	"context"

	"pinyon/engine/history"
)

// Remote takes the place of Model.Steps and Model.Why for a model in another process. Its states are texts.
type Remote struct {
	// Step returns the states that may follow, or why there are none. It returns an error only if it has given up
	// because ctx is done. For any other failure it panics, as a model does.
	Step func(ctx context.Context, step RemoteStep) (next []string, why string, err error)
	// Prefetch announces calls of Step, and leaves it to them to report any failure. It may be nil.
	Prefetch func(ctx context.Context, steps []RemoteStep)
}

// RemoteStep is an operation in a state.
type RemoteStep struct {
	State     string
	In        any  // a pointer to the operation's input
	Completed bool // false if the operation is pending
}

// EraseRemote is EraseOperations for a model that leaves its steps to remote.
func EraseRemote[In, Out any](
	h *history.About, v *history.View, from *Decoded[In, Out], m Model[string, In, Out], remote Remote,
) (*Subject, error) {
	u := eraseModel(&m)
	u.remote = remote
	u.steps = (*machine).remoteSteps
	return erase(h, v, u, eraseSource(from, nil))
}

// remoteStep returns the step of c in the state of the cursor.
func (t *machine) remoteStep(c call) RemoteStep {
	return RemoteStep{State: *t.cursor.state.(*string), In: c.in, Completed: c.out != nil}
}

// askRemote takes the step of c in the state of the cursor.
func (t *machine) askRemote(c call) (next []string, why string) {
	next, why, err := t.model.remote.Step(t.ctx, t.remoteStep(c))
	if err != nil {
		t.checkInterrupt()
		// The machine is not Interruptible, as in an explanation. Its user expects only that the model may fail.
		panic(err)
	}
	return next, why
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
	case *branching:
		return m.prefetcher()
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

func (b *branching) prefetcher() func([]Move) {
	if b.model.remote.Prefetch == nil {
		return nil
	}
	var steps []RemoteStep
	return func(moves []Move) {
		steps = steps[:0]
		for _, move := range moves {
			if _, known := b.nextStates[transition(move.State, b.Class(move.Op))]; !known {
				b.cursor.load(move.State)
				// EraseRemote takes decoded operations, so the pointer to each input stays valid.
				steps = append(steps, b.remoteStep(b.call(move.Op)))
			}
		}
		if len(steps) > 1 {
			b.model.remote.Prefetch(b.ctx, steps)
		}
	}
}
