package porcupine

// This file collects the warnings and notices of a check, and keeps it from passing if a part of it was left out.

import (
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

// asksMoreThanPorcupine reports whether m has a setting that a check could leave unchecked.
func (m *Model) asksMoreThanPorcupine() bool { return m.Order != nil || m.PendingExpires > 0 }

// remarksOn returns the remarks on parts, which together have this verdict.
func (m *Model) remarksOn(verdict spec.Kind, parts []partition) (remarks spec.Remarks) {
	for _, p := range parts {
		remarks = algo.AppendNew(remarks, p.remarks...)
	}
	if verdict == spec.Consistent {
		warnIfUnordered(&remarks, parts)
	}
	m.noteLimit(&remarks, verdict, parts)
	return remarks
}

// confirmPass panics if parts, which have all passed, have a warning that m does not allow. Unknown would not do, since
// many tests take it for a slow machine, and pass.
func (m *Model) confirmPass(parts []partition) {
	if !m.asksMoreThanPorcupine() {
		return
	}
	warnings := m.remarksOn(spec.Consistent, parts).Warnings()
	if kind, _ := remark.PolicyOf(nil, m.Allow).Settle(spec.Consistent, new(warnings)); kind != spec.Consistent {
		panicf("no verdict: %s\nTo accept a warning, add its code to Model.Allow",
			inOwnTerms(phrase.Join(warnings, "\n", remark.WithCode)))
	}
}
