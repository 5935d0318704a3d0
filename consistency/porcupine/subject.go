package porcupine

// This file translates a Porcupine Model into a model of the engine (spec.Model), and joins it with a
// history into a subject. check.go checks such a subject, and info.go writes reports from one.
//
// The engine's model has the state type state (see states.go), which is the user's state with a hash of
// the operations that led to it. Its input type is *engineInput (see history.go), which holds both the
// user's input and output. Its output type is therefore empty.

import (
	"context"
	"fmt"

	"pinyon/engine/spec"
	"pinyon/internal/phrase"
)

// newSubject returns the subject for checking h against m. It fails if m.Like or m.Items is invalid.
func newSubject(m Model, h *engineHistory) (*spec.Subject, error) {
	// Give defaults to the Describe functions that the user left nil.
	m = m.withDescriptions()
	model := spec.Model[state, *engineInput, struct{}]{
		Name: "custom",
		Init: func() state { return state{value: m.Init()} },
		States: func() spec.States[state] { // gives each search a table in which to number its states
			return &stateTable{model: &m, byValue: map[any]int32{}, lastInBucket: map[uint64]int32{}}
		},
		Text: func(op *engineInput, _ *struct{}) string {
			return describeSafely(func() string { return m.DescribeOperation(op.in, op.out) }, op.in, op.out)
		},
		Describe: func(s state) string {
			return describeSafely(func() string { return m.DescribeState(s.value) }, s.value)
		},
		Like: m.Like,
	}
	if m.Items != nil {
		model.Items = func(op *engineInput, _ struct{}) (added, returned any) { return m.Items(op.in, op.out) }
	}
	if m.StepContext != nil {
		stepsSets := m.stepsSets()
		model.StepContext = func(ctx context.Context, s state, op *engineInput, out *struct{}) (state, bool) {
			if out == nil && stepsSets {
				ctx = optionalStep{ctx}
			}
			ok, next := m.protectedStep(ctx, s.value, op.in, op.out)
			return s.after(op, next), ok
		}
	} else {
		model.Step = func(s state, op *engineInput, _ *struct{}) (state, bool) {
			ok, next := m.protectedStep(context.Background(), s.value, op.in, op.out)
			return s.after(op, next), ok
		}
	}
	return spec.Erase(h, model) // hides the type parameters, which the engine does not have
}

// describeSafely returns describe(), which calls one of the model's Describe functions on values. If
// that panics, it returns the values in plain text and mentions the panic.
//
// Porcupine calls no Describe function during a check, and DescribeState only on the states that it
// draws. Pinyon's explanations may pass them other values, and a panic there must not lose the verdict.
func describeSafely(describe func() string, values ...any) (text string) {
	defer func() {
		if cause := recover(); cause != nil {
			text = fmt.Sprintf("%s (describing it panicked: %v)", phrase.Join(values, " -> ", plainText), cause)
		}
	}()
	return describe()
}
