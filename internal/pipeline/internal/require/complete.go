package require

// This file has the requirement "complete", which refuses a pass that has a warning, and the exceptions of --allow.

import (
	"fmt"
	"slices"
	"strings"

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
	for _, code := range remark.SplitCodes(a) {
		if err := remark.ValidateCode(code); err != nil {
			return errs.Usagef("--allow: %v", err)
		}
	}
	if len(a) > 0 && !slices.ContainsFunc(requirements, IsComplete) {
		return errs.Usagef("--allow has no effect by itself, because a pass may have any warning; add --require complete")
	}
	return nil
}

// Complete makes a pass vacuous if it has a warning that is not allowed.
func Complete(v *spec.Verdict, allowed Allowed) {
	var briefs, codes []string
	for _, w := range v.Warnings {
		if kind := remark.KindOf(w.Code); !allowed.Has(kind) {
			briefs = append(briefs, w.Brief)
			codes = append(codes, kind.Code)
		}
	}
	if v.Kind == spec.Consistent && briefs != nil {
		v.Unmet = append(v.Unmet, fmt.Sprintf(
			"required a complete check, but %s; do as the warning says, or if you accept the risk, add --allow %s",
			strings.Join(briefs, ", and "), strings.Join(slices.Compact(algo.Sorted(codes)), ",")))
		v.Kind = spec.Vacuous
	}
}
