package spec

// This file stops a check whose budget runs out while it is calling a model, whose steps may be slow. The machine
// panics with ErrInterrupted, and Interrupted recovers that panic.

import (
	"errors"
	"fmt"
)

// ErrInterrupted is what an Interruptible machine panics with.
var ErrInterrupted = errors.New("interrupted")

// Interruptible makes m, a Machine that Subject.Machine returned, stop calling the model once the context given to
// Subject.Machine is done. It returns m. A step, or a question about an operation, then panics with
// ErrInterrupted. So no loop over operations needs a check of its own, and the result of a step that was cut short
// is never used. Use m only inside Interrupted.
func Interruptible(m Machine) Machine {
	if t, ok := m.(interface{ allowInterrupts() }); ok {
		t.allowInterrupts()
	}
	return m
}

// Interrupted runs f and reports whether an Interruptible machine ended it.
func Interrupted(f func()) (yes bool) {
	defer func() {
		r := recover()
		yes = r == any(ErrInterrupted)
		if r != nil && !yes {
			panic(r)
		}
	}()
	f()
	return false
}

// Guarded runs f and returns a panic as an error.
func Guarded(f func() error) (err error) {
	defer func() {
		switch r := recover().(type) {
		case nil:
		case error:
			err = fmt.Errorf("panic: %w", r)
		default:
			err = fmt.Errorf("panic: %v", r)
		}
	}()
	return f()
}

func (t *machine) allowInterrupts() {
	// The context of a budget (package engine/budget) has Stopped, which also reports that memory has run out.
	if check, ok := t.ctx.(interface{ Stopped() bool }); ok {
		t.stopped = check.Stopped
	} else {
		t.stopped = func() bool { return t.ctx.Err() != nil }
	}
	if check, ok := t.ctx.(interface{ Charger() (func(int64), int64) }); ok {
		t.stateMeter.charge, t.stateMeter.stepWork = check.Charger()
	}
}

// checkInterrupt panics with ErrInterrupted if the machine is Interruptible and must stop.
func (t *machine) checkInterrupt() {
	if t.stopped != nil && t.stopped() {
		panic(ErrInterrupted)
	}
}
