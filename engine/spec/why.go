package spec

import (
	"fmt"
	"strings"

	"pinyon/engine/history"
)

// NoResult is what a model's Text may append to an operation whose output is
// not known. Subject.CallText leaves it out. Proofs hold a digest of these
// texts, so the wording cannot change.
const NoResult = " (no answer)"

// Explainer is implemented by a Machine that can say why it refuses a step.
type Explainer interface {
	// Why is called only where op is illegal in state; "": it cannot say.
	Why(state, op int32) string
}

// WhyRefused says in one clause why op is illegal in state, such as "it should
// have returned 3". It returns "" if op is legal there or m cannot say. m is a
// Machine that Subject.Machine returned, or Deterministic of one.
func WhyRefused(m Machine, state, op int32) string {
	can := CapabilitiesOf(m)
	if can.Explainer == nil {
		return ""
	}
	legal := false
	if can.Nondeterministic != nil {
		legal = len(can.Nondeterministic.Steps(state, op)) > 0
	} else {
		_, legal = m.Step(state, op)
	}
	if legal {
		return ""
	}
	return can.Explainer.Why(state, op)
}

// NamesAnomalies is Model.NamesAnomalies for a Machine that Subject.Machine returned.
func NamesAnomalies(m Machine) bool {
	t := baseMachine(m)
	return t != nil && t.model.namesAnomalies && t.model.steps == nil
}

// Why implements Explainer.
func (t *machine) Why(state, op int32) string {
	defer BlamePanicOn(op)
	s, c := t.load(state), t.call(op)
	if t.model.remote.Step != nil {
		_, why := t.askRemote(c)
		return why
	}
	if t.model.why != nil {
		return t.model.why(s, c)
	}
	if t.model.apply == nil || c.out == nil {
		return ""
	}
	want, ok := t.model.apply(s, c)
	v, recorded := want.(history.Value)
	switch {
	case !ok, recorded && v == history.Absent:
		return ""
	case recorded:
		return "it should have returned " + v.Label()
	}
	if text := fmt.Sprintf("%+v", want); !strings.Contains(text, "0x") { // an address tells nothing, and differs between runs
		return "it should have returned " + text
	}
	return ""
}

// Why implements Explainer where all possible states give the same reason.
func (s *sets) Why(state, op int32) (why string) {
	for i, n := range s.lists[state] {
		w := WhyRefused(s.base, n, op)
		if i > 0 && w != why {
			return ""
		}
		why = w
	}
	return why
}
