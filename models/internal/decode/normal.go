package decode

// This file gives explanations the values of an operation as the model understood them, so that they never interpret a
// recorded spelling a second time.

import (
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// NormalForms returns the normal forms of the input and the output of operation i. Either is history.Absent if the model
// uses none, or if its shape is InText.
func (b *Binder) NormalForms(i int) (in, out history.Value, err error) {
	return b.normalForms(b.decoderNamed(b.History.F(i)), i)
}

// normalForms is NormalForms for an operation whose name has been looked up, and is o.
func (b *Binder) normalForms(o *Decoder, i int) (in, out history.Value, err error) {
	h := b.History
	var problem *mismatch
	if !o.takes.inText {
		if in, problem = o.takes.readAny(Recorded{Out: h.In(i)}); problem != nil {
			return in, out, b.malformed(i, problem.complaint(o.takes, "input", h.In(i)))
		}
	}
	if o.returns.inText || h.Outcome(i) != history.OK || h.NoOut(i) || o.nilRead && b.nilUnknown && IsNil(h.Out(i)) {
		return in, history.Absent, nil
	}
	recorded := Recorded{In: h.In(i), Out: h.Out(i), MayRepeatInput: b.mayRepeatInput}
	if out, problem = o.returns.readAny(recorded); problem != nil {
		return in, out, b.malformed(i, problem.complaint(o.returns, "output", recorded.Out))
	}
	if !o.returns.IsDeclared() { // only the model's own function knows whether it uses the output
		if known, _ := o.out(recorded, nil); !known {
			out = history.Absent
		}
	}
	return in, out, nil
}

// Attach gives the subject s, which was made from the operations of b, the recorded values and their normal forms.
func (b *Binder) Attach(s *spec.Subject) {
	s.Guesses = b.Guesses
	v := s.View
	v.In, v.Out = b.History.Recorded(v)
	decoders := algo.Map(v.FName, b.decoderNamed)
	v.CanonicalF = algo.Map(v.FName, b.Canonical)
	s.NormalForms = func(x int32) (in, out history.Value) {
		in, out, _ = b.normalForms(decoders[v.F[x]], int(v.Ops[x])) // it has been decoded without an error
		return in, out
	}
}
