package require

// This file has the requirement "complete", which refuses a pass that has a warning, and the exceptions of --allow.

import (
	"slices"

	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/remark"
)

// IsComplete reports whether text is the requirement that a pass has no warning. It counts no operations.
func IsComplete(text string) bool { return remark.RefusesWarnings(text) }

// Allowed has the values of --allow. Each is the code of a warning, or several with commas between them.
type Allowed []string

// Has reports whether the user accepts the warnings of a kind.
func (a Allowed) Has(kind remark.Kind) bool { return slices.Contains(remark.SplitCodes(a), kind.Code) }

// Validate returns an error if a code is unknown, or if none of the requirements would refuse a warning.
func (a Allowed) Validate(requirements []string) error {
	if err := remark.ValidateAllowed(a, requirements); err != nil {
		return errs.Usagef("%v", err)
	}
	return nil
}

// Complete makes a pass vacuous if it has a warning that is not allowed. If the only such warning is that the model was
// not probed, the verdict is unknown instead, because more time might have given a complete pass.
func Complete(v *spec.Verdict, allowed Allowed) {
	if v.Kind != spec.Consistent {
		return
	}
	others := slices.DeleteFunc(slices.Clone(v.Warnings), remark.ModelNotProbed.Is)
	cut := slices.IndexFunc(v.Warnings, remark.ModelNotProbed.Is)
	if why := remark.WhyIncomplete(others, allowed); why != "" {
		v.Unmet = append(v.Unmet, why)
		v.Kind = spec.Vacuous
	} else if cut >= 0 && !allowed.Has(remark.ModelNotProbed) {
		withholdPass(v, v.Warnings[cut])
	}
}

// withholdPass makes the pass v unknown, with each key that has passed. cut is its warning of the kind ModelNotProbed.
func withholdPass(v *spec.Verdict, cut spec.Warning) {
	v.Kind = spec.Unknown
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
