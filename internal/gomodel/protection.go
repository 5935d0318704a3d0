package gomodel

// The engine returns to earlier states, so a step that modified one would silently corrupt the verdict. This file gives
// each step a copy of its state, and ends the check with an error if the step still modifies the original.

import (
	"context"
	"fmt"

	"pinyon/engine/spec"
	"pinyon/internal/govalue"
)

// A protection says how the states of a model are kept intact.
type protection[S any] struct {
	copies  bool             // a step gets a copy of the slices and maps of its state
	watcher *govalue.Watcher // compares the original before and after a step; nil if no step can reach it
}

const (
	errModifiedThroughPointer spec.Misuse = "a step modified its state through a pointer, by an assignment or by an " +
		"append; keep values in the state, or copy before modifying"
	errModifiedWithoutCopy spec.Misuse = "a step modified its state, by an assignment or by an append; " +
		"a model that sets States gets no copy, so copy before modifying, or leave States unset"
)

// stateFor returns the state that a step gets in place of s.
func (p protection[S]) stateFor(s S) S {
	if p.copies {
		return govalue.Clone(s)
	}
	return s
}

// watch returns what verify needs to know about s before a step.
func (p protection[S]) watch(s S) *govalue.Ledger {
	if p.watcher == nil {
		return nil
	}
	return p.watcher.Before(s)
}

// verify ends a step, and panics if a state has been modified.
func (p protection[S]) verify(before *govalue.Ledger) {
	if p.watcher != nil && !p.watcher.After(before) {
		panic(p.misuse())
	}
}

// misuse returns the error for a modified state.
func (p protection[S]) misuse() spec.Misuse {
	if p.copies {
		return errModifiedThroughPointer
	}
	return errModifiedWithoutCopy
}

// protected returns m with p applied to every function that takes a step. Each verifies the state in a deferred call,
// because a check may go on after a step has panicked.
func protected[S, In, Out any](m spec.Model[S, In, Out], p protection[S]) spec.Model[S, In, Out] {
	if apply := m.Apply; apply != nil {
		m.Apply = func(s S, in In) (S, Out, bool) {
			defer p.verify(p.watch(s))
			return apply(p.stateFor(s), in)
		}
	}
	if step := m.Step; step != nil {
		m.Step = func(s S, in In, out *Out) (S, bool) {
			defer p.verify(p.watch(s))
			return step(p.stateFor(s), in, out)
		}
	}
	if steps := m.Steps; steps != nil {
		m.Steps = func(s S, in In, out *Out) []S {
			defer p.verify(p.watch(s))
			if !p.copies {
				return steps(s, in, out)
			}
			return govalue.Branches(s, func(own S) []S { return steps(own, in, out) })
		}
	}
	if why := m.Why; why != nil {
		m.Why = func(s S, in In, out *Out) string {
			defer p.verify(p.watch(s))
			return why(p.stateFor(s), in, out)
		}
	}
	if step := m.StepContext; step != nil {
		m.StepContext = func(ctx context.Context, s S, in In, out *Out) (S, bool) {
			defer p.verify(p.watch(s))
			return step(ctx, p.stateFor(s), in, out)
		}
	}
	if p.watcher == nil {
		return m
	}
	return spec.WithStateCheck(m, func() error {
		if p.watcher.IsIntact() {
			return nil
		}
		return fmt.Errorf("the model failed: %s", p.misuse())
	})
}
