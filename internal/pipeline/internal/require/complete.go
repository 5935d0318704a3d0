package require

// This file has the requirement "complete", which refuses a pass that has a warning, and the exceptions of --allow.

import (
	"slices"

	"pinyon/engine/spec"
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

// Complete makes a pass vacuous if it has a warning that is not allowed.
func Complete(v *spec.Verdict, allowed Allowed) {
	if why := remark.WhyIncomplete(v.Warnings, allowed); v.Kind == spec.Consistent && why != "" {
		v.Unmet = append(v.Unmet, why)
		v.Kind = spec.Vacuous
	}
}
