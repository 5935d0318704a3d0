package verify

// This file handles a history in which an analysis judges some of the keys (spec.Subject.Analyses). The evidence of a
// proof says nothing about those keys, since every order of their operations is as good as any other. Their verdict
// comes from the analysis, which ran again when the history was bound.

import (
	"slices"

	"pinyon/engine/spec"
)

// checkAnalyses completes r, which accepts the evidence of f, with the answers of the analyses in s.
func (f *File) checkAnalyses(s *spec.Subject, r Result) Result {
	isViolation := f.Verdict == spec.Violation.String()
	isViolated := func(p spec.Part) bool { return p.Kind == spec.Violation }
	for _, a := range s.Analyses {
		if isViolation && !slices.ContainsFunc(a.Parts, isViolated) {
			continue
		}
		if objection := f.compareWithAnalysis(a, s); !isViolation && objection.Answer != Accepted {
			return objection
		}
		r.Analyses = append(r.Analyses, a.Name)
		r.Notes = append(r.Notes, "not an independent check for the keys of "+a.Name+
			": that analysis was run again, and it checks no level")
	}
	hasModel := func(x int32) bool {
		return !slices.ContainsFunc(s.Analyses, func(a spec.Analysis) bool { return a.PartOf(x) != nil })
	}
	r.OnlyAnalyses = len(r.Analyses) > 0 && (isViolation || !slices.ContainsFunc(s.View.Positions(), hasModel))
	return r
}

// compareWithAnalysis objects if f, which claims no violation, claims more than the analysis a has found.
func (f *File) compareWithAnalysis(a spec.Analysis, s *spec.Subject) Result {
	for _, p := range a.Parts {
		switch {
		case p.Budget != "":
			return cannot("%s: %s", a.Name, p.Reason)
		case p.Kind == spec.Unknown:
			return refuse("an analysis leaves a part of the history undecided")
		case p.Kind == spec.Violation:
			return refuse("the proof says %s, but %s finds a violation in %s", f.Verdict, a.Name, historyOf(p.Key))
		}
	}
	passes := map[string]bool{} // by key
	for _, p := range f.Parts {
		passes[p.Key] = p.Verdict == spec.Consistent.String()
	}
	wholePasses := !f.Split && f.Verdict == spec.Consistent.String()
	for x, key := range s.View.Key {
		if p := a.PartOf(int32(x)); p != nil && p.Partly && (wholePasses || passes[s.View.KeyName[key]]) {
			return refuse("the proof says that %s passes %s, but %s", historyOf(p.Key), a.Name, p.Reason)
		}
	}
	return Result{}
}

// failsAnalysis reports whether an analysis of s has found a violation on the key of one of the operations ops.
func failsAnalysis(s *spec.Subject, ops []int32) bool {
	for _, a := range s.Analyses {
		for _, x := range ops {
			if p := a.PartOf(x); p != nil && p.Kind == spec.Violation {
				return true
			}
		}
	}
	return false
}
