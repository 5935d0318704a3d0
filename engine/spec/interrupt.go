package spec

import "errors"

// ErrInterrupted is what an Interruptible machine panics with.
var ErrInterrupted = errors.New("interrupted")

// Interruptible makes m, a Machine that Subject.Machine returned, stop calling
// the model once its context is done. A step, or a question about an operation, then
// panics with ErrInterrupted, so no loop over them needs a check of its own, and no
// result of a step that was cut short is ever used. Use m only inside Interrupted.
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
		if yes = r == any(ErrInterrupted); r != nil && !yes {
			panic(r)
		}
	}()
	f()
	return false
}

func (t *machine) allowInterrupts() {
	if check, ok := t.ctx.(interface{ Stopped() bool }); ok { // it knows of memory too
		t.stopped = check.Stopped
	} else {
		t.stopped = func() bool { return t.ctx.Err() != nil }
	}
}

func (t *machine) checkTime() {
	if t.stopped != nil && t.stopped() {
		panic(ErrInterrupted)
	}
}
