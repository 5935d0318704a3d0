package report

// This file gives all that the test harness has found against a store one form. The verdict of a run, its printed
// summary and the grouping of a sweep's failures are made from that form, and need not know the kinds of finding.

import (
	"cmp"
	"slices"
)

// A Failure is one finding of a run's checks, such as a crash or lost writes.
type Failure struct {
	Verdict Outcome // the verdict that it gives the run: Violation, Crashed or Unavailable
	Text    string  // what happened
	Symptom string  // what it can have in common with the failures of other runs, once its numbers are removed
	At      int64   // when it happened, in ns since the run started; 0 if that is not known
	Log     string  // the file in the run's directory that tells more, or ""
	Allowed bool    // the user or the store's claim allows it, so it does not fail the run
}

// SymptomLost is the Symptom of lost writes.
const SymptomLost = "acknowledged writes are lost"

// Failures lists the findings of a run's checks, the most severe first. A nil Run has none.
func (r *Run) Failures() (list []Failure) {
	if r == nil {
		return nil
	}
	if r.Violation != "" {
		list = append(list, Failure{Verdict: Violation, Text: r.Violation, Symptom: r.Violation})
	}
	if r.Lost != nil {
		list = append(list, Failure{
			Verdict: Violation, Text: r.Lost.String(), Symptom: SymptomLost, Allowed: !r.Lost.Fails,
		})
	}
	if r.Diverged != "" {
		list = append(list, Failure{Verdict: Violation, Text: r.Diverged, Symptom: r.Diverged})
	}
	list = append(list, r.Replicas.divergenceFailures()...)
	for _, c := range r.Crashes {
		symptom := cmp.Or(c.Message, c.Status)
		list = append(list, Failure{
			Verdict: Crashed, Text: c.String(), Symptom: symptom, At: c.At, Log: c.Log, Allowed: c.Allowed,
		})
	}
	for _, u := range r.Unavailable {
		symptom := "a node serves no " + u.Missed
		if u.Node == "" {
			symptom = "no node serves a " + u.Missed
		}
		list = append(list, Failure{
			Verdict: Unavailable, Text: u.String(), Symptom: symptom, Log: u.Log, Allowed: u.Allowed,
		})
	}
	return append(list, r.Replicas.stuckFailures()...)
}

// NodeFailures lists those Failures that are no violation, such as crashes. Reports show them beside the faults,
// whereas a violation is told with the verdict.
func (r *Run) NodeFailures() []Failure {
	return slices.DeleteFunc(r.Failures(), func(f Failure) bool { return f.Verdict == Violation })
}

// WorstFailure returns the first of Failures that is not allowed, or nil if there is none.
func (r *Run) WorstFailure() *Failure {
	list := r.Failures()
	if i := slices.IndexFunc(list, func(f Failure) bool { return !f.Allowed }); i >= 0 {
		return &list[i]
	}
	return nil
}
