package pipeline

// This file checks a history with an analysis, such as set-full, in place of a model and a level. Binding the history
// runs the analysis, just as it does among several models. With no other model there is nothing left for the engine to
// do, so the answers in the Subject are the verdict. The file also has the last step of a check with a model: noticing
// that a violation shows only that the model was the wrong choice.

import (
	"cmp"
	"slices"
	"time"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/models"
)

// analyse runs the analysis a on the input, and fills in c.Report.
func (c *Check) analyse(a models.Analysis) error {
	input := c.input
	o := c.options
	rep := &c.Report
	if err := c.refuseSettings(o); err != nil {
		return err
	}
	s, result, err := o.limitToKey(a).Bind(input.Raw, o.withBudget(input.decodingOptions()))
	if err != nil {
		return err
	}
	s.View.Hints = nil // no oracle uses them, so reports must not show them
	c.findings = result.Findings
	c.guesser = s.Guesses
	c.subject = s
	rep.Subject = s
	rep.Level = "none"
	rep.Verdict = consistency.AnalysisVerdict(s)
	rep.Verdict.Counts = result.Counts
	rep.Budget.Spent = time.Since(o.started)
	// This analysis takes a read of nil for the empty set, unless somebody chose otherwise. Report the rule that
	// it really used.
	if rep.Raw.Header.NilReadAssumed && a.Traits.NilIsEmpty {
		rep.Rules.NilRead = "absent"
	}
	rep.Rules.Initial = "the analysis'"
	if rep.Raw.Header.InitialUnknown {
		rep.Rules.Initial = "unknown"
	}
	// This lets an explanation run the analysis again, on a few operations.
	rep.Recording = analysisRecording(rep.Raw, a, result)
	return nil
}

// limitToKey returns a variant of a that drops its results for all keys but Options.Key, if that is set.
func (o *Options) limitToKey(a models.Analysis) models.Analysis {
	run := a.Run
	a.Run = func(h *history.Raw, how models.Options) (*models.Result, error) {
		result, err := run(h, how)
		if err != nil {
			return nil, err
		}
		return result, keepOnlyKey(result, o)
	}
	return a
}

// endsTooEarly reports whether the verdict is unknown because the history ends before an analysis can tell whether
// something was lost, and not because a budget ran out.
func (r *Result) endsTooEarly() bool {
	var answers []spec.Part
	for _, a := range r.Report.Subject.Analyses {
		answers = append(answers, a.Parts...)
	}
	v := r.Report.Verdict
	isUnknown := func(p spec.Part) bool { return p.Kind == spec.Unknown }
	ranOut := func(p spec.Part) bool { return p.Budget != "" }
	return v.Kind == spec.Unknown && slices.ContainsFunc(answers, isUnknown) &&
		!slices.ContainsFunc(answers, ranOut) && !slices.ContainsFunc(v.Parts, ranOut)
}

// unsuitedModelError returns an error in place of a violation, if the model recognizes from the keys that failed
// that it is the wrong model for this history (traits.Of.Unsuited). Otherwise it returns nil.
func (r *Result) unsuitedModelError() error {
	v := r.Report.Verdict
	unsuited := r.Definitions.Model.Traits.Unsuited
	if v.Kind != spec.Violation || unsuited == nil {
		return nil
	}
	rejected := map[string]bool{}
	for _, p := range v.Parts {
		// A part for all keys has no Key. It may name a Culprit: one key that shows the violation by itself.
		rejected[cmp.Or(p.Key, p.Culprit)] = p.Kind == spec.Violation
	}
	return unsuited(r.Report.Raw, func(key string) bool { return rejected[key] || rejected[""] && !v.Split })
}
