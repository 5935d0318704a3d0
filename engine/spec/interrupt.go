package spec

import "errors"

// ErrInterrupted is what an Interruptible machine panics with.
var ErrInterrupted = errors.New("interrupted")

// Interruptible makes m, a Machine that Subject.Machine returned, stop calling
// the model once its context is done. A step then panics with ErrInterrupted,
// so no loop over steps needs a check of its own, and no result of a step that
// was cut short is ever used. Use m only inside Interrupted.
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

func (t *machine) allowInterrupts() { t.interruptible = true }

func (t *machine) checkTime() {
	if t.interruptible && t.ctx.Err() != nil {
		panic(ErrInterrupted)
	}
}
