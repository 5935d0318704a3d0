package decide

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
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/pipeline/settings"
	"pinyon/models"
)

// Analyse runs the analysis a on the input, and fills in c.Report.
func (c *Check) Analyse(a models.Analysis) error {
	input := c.Input
	o := c.Options
	rep := &c.Report
	kind := settings.ByAnalysis
	if flag := kind.RefusedFlag(o); flag != "" {
		return errs.Usagef("%s cannot be used here: model %s is %s", flag, c.Definitions.Model.Name, kind.Name)
	}
	s, result, err := limitToKey(o, a).Bind(input.Raw, o.WithBudget(input.DecodingOptions()))
	if err != nil {
		return err
	}
	s.View.Hints = nil // no oracle uses them, so reports must not show them
	c.Findings = result.Findings
	c.Losses = result.Losses
	c.Guesser = s.Guesses
	c.Subject = s
	rep.Subject = s
	rep.Level = "none"
	rep.Verdict = consistency.AnalysisVerdict(s)
	rep.Verdict.Counts = result.Counts
	if rep.Verdict.Kind == spec.Consistent {
		c.Warn(s.Warnings...)
	}
	if o.Key != nil && len(result.Parts) == 1 {
		rep.Verdict.OnlyKey = &result.Parts[0].Key
	}
	rep.Budget.Spent = time.Since(o.Started)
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
func limitToKey(o *settings.Options, a models.Analysis) models.Analysis {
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

// EndsTooEarly reports whether the verdict is unknown because the history ends before an analysis can tell whether
// something was lost, and not because a budget ran out.
func (r *Result) EndsTooEarly() bool {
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

// UnsuitedModelError returns an error in place of a violation, if the model recognizes from the keys that failed
// that it is the wrong model for this history (traits.Of.Unsuited). Otherwise it returns nil.
func (r *Result) UnsuitedModelError() error {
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

// keepOnlyKey applies Options.Key to the result of an analysis, which has judged all keys. It leaves a result
// alone whose budget ran out; r.Budget then names the limit.
func keepOnlyKey(r *models.Result, o *settings.Options) error {
	if o.Key == nil || r.Budget != "" {
		return nil
	}
	keys := phrase.Each(r.Parts, func(p models.ResultPart) string { return p.Key })
	// This finds the key (OnlyKey), or gives the same error for an unknown key as the engine would. It needs no
	// oracles.
	chosen, err := o.EngineOptions(&history.View{KeyName: keys}, nil)
	if err != nil {
		return err
	}
	part := r.Parts[slices.Index(keys, chosen.OnlyKey)]
	r.Kind = part.Kind
	r.Parts = []models.ResultPart{part}
	r.Findings = slices.DeleteFunc(r.Findings, func(f models.Finding) bool { return f.Key != part.Key })
	return nil
}

// KindOfCheck returns the Taker for the model of r.
func (r *Result) KindOfCheck() settings.Taker {
	if _, ok := r.Definitions.Model.Analysis(); ok {
		return settings.ByAnalysis
	}
	return settings.ByModel
}
