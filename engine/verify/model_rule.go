package verify

// This file handles models that have a rule beyond their steps (spec.Subject.Refute), such as that two SQL inserts
// cannot create the same row. File.Check applies the rule before it looks at any evidence.

import (
	"pinyon/engine/spec"
)

// checkModelRule judges the proof f if the history s breaks a rule that its model imposes at the level of f: f is
// accepted if its verdict is a violation, and refused otherwise. Like the model's steps, the rule is part of the
// specification, so the verifier needs no other evidence. decided is false if the history keeps the rule.
func (f *File) checkModelRule(s *spec.Subject) (r Result, decided bool) {
	broken := f.brokenRule(s)
	switch {
	case broken == nil:
		return r, false
	case f.Verdict == spec.Violation.String():
		return Result{Notes: []string{"the violation follows from a rule of the model, which was applied again"}}, true
	}
	return refuse("the proof says %s, but the history breaks a rule of the model: %s", f.Verdict, broken.Words), true
}

// brokenRule returns a proof whose Words say which rule of its model s breaks at the level of f, or nil.
func (f *File) brokenRule(s *spec.Subject) (broken *spec.Proof) {
	if s.Refute != nil {
		broken = s.Refute(s.View)
	}
	if broken != nil || s.RefuteLinearizable == nil {
		return broken
	}
	// The definition of an isolation level has only its order, and does not say which versions a transaction reads.
	if l, isIsolation := f.isolation(); isIsolation && l.rule != latestVersion {
		return nil
	}
	if d, err := f.define(); err != nil || !d.IsLinearizable(s.View) {
		return nil
	}
	return s.RefuteLinearizable(s.View)
}
