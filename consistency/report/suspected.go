package report

// This file shows the violation behind an unknown verdict (Input.Suspected).

import (
	"pinyon/consistency/anomaly"
	"pinyon/engine/spec"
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
