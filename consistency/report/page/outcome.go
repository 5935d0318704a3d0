package page

// This file makes the page show the verdict of a run of the test harness, where that differs from the verdict
// of the history that the run recorded. For example, a node may have crashed although the history is
// consistent, and the page must not then look like a pass.

import (
	"pinyon/consistency/report"
	"pinyon/engine/spec"
)

// applyRunVerdict returns a, which states the history's verdict, changed to state the run's. It also sets
// doc.Summary. It changes nothing if there is no run, or if the run has nothing to add.
//
// Of an article, Kind chooses the color, Headline is the small label at the top, Title is the heading, and
// Lead is the first paragraph.
func (b builder) applyRunVerdict(a article, doc *document) article {
	verdict, summary := b.in.Outcome() // the run's, or else the history's
	if summary == report.Summary(b.in.Verdict) {
		return a
	}
	doc.Summary = b.limits.Long(capital(summary))
	a.Lead = doc.Summary
	switch verdict {
	case report.Crashed:
		a.Title = "A node exited by itself"
	case report.Unavailable:
		a.Title = "The store did not recover"
	case report.Failed: // the harness itself, or its adapter for the store
		a.Title = "The run failed"
	case report.Unknown:
		a.Title = "The run was interrupted"
	case report.Vacuous:
		a.Title = "The run left something untested"
		if b.in.Run.Vacuous != "" {
			a.Title = "The run tested nothing"
		}
	case report.Violation:
		if b.in.Verdict.Kind == spec.Violation {
			return a
		}
		a.Title = "The nodes did not converge"
		// A continuous run found the violation in a part of its history that it has since deleted.
		if b.in.Run.Violation != "" {
			a.Title = "The run found a violation earlier"
		}
	default: // a pass with a caveat, which Lead states
		return a
	}
	if worst := b.in.Run.WorstFailure(); worst != nil && worst.Verdict == verdict {
		if worst.Symptom == report.SymptomLost || worst.Symptom == report.SymptomDiverged || worst.Symptom == report.SymptomStuck {
			a.Title = capital(worst.Symptom)
		}
	}
	a.Kind = verdict.Kind()
	a.Advice = "" // it is about the verdict of the history
	a.Headline = string(verdict)
	return a
}
