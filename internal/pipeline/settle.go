package pipeline

// This file ends a check, by applying its remarks to its verdict.

import (
	"slices"

	"pinyon/engine/spec"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/pipeline/reconsider"
	"pinyon/internal/remark"
)

// Settle gives r its final verdict, or else the error that it returns. The verdicts of single keys stay as they are,
// unless that of the whole becomes unknown. Only a caller that has set Options.IsPart needs to call it.
func Settle(r *Result, policy remark.Policy) error {
	v := r.Report.Verdict
	settled, question := policy.Settle(v.Kind, &v.Remarks)
	if question != nil {
		return fail(r, errs.Malformedf("%s: %w", r.Report.Path, question))
	}
	if settled == spec.Unknown && v.Kind == spec.Consistent { // the model was not probed
		cut := v.Remarks[slices.IndexFunc(v.Remarks, remark.ModelNotProbed.Is)]
		advice := "a complete check needs the probe; to accept a pass without it, add --allow " + cut.Code
		reconsider.WithholdVerdict(v, "no violation was found, but "+cut.Brief, advice, cut.About)
	}
	v.Kind = settled
	r.Kind = settled
	if r.Report.Run.WorstFailure() != nil { // writes were lost
		r.Kind = spec.Violation
	}
	return nil
}

// fail replaces the verdict of r by an error, and returns that error.
func fail(r *Result, err error) error {
	r.Kind = spec.Unknown
	r.Report.Subject = nil
	r.Report.Verdict = nil
	r.Report.Run = nil
	r.Report.Err = errs.Classify(err)
	return r.Report.Err
}
