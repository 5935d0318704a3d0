package remark

// This file decides what the remarks of a check do to its verdict. Every way of checking ends here.

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// Policy is what the user has said about warnings.
type Policy struct {
	IsComplete bool     // --require complete
	allowed    []string // the codes of --allow
}

// PolicyOf returns the policy for the values of --require and --allow.
func PolicyOf(require, allow []string) Policy {
	return Policy{IsComplete: slices.ContainsFunc(require, IsComplete), allowed: SplitCodes(allow)}
}

// AllWarnings returns the code of each warning. Pinyon allows them all in its own trial checks, of which it needs only
// to know whether there is a violation.
func AllWarnings() []string { return codesWhere(Kind.IsWarning) }

// Refuses reports whether a warning of this kind keeps a history from passing.
func (p Policy) Refuses(k Kind) bool { return p.refuses(spec.Remark{Code: k.Code, Weight: k.Weight}) }

// RefusesCode is Refuses for the kind with this code.
func (p Policy) RefusesCode(code string) bool { return p.Refuses(KindOf(code)) }

func (p Policy) refuses(r spec.Remark) bool {
	isHarmless := r.Weight == spec.Notice || r.Weight == spec.Caution && !p.IsComplete
	return !isHarmless && !slices.Contains(p.allowed, KindOf(r.Code).Code)
}

// Settle returns the verdict that stands, given the one that was found and its remarks. An error means that there is
// none, because it depends on something that only the user knows. If a pass becomes vacuous, Settle adds the reason to
// the remarks, where Unmet finds it. A pass becomes unknown if only the budget kept its model from being probed.
func (p Policy) Settle(found spec.Kind, remarks *spec.Remarks) (spec.Kind, error) {
	refused := remarks.Without(func(r spec.Remark) bool { return !p.refuses(r) })
	questions := refused.Without(func(r spec.Remark) bool {
		doubtsPass := found == spec.Consistent && (r.Weight == spec.Question || r.Weight == spec.Ambiguity)
		doubtsViolation := found == spec.Violation && r.Weight == spec.Ambiguity
		return !doubtsPass && !doubtsViolation
	})
	switch {
	case questions != nil:
		return spec.Unknown, p.Ask(questions)
	case found != spec.Consistent:
		return found, nil
	}
	RequirementUnmet.Note(remarks, p.whyRefused(refused.Without(ModelNotProbed.Is)))
	switch {
	case RequirementUnmet.In(*remarks):
		return spec.Vacuous, nil
	case refused != nil:
		return spec.Unknown, nil
	}
	return spec.Consistent, nil
}

// Ask returns an error that puts to the user those warnings that p refuses, or nil if there are none.
func (p Policy) Ask(warnings spec.Remarks) error {
	refused := warnings.Without(func(r spec.Remark) bool { return !p.refuses(r) })
	if refused == nil {
		return nil
	}
	return fmt.Errorf("%s\n  To accept what Pinyon assumed, add --allow %s",
		phrase.Join(refused, "\n  ", WithCode), codesOf(refused))
}

// whyRefused says why a pass with these warnings does not count, or returns "" if there are none.
func (p Policy) whyRefused(warnings spec.Remarks) string {
	if warnings == nil {
		return ""
	}
	lead := "no violation was found"
	if p.IsComplete {
		lead = "required a complete check"
	}
	briefs := phrase.Join(warnings, ", and ", func(w spec.Remark) string { return w.Brief })
	return fmt.Sprintf("%s, but %s; do as the warning says, or if you accept the risk, add --allow %s",
		lead, briefs, codesOf(warnings))
}

// codesOf returns the value of --allow that accepts the warnings.
func codesOf(warnings spec.Remarks) string {
	return strings.Join(SplitCodes(algo.Map(warnings, func(w spec.Remark) string { return KindOf(w.Code).Code })), ",")
}

// Unmet returns the reasons why a verdict with these remarks cannot be a pass, although each of its keys may be one.
func Unmet(remarks spec.Remarks) []string {
	return remarks.Without(func(r spec.Remark) bool { return !RequirementUnmet.Is(r) }).Texts()
}

// WithCode returns the text of a warning, with its code in brackets.
func WithCode(w spec.Remark) string { return w.Text + " [" + KindOf(w.Code).Code + "]" }
