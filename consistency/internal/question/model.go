package question

// This file makes the machines that step the model, and applies the model's own rules.

import (
	"context"
	"fmt"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// Machine returns a deterministic machine for v under the level's validity. It stops when ctx is done.
func (q *Question) Machine(ctx context.Context, v *history.View) (spec.Machine, error) {
	return q.underValidity(q.PlainMachines(ctx, v)(), v)
}

// underValidity returns a deterministic machine that applies the level's validity to m, which is a machine for v.
func (q *Question) underValidity(m spec.Machine, v *history.View) (spec.Machine, error) {
	if q.Level.Validity.Over == nil {
		return spec.Deterministic(m), nil
	}
	m, err := q.Level.Validity.Over(m, v)
	if err != nil {
		return nil, fmt.Errorf("level %s: %w", q.Level.Name, err)
	}
	return spec.Deterministic(m), nil
}

// PlainMachines returns a function that makes a machine for v, without the level's validity.
func (q *Question) PlainMachines(ctx context.Context, v *history.View) func() spec.Machine {
	return func() spec.Machine { return spec.Interruptible(q.Subject.Machine(ctx, v, q.Debug)) }
}

// InterruptibleSubject returns a copy of the subject whose machines stop when ctx is done.
func (q *Question) InterruptibleSubject(ctx context.Context) *spec.Subject {
	s := *q.Subject
	s.Machine = func(_ context.Context, v *history.View, _ bool) spec.Machine { return q.PlainMachines(ctx, v)() }
	return &s
}

// BrokenRule returns the violation of a rule of the model that no single step can test, or nil. For example, two SQL
// inserts cannot both create the same row, unless a delete can have come between them.
func (q *Question) BrokenRule() *spec.Part {
	proof := q.brokenRule()
	if proof == nil {
		return nil
	}
	return &spec.Part{Kind: spec.Violation, Engine: "model", Proof: proof}
}

func (q *Question) applyModelRules() *spec.Proof {
	if q.hasLinearizableRule() {
		return q.Subject.BrokenRule(q.View, "linearizable")
	}
	return q.Subject.BrokenRule(q.View, "")
}

func (q *Question) hasLinearizableRule() bool {
	return q.Subject.RefuteLinearizable != nil && q.Level.IsLinearizable(q.View)
}

// A Replay follows the state of each key through an order of operations.
type Replay struct {
	model  spec.Machine
	view   *history.View
	states map[int32]int32 // by key
}

// PlainReplay returns a Replay of the operations of v in the plain model.
func (q *Question) PlainReplay(ctx context.Context, v *history.View) Replay {
	return Replay{spec.Deterministic(q.PlainMachines(ctx, v)()), v, map[int32]int32{}}
}

// Step applies op, and returns the state of its key before and after. An illegal operation is skipped.
func (r Replay) Step(op int32) (before, after int32, isLegal bool) {
	key := r.view.Key[op]
	before, isKnown := r.states[key]
	if !isKnown {
		before = r.model.Init(key)
	}
	if after, isLegal = r.model.Step(before, op); !isLegal {
		after = before
	}
	r.states[key] = after
	return before, after, isLegal
}
