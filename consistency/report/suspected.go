package report

// This file shows the violation behind an unknown verdict (Input.Suspected).

import (
	"fmt"
	"slices"

	"pinyon/consistency/anomaly"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// asSuspected returns the report that in would be if its suspected violation were certain, or nil if it has none.
func (in *Input) asSuspected() *Input {
	if in.Suspected == nil || in.Verdict == nil || in.Verdict.Kind != spec.Unknown {
		return nil
	}
	in.explanations() // so that all copies share them, and their time limit
	certain := *in
	certain.Verdict = in.Suspected
	return &certain
}

// suspectedViolation explains the suspected violation, if there is one.
func (t *text) suspectedViolation() {
	in := t.in.asSuspected()
	if in == nil {
		return
	}
	p := in.FirstViolation()
	t.line("suspected: %s", in.title(p))
	(&text{Writer: t.Writer, in: in, o: t.o}).violation(p)
}

// suspectedAnomaly returns the explanation of the suspected violation, or nil.
func (in *Input) suspectedAnomaly() *anomaly.Anomaly {
	certain := in.asSuspected()
	if certain == nil {
		return nil
	}
	return certain.Anomaly(certain.FirstViolation())
}

// UndecidedNotes returns what to say beside an unknown verdict: the suspected violation, if there is one, and what may
// decide the history.
func (in *Input) UndecidedNotes() (notes []string) {
	if in.Verdict == nil || in.Verdict.Kind != spec.Unknown {
		return nil
	}
	if a := in.suspectedAnomaly(); a != nil {
		certain := in.asSuspected()
		notes = append(notes, fmt.Sprintf("suspected: %s. %s", certain.title(certain.FirstViolation()), a.Conclusion))
	}
	notes = append(notes, in.undecidedAdvice(), in.budgetAdvice())
	return in.reworded(algo.Map(withoutEmpty(notes), history.Readable))
}

// undecidedAdvice returns the first advice of an unknown verdict, or "".
func (in *Input) undecidedAdvice() string {
	v := in.Verdict
	advised := slices.IndexFunc(v.Parts, func(p spec.Part) bool { return p.Advice != "" })
	if advised < 0 || v.Kind != spec.Unknown {
		return ""
	}
	return v.Parts[advised].Advice
}
