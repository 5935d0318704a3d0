package spec

// This file handles a model that panics in a state which the history may never reach. Some strategies guess, and
// so try steps that no legal order contains, such as a pop from an empty stack. A panic there must not end the
// check. A Machine passes on a panic of its model as a *StepError, whose Cause is the original value.

import "fmt"

// Misuse is the Cause of a StepError that Pinyon raises because a model breaks its contract,
// as when a step modifies its state.
type Misuse string

// IsMisuse reports whether Pinyon raised e because the model breaks its contract. Otherwise the model itself failed.
func (e *StepError) IsMisuse() bool {
	_, misused := e.Cause.(Misuse)
	return misused
}

// Speculate runs attempt, which may step the model in states that no legal order of the
// history reaches. A model need not expect such states, so Speculate reports false if the
// model panics. The caller must then drop the whole attempt: a panic says nothing about
// whether the step is legal. A Misuse is passed on, since no verdict can be trusted after it.
func Speculate(attempt func()) (finished bool) {
	defer func() {
		cause := recover()
		if cause == nil {
			return
		}
		if failure, fromModel := cause.(*StepError); !fromModel || failure.IsMisuse() {
			panic(cause)
		}
	}()
	attempt()
	return true
}

// describeOrShowPanic calls the model's Describe. An explanation may ask about a state that only some of the
// operations lead to, and that the model does not expect. So a panic becomes part of the text, and the verdict
// stands.
func (t *machine) describeOrShowPanic(state int32) (text string) {
	defer func() {
		if cause := recover(); cause != nil {
			text = fmt.Sprintf("%v (describing it panicked: %v)", deref(t.load(state)), cause)
		}
	}()
	return t.model.describe(t.load(state))
}
