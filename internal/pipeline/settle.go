package pipeline

// This file ends a check, by applying its remarks to its verdict.

import (
	"slices"

	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/pipeline/errs"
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
	if settled == spec.Unknown && v.Kind == spec.Consistent {
		withholdPass(v)
	}
	v.Kind = settled
	r.Kind = settled
	return nil
}

// fail replaces the verdict of r by an error, and returns that error.
func fail(r *Result, err error) error {
	r.Kind = spec.Unknown
	r.Report.Subject = nil
	r.Report.Verdict = nil
	r.Report.Err = errs.Classify(err)
	return r.Report.Err
}

// withholdPass makes each key of v unknown that has passed, because its model was not probed.
func withholdPass(v *spec.Verdict) {
	cut := v.Remarks[slices.IndexFunc(v.Remarks, remark.ModelNotProbed.Is)]
	v.Parts = algo.Map(v.Parts, func(p spec.Part) spec.Part {
		if p.Kind != spec.Consistent || p.Skipped {
			return p
		}
		return spec.Part{
			Kind:   spec.Unknown,
			Reason: "no violation was found, but " + cut.Brief,
			Advice: "a complete check needs the probe; to accept a pass without it, add --allow " + cut.Code,
			Budget: cut.About,
			Key:    p.Key, Ops: p.Ops, Engine: p.Engine, States: p.States, Plan: p.Plan, Elapsed: p.Elapsed,
		}
	})
}
