package engine

// This file has the strategy inferred-register. The general search is much faster on a register than on an arbitrary
// model, because it knows which value each operation reads and writes. A custom model often is a register without
// saying so. infer.go tries a few steps of such a model, and guesses for each operation whether it is a read, a write
// or a compare-and-set, and of which states. The strategy then searches that guessed register in place of the model.
//
// A wrong guess cannot cause a wrong verdict. The witness of a pass is replayed on the real model. A violation counts
// only if every operation steps as guessed in every state that it can meet. Otherwise the strategy cannot tell.

import (
	"pinyon/engine/plan"
	"pinyon/engine/spec"
)

// seemsRegister reports whether the machine acts like a register, and hard order is one interval order. It keeps the
// guessed register in j.register.
func (j *job) seemsRegister() bool {
	return j.register.get(func() *inferred {
		in, out, ok := j.fast.Intervals()
		// The guess serves the search's rules about reads, which are off unless Eager is set. A model that marks
		// its reads already helps the search. It is worth a guess only if it is a custom model that says nothing
		// else.
		if !ok || !j.Eager || j.Rules.View.Read != nil && !j.isPlainObject() {
			return nil
		}
		// Inference tries operations in states that they may never meet. Speculate gives up if the model panics there.
		var register *inferred
		spec.Speculate(func() { register = infer(j.Rules.View, j.Machine, in, out, j.Budget) })
		return register
	}) != nil
}

// registerProblem returns the input of the general search, with the guessed register as its machine.
func (j *job) registerProblem() Problem {
	register := j.register.value
	view := *j.Rules.View
	view.Read, view.Idle = register.reads() // the operations that were guessed to be reads
	return Problem{View: &view, Graph: j.graph(), Soft: j.Rules.Soft, Machine: register, Eager: true}
}

// asRegister searches the guessed register.
func (j *job) asRegister() (o plan.Outcome, err error) {
	register := j.register.value
	if register.hopeless() && j.Mute {
		// Some operation is illegal in every state that it can meet. Only an explanation would need the search, and
		// Mute says that none is wanted.
		o.Kind = spec.Violation
		o.States = 1 // as if a search had failed in its first configuration
		o.Proof = &spec.Proof{Kind: spec.ProofExhausted}
	} else {
		register.size = spec.BytesOf(j.Machine) // the model's tables still count against the memory budget
		o = j.search(j.registerProblem())
	}
	// prove compares the guess with the model, in every state that each operation can meet.
	if o.Kind == spec.Violation && !register.prove(j.Budget) {
		return plan.CannotTell(""), nil
	}
	o.Engine = "search" // verdicts do not tell the searches apart
	return o, nil
}
